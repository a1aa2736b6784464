"""The peer's side of the protocol, as small as it can be, and runs to train."""

from __future__ import annotations

import json
import os
import socket
import subprocess
import sys
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import numpy as np
import onnx
import torch
from numpy.typing import NDArray

from . import tiny_text
from .forked_rank import PACKAGE, ForkedRank

MODEL = Path(tiny_text.__file__)
MOMENTS = {"beta1": 0.9, "beta2": 0.95, "epsilon": 1e-8}
CONTEXT = 8
PATIENCE_SECONDS = 600

Message = dict[str, Any]
Floats = NDArray[np.float32]
Program = subprocess.Popen[str] | ForkedRank


def tensors_of(shapes: Mapping[str, Sequence[int]], **named: Mapping[str, object]) -> list[Message]:
    """Tensors one after another; matrices decay."""
    tensors, offset = [], 0
    for name, shape in shapes.items():
        entry = {"name": name, "shape": list(shape), "offset": offset, "decays": len(shape) > 1}
        tensors.append({**entry, **named.get(name, {})})
        offset += int(np.prod(shape))
    return tensors


@dataclass(frozen=True)
class Machine:
    """Ranks that count as one node."""

    ranks: int = 1
    environment: Mapping[str, str] = field(default_factory=dict)
    folder: Path | None = None
    """Its working directory: a file with a relative path is on one machine only."""


class Peer:
    """Starts a trainer and gives it orders."""

    forks = True
    """Otherwise each rank is a new Python, and `start` uses `torchrun` for several."""

    def __init__(self, folder: Path, **changes: Any) -> None:
        self.folder = folder
        (folder / "own").mkdir(exist_ok=True)
        with torch.device("meta"):
            shapes = {name: tuple(p.shape) for name, p in tiny_text.TinyText().named_parameters()}
        tensors = tensors_of(
            shapes, **{"embedding.weight": {"hidden": False}, "output.weight": {"hidden": False}}
        )
        length = sum(int(np.prod(shape)) for shape in shapes.values())
        random = np.random.default_rng(1)
        self.initial: Floats = (random.standard_normal(length) * 0.3).astype(np.float32)
        for name in ("parameters", "trained", "moments"):
            self.initial.tofile(folder / name)
        (random.integers(0, tiny_text.VOCABULARY, 4_000) // 3).astype("<u2").tofile(folder / "training")
        onnx.save(tiny_text.graph(CONTEXT), str(folder / "graph.onnx"))
        self.run: Message = {
            "kind": "run",
            "version": 1,
            "directory": str(folder / "own"),
            "graph": str(folder / "graph.onnx"),
            "seed": "a seed",
            "run": {
                "batch": 4,
                "inner": {
                    "optimizer": {"kind": "adamw", **MOMENTS},
                    "weightDecay": 0.1,
                    "clipNorm": 1,
                    "accumulate": 2,
                },
            },
            "parameters": {"file": str(folder / "parameters"), "length": length, "tensors": tensors},
            "trained": str(folder / "trained"),
            "moments": str(folder / "moments"),
            "inputs": [{"name": name, "type": "int64", "shape": [CONTEXT]} for name in ("tokens", "targets")],
            "text": {
                "file": str(folder / "training"),
                "bits": 16,
                "parts": [{"start": 0, "tokens": 1_500}, {"start": 4_000, "tokens": 2_000}],
            },
            **changes,
        }
        self._server = socket.socket(socket.AF_UNIX, socket.SOCK_STREAM)
        self._server.bind(str(folder / "socket"))
        self._server.listen()
        self._server.settimeout(PATIENCE_SECONDS)
        self._orders = 0
        self.others: list[Program] = []

    def start(self, *options: str, processes: int = 1, model: Path | str = MODEL) -> Message:
        """Starts the program, and gives its first words."""
        if self.forks and processes > 1:
            return self.start_machines(*options, machines=[Machine(processes)], model=model)
        torchrun = ["torch.distributed.run", "--standalone", f"--nproc-per-node={processes}", "-m"]
        self.program = self._run(
            [f"--model={model}", *options], {}, launcher=torchrun if processes > 1 else ()
        )
        return self._greet()

    def start_machines(
        self, *options: str, machines: Sequence[Machine], model: Path | str = MODEL
    ) -> Message:
        """The same with a process for each rank; only rank 0 gets the options."""
        with socket.create_server(("127.0.0.1", 0)) as free:
            address = {"MASTER_ADDR": "127.0.0.1", "MASTER_PORT": str(free.getsockname()[1])}
        ranks = [(machine, local) for machine in machines for local in range(machine.ranks)]
        self.program, *self.others = (
            self._run(
                (f"--model={model}", *options) if rank == 0 else (),
                {
                    **address,
                    "RANK": str(rank),
                    "LOCAL_RANK": str(local),
                    "WORLD_SIZE": str(len(ranks)),
                    **machine.environment,
                },
                machine.folder,
            )
            for rank, (machine, local) in enumerate(ranks)
        )
        return self._greet()

    def start_tasks(self, count: int) -> Message:
        """As `srun` does, with the variables of Slurm 22.05."""
        with socket.create_server(("127.0.0.1", 0)) as free:
            step = {
                "MASTER_PORT": str(free.getsockname()[1]),
                "SLURM_JOB_ID": "7",
                "SLURM_LAUNCH_NODE_IPADDR": "127.0.0.1",
                "SLURM_STEP_NUM_TASKS": str(count),
                "SLURM_STEP_TASKS_PER_NODE": str(count),
            }
        self.program, *self.others = (
            self._run([f"--model={MODEL}"], {**step, "SLURM_PROCID": str(task), "SLURM_LOCALID": str(task)})
            for task in range(count)
        )
        return self._greet()

    def adopt(self, message: Message) -> None:
        """Takes another run, with this peer's directory and a file for results."""
        np.zeros(message["parameters"]["length"], np.float32).tofile(self.folder / "trained")
        self.run = {**message, **{name: self.run[name] for name in ("directory", "trained")}}

    def _run(
        self,
        options: Sequence[str],
        variables: Mapping[str, str],
        folder: Path | None = None,
        launcher: Sequence[str] = (),
    ) -> Program:
        environment = {
            **os.environ,
            "MURMURATION_TRAINER": str(self.folder / "socket"),
            "PYTHONPATH": str(PACKAGE),
            "OMP_NUM_THREADS": "1",
            **variables,
        }
        if self.forks:
            return ForkedRank(options, environment, folder)
        command = [sys.executable, "-m", *launcher, "murmuration_trainer", *options]
        return subprocess.Popen(command, env=environment, cwd=folder, stderr=subprocess.PIPE, text=True)

    def _greet(self) -> Message:
        self._socket, _ = self._server.accept()
        self._socket.settimeout(PATIENCE_SECONDS)
        self._lines = self._socket.makefile(encoding="utf-8")
        self.say(self.run)
        return self.hear()

    def say(self, message: Message) -> None:
        self._socket.sendall(f"{json.dumps(message)}\n".encode())

    def hear(self) -> Message:
        message: Message = json.loads(self._lines.readline())
        return message

    def order(self, kind: str = "train", **changes: Any) -> int:
        """Sends an order without waiting for its answer; gives its id."""
        self._orders += 1
        train = {"steps": 5, "learningRate": 0.01, "fresh": False, "seconds": 60} if kind == "train" else {}
        self.say({"kind": kind, "id": self._orders, "changed": self._orders == 1, **train, **changes})
        return self._orders

    def answer(self) -> Message:
        """What the order under way has come to."""
        while (message := self.hear())["kind"] == "progress":
            pass
        return message

    def train(self, **changes: Any) -> Message:
        self.order(**changes)
        return self.answer()

    def give(self, samples: Mapping[str, NDArray[Any]]) -> Message:
        """Samples of some steps, as an order names them."""
        inputs, offset = [], 0
        with (self.folder / "samples").open("wb") as file:
            for name, values in samples.items():
                inputs.append(
                    {"name": name, "type": str(values.dtype), "shape": list(values.shape), "offset": offset}
                )
                offset += file.write(values.tobytes())
        return {"file": str(self.folder / "samples"), "inputs": inputs}

    @property
    def trained(self) -> Floats:
        return np.fromfile(self.folder / "trained", dtype=np.float32)

    def hang_up(self) -> None:
        """As a peer that was killed."""
        self._socket.shutdown(socket.SHUT_RDWR)

    def children(self) -> list[int]:
        """Processes that the program has started."""
        process = self.program.pid
        return [int(child) for child in Path(f"/proc/{process}/task/{process}/children").read_text().split()]

    def end(self) -> None:
        """Ends a program that may still run, with all that it has started."""
        if self.program.poll() is None:
            self.hang_up()
        self.program.communicate(timeout=PATIENCE_SECONDS)
        for other in self.others:
            other.kill()
            other.wait()

    def close(self) -> str:
        """Ends the program in peace; gives what it wrote to its error stream."""
        self.say({"kind": "close"})
        _, errors = self.program.communicate(timeout=PATIENCE_SECONDS)
        assert self.program.poll() == 0, errors
        return errors
