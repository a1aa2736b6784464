"""The whole program on several nodes, which are processes on loopback."""

from collections.abc import Mapping
from copy import deepcopy
from pathlib import Path
from shutil import copy, copytree
from typing import Any

import numpy as np
import onnx
import pytest

from .engine_runs import EngineRun, engine_run
from .peer import PACKAGE, PATIENCE_SECONDS, Floats, Machine, Message, Peer

pytestmark = pytest.mark.slow

TWO = (Machine(), Machine())


def test_uneven_shards_of_two_machines_reach_the_files(peer: Peer, twelve_steps: Floats) -> None:
    """Three ranks save an optimizer that two others restore."""
    peer.start_machines("--parallel=fsdp", machines=[Machine(2), Machine()])
    peer.train(steps=5)
    peer.close()
    peer.trained.tofile(peer.folder / "parameters")
    peer.start_machines("--parallel=fsdp", machines=TWO)
    peer.train(steps=7, changed=True)
    np.testing.assert_allclose(peer.trained, twelve_steps, atol=1e-5)


def test_hsdp_has_a_replica_on_each_machine(peer: Peer, twelve_steps: Floats) -> None:
    """Both replicas read the parameters, and the state that they save fits one process."""
    peer.start_machines("--parallel=hsdp", machines=[Machine(2), Machine(2)])
    peer.train(steps=2)
    peer.trained.tofile(peer.folder / "parameters")
    peer.train(steps=3, changed=True)
    peer.close()
    peer.trained.tofile(peer.folder / "parameters")
    peer.start()
    peer.train(steps=7, changed=True)
    np.testing.assert_allclose(peer.trained, twelve_steps, atol=1e-5)


def test_hsdp_refuses_uneven_machines(peer: Peer) -> None:
    failed = peer.start_machines("--parallel=hsdp", machines=[Machine(2), Machine()])
    assert "the nodes have different numbers of ranks" in failed["message"]


def test_the_tasks_of_srun_are_ranks(peer: Peer, twelve_steps: Floats) -> None:
    assert peer.start_tasks(2)["name"].endswith("2 × CPU")
    peer.train(steps=12)
    np.testing.assert_allclose(peer.trained, twelve_steps, atol=1e-5)


def test_a_scalar_parameter_is_sharded(peer: Peer) -> None:
    parameters = peer.run["parameters"]
    parameters["tensors"].append({"name": "scale", "shape": [], "offset": parameters["length"]})
    parameters["length"] += 1
    for name in ("parameters", "trained", "moments"):
        np.append(peer.initial, np.float32(1)).tofile(peer.folder / name)
    graph = onnx.load(peer.run["graph"])
    graph.graph.node[-1].input[0] = "scaled"
    graph.graph.node.insert(-1, onnx.helper.make_node("Mul", ["logits", "scale"], ["scaled"]))
    onnx.save(graph, peer.run["graph"])
    results = []
    for machines in (TWO[:1], TWO):
        assert peer.start_machines("--parallel=fsdp", machines=machines, model="graph")["kind"] == "ready"
        peer.train(changed=True)
        results.append(peer.trained)
        peer.end()
        (peer.folder / "own" / "position").unlink()
    assert results[0][-1] != 1
    np.testing.assert_allclose(*results, atol=1e-5)


def given(peer: Peer, known: EngineRun) -> Message:
    return peer.give({name: values[None, None].numpy() for name, values in known.batch.items()})


def gradient_error(peer: Peer, known: EngineRun) -> float:
    """Of the trainer's gradient, relative to onnxruntime's."""
    peer.order("gradient", samples=given(peer, known))
    assert peer.answer()["kind"] == "gradient"
    expected = np.concatenate([part.flatten() for part in known.gradient.values()])
    return float(np.linalg.norm(peer.trained - expected) / np.linalg.norm(expected))


def without(package: str, folder: Path) -> Mapping[str, str]:
    """The environment of a machine that lacks a package."""
    (folder / "lacking").mkdir()
    (folder / "lacking" / f"{package}.py").write_text(f"raise ModuleNotFoundError(name='{package}')")
    return {"PYTHONPATH": f"{folder / 'lacking'}:{PACKAGE}"}


def test_a_machine_that_sees_the_data_directory_gets_frozen_weights_and_model_code(peer: Peer) -> None:
    known = engine_run("frozen")
    assert known.run.frozen
    copy(known.run.frozen.file, peer.folder / "frozen")
    (peer.folder / "ours").mkdir()
    (peer.folder / "ours" / "__init__.py").write_text("from murmuration_trainer.graph_model import *")
    (peer.folder / "entry.py").write_text("from ours import blocks, build, loss, parameters")
    message: dict[str, Any] = deepcopy(known.message)
    message["frozen"]["file"] = "frozen"
    peer.adopt(message)
    (temporary := peer.folder / "temporary").mkdir()
    machines = [
        Machine(folder=peer.folder),
        Machine(folder=temporary, environment={"TMPDIR": str(temporary)}),
    ]
    assert peer.start_machines("--parallel=fsdp", machines=machines, model="entry.py")["kind"] == "ready"
    assert gradient_error(peer, known) < 1e-4
    assert not list(temporary.glob("murmuration-*"))


@pytest.mark.parametrize(("precision", "least", "most"), [("float32", 0, 1e-4), ("bf16", 1e-4, 0.05)])
def test_transformers_with_tied_weights_is_sharded(
    peer: Peer, precision: str, least: float, most: float
) -> None:
    known = engine_run("gemma3")
    assert "lm_head.weight" not in known.gradient
    peer.adopt(known.message)
    peer.run["text"] = {**peer.run["text"], "samples": "given"}
    peer.start_machines("--parallel=fsdp", f"--precision={precision}", machines=TWO, model="transformers")
    assert least <= gradient_error(peer, known) < most


def test_all_take_the_graph_if_one_machine_lacks_transformers(peer: Peer) -> None:
    known = engine_run("qwen3")
    peer.adopt(known.message)
    peer.run["text"] = {**peer.run["text"], "samples": "given"}
    lacking = Machine(environment=without("transformers", peer.folder))
    peer.start_machines(machines=[Machine(), lacking], model="auto")
    assert gradient_error(peer, known) < 1e-4
    assert "Not using the model code 'transformers'" in peer.close()


def test_batch_normalization_sees_whole_micro_batches(peer: Peer) -> None:
    """One step of plain SGD shows the gradient."""
    known = engine_run("exported-batch-norm")
    message: dict[str, Any] = deepcopy(known.message)
    message["run"]["inner"].update(optimizer={"kind": "sgd", "momentum": 0, "nesterov": False}, clipNorm=1e9)
    peer.adopt(message)
    peer.start_machines(machines=TWO, model="graph")
    trained = peer.train(steps=1, learningRate=10, samples=given(peer, known))
    assert trained["loss"] == pytest.approx(known.loss, rel=1e-5)
    moved = np.fromfile(known.run.parameters.file, np.float32) - peer.trained
    for slot in known.run.parameters.tensors:
        expected = known.gradient[slot.name].flatten() * (1 - (slot.momentum or 0))
        np.testing.assert_allclose(moved[slot.offset :][: slot.length], expected, atol=1e-4)


FAULTY = """
import os, threading, torch
from tests.tiny_text import blocks, build, loss as usual, parameters

def loss(module, inputs):
    if os.environ["RANK"] == "1" and module.training and inputs["tokens"].any():
        {fault}
    return usual(module, inputs)
"""

NCCL_ERROR = """NCCL error in: /pytorch/torch/csrc/distributed/c10d/NCCLUtils.cpp:77, unhandled system error
ncclSystemError: System call (e.g. socket, malloc) or external library call failed or device error.
Last error:
Error while creating shared memory segment /dev/shm/nccl-AbC (size 9637888)"""


def start_faulty(peer: Peer, fault: str) -> None:
    """Rank 1 runs `fault` in the first step."""
    (peer.folder / "faulty.py").write_text(FAULTY.format(fault=fault))
    peer.start_machines(machines=TWO, model=peer.folder / "faulty.py")
    peer.order()


def test_an_error_of_another_machine_reaches_the_peer(peer: Peer) -> None:
    start_faulty(peer, f"raise torch.distributed.DistBackendError({NCCL_ERROR!r})")
    message = peer.answer()["message"]
    assert message.startswith("Rank 1 on ")
    assert "DistBackendError: Error while creating shared memory segment" in message
    assert NCCL_ERROR in peer.others[0].communicate(timeout=PATIENCE_SECONDS)[1]


def test_the_error_of_gloo_is_logged_when_another_machine_is_killed(peer: Peer) -> None:
    start_faulty(peer, "os.kill(os.getpid(), 9)")
    last = peer.program.communicate(timeout=PATIENCE_SECONDS)[1].splitlines()[-1]
    assert "lost another rank" in last and "127.0.0.1" in last


def test_a_rank_that_waits_exits_with_the_first_machine(peer: Peer) -> None:
    """As it would wait in NCCL, which does not notice a closed connection."""
    start_faulty(peer, "print('waits', file=__import__('sys').stderr, flush=True); threading.Event().wait()")
    [other] = peer.others
    assert other.stderr and "waits\n" in iter(other.stderr.readline, "")
    peer.program.kill()
    assert "Lost the connection to the first node" in other.communicate(timeout=PATIENCE_SECONDS)[1]


def failure_with(peer: Peer, environment: Mapping[str, str], folder: Path | None = None) -> str:
    message: str = peer.start_machines(machines=[Machine(), Machine(1, environment, folder)])["message"]
    return message


def test_a_wrong_interface_is_named(peer: Peer) -> None:
    message = failure_with(peer, {"GLOO_SOCKET_IFNAME": "absent0"})
    assert "GLOO_SOCKET_IFNAME is absent0 on " in message
    assert "Unable to find address for: absent0" in message


def test_a_package_that_another_machine_lacks_is_named(peer: Peer) -> None:
    assert "onnx is not installed" in failure_with(peer, without("onnx", peer.folder))


def test_another_version_of_the_trainer_is_refused(peer: Peer) -> None:
    older = copytree(PACKAGE / "murmuration_trainer", peer.folder / "older" / "murmuration_trainer")
    (older / "__init__.py").write_text("")
    assert "has another version of the trainer" in failure_with(peer, {}, older.parent)
