"""Runs as a peer describes them to a trainer, each with a batch, and what onnxruntime computes for it."""

import atexit
import json
import os
import subprocess
from collections.abc import Mapping
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from shutil import rmtree
from tempfile import mkdtemp

import numpy as np
import torch
from torch import Tensor, nn

from murmuration_trainer.model import Model
from murmuration_trainer.place import place
from murmuration_trainer.run import Run, parse_run

repository = Path(__file__).parents[4]


@dataclass(frozen=True)
class EngineRun:
    run: Run
    message: dict[str, object]
    batch: Mapping[str, Tensor]
    loss: float
    gradient: Mapping[str, Tensor]


def run_script(name: str, *arguments: str) -> str:
    """What one of the repository's scripts prints."""
    script = repository / f"scripts/make-fixtures/{name}.ts"
    command = ["node", "--conditions=murmuration-source", str(script), *arguments]
    environment = {**os.environ, "PATH": f"{repository}/node_modules/.bin:{os.environ['PATH']}"}
    return subprocess.run(command, check=True, env=environment, stdout=subprocess.PIPE, text=True).stdout


@cache
def _folder() -> Path:
    folder = Path(mkdtemp(prefix="murmuration-runs-"))
    atexit.register(rmtree, folder, ignore_errors=True)
    run_script("trainer-runs", str(folder))
    return folder


def run_names() -> list[str]:
    return sorted(path.name for path in _folder().iterdir())


@cache
def engine_run(name: str) -> EngineRun:
    folder = _folder() / name
    known = json.loads((folder / "run.json").read_text())
    run = parse_run(known["message"])
    samples = (folder / "samples").read_bytes()
    batch = {}
    for entry in known["samples"]["inputs"]:
        shape = entry["shape"][2:]
        count = int(np.prod(shape))
        values = np.frombuffer(samples, entry["type"], count, entry["offset"]).reshape(shape)
        batch[entry["name"]] = torch.from_numpy(values.copy())
    gradient = _tensors(run, folder / "gradient")
    return EngineRun(run, known["message"], batch, known["loss"], gradient)


def _tensors(run: Run, file: Path) -> dict[str, Tensor]:
    values = torch.from_numpy(np.fromfile(file, "<f4"))
    return {
        slot.name: values[slot.offset : slot.offset + slot.length].reshape(slot.shape)
        for slot in run.parameters.tensors
    }


def built(model: Model, known: EngineRun) -> nn.Module:
    """The run's model with the run's parameters."""
    module = model.build(known.run)
    place(module, torch.device("cpu"))
    weights = model.parameters(module)
    with torch.no_grad():
        for name, values in _tensors(known.run, known.run.parameters.file).items():
            weights[name].copy_(values)
    return module


def gradient_errors(model: Model, module: nn.Module, known: EngineRun) -> dict[str, float]:
    """How far each gradient is from the engine's, of its norm; of the largest where exact math gives zero."""
    largest = max(float(each.norm()) for each in known.gradient.values())
    weights = model.parameters(module)
    errors = {}
    for name, expected in known.gradient.items():
        found = weights[name].grad
        size = float(expected.norm())
        difference = expected if found is None else found - expected
        errors[name] = float(difference.norm()) / (size if size > 1e-6 * largest else largest)
    return errors
