"""Whose code the model is: the run's graph, the library `transformers`, or a file of somebody's own.

Three functions make a model (`Model`). A fourth may name parts that are shared out over machines and computed
again one by one: `blocks(module) -> Sequence[nn.Module]`.
"""

from __future__ import annotations

import sys
from collections.abc import Iterator, Mapping
from importlib.util import module_from_spec, spec_from_file_location
from math import isfinite
from pathlib import Path
from types import ModuleType
from typing import Protocol, cast

import torch
from torch import Tensor, nn

from . import checkpoint_model, graph_model
from .errors import TrainerError
from .made_up import made_up_samples, made_up_weight
from .place import place
from .run import Run, TensorSlot

SAME = 1e-3
"""How far the loss of `transformers` may be from the graph's, relative to it, for `auto` to take it."""

SIMILAR = 1e-2
"""How far that of somebody's own module may be: kernels and precision differ by less, mistakes by more."""


class Model(Protocol):
    """What a module of Python has that makes a model."""

    def build(self, run: Run) -> nn.Module:
        """A module with any values: the run's are written into it."""

    def parameters(self, module: nn.Module) -> Mapping[str, Tensor]:
        """Its weights by the run's names, in the run's shapes."""

    def loss(self, module: nn.Module, inputs: Mapping[str, Tensor]) -> Tensor:
        """The mean loss of a micro-batch, by the names of the run's inputs."""


def load_model(name: str, run: Run) -> Model:
    """The code by its name: `graph`, `transformers` or the path of a Python file."""
    if name == "graph":
        return cast(Model, graph_model)
    if name == "transformers":
        return cast(Model, checkpoint_model)
    module = _read(Path(name))
    missing = [each for each in ("build", "parameters", "loss") if not callable(getattr(module, each, None))]
    if missing:
        raise TrainerError(
            f"--model {name}: {missing[0]} is missing. Define the functions build, parameters and loss."
        )
    return cast(Model, module)


def _read(path: Path) -> ModuleType:
    spec = spec_from_file_location(f"model_{path.stem}", path) if path.is_file() else None
    if spec is None or spec.loader is None:
        raise TrainerError(f"--model {path}: no such file. Pass auto, graph, transformers or a Python file.")
    sys.path.insert(0, str(path.resolve().parent))  # As for a script: it imports what lies beside it.
    module = module_from_spec(spec)
    sys.modules[spec.name] = module  # torch.compile looks there for the module that a function comes from.
    try:
        spec.loader.exec_module(module)
    except Exception as error:
        raise TrainerError(f"--model {path}: {type(error).__name__}: {error}") from error
    return module


def choose_model(choice: str, run: Run) -> str:
    """The name of the code for `--model`: for `auto` that of `transformers`, where it computes the same.

    Raises `TrainerError` with both numbers for a module of somebody's own whose loss is not the graph's.
    """
    if choice == "graph" or (choice == "auto" and run.checkpoint is None):
        return "graph"
    expected = _graph_losses(run)
    if choice == "auto":
        try:
            found = trial_losses(load_model("transformers", run), run)
        except Exception:  # Whatever keeps the library from it, the graph does not need it.
            return "graph"
        return "graph" if _differing(expected, found, SAME) else "transformers"
    found = trial_losses(load_model(choice, run), run)
    if differing := _differing(expected, found, SIMILAR):
        own, other = differing[0]
        raise TrainerError(
            f"--model {choice}: the loss on a test sample is {other:.6g}, but the run's graph gives "
            f"{own:.6g}. Use a model that computes the same loss, or --model graph."
        )
    return choice


def _differing(expected: list[float], found: list[float], share: float) -> list[tuple[float, float]]:
    """The pairs that do; nothing is said where the graph's loss is not finite."""
    pairs = zip(expected, found, strict=False)
    return [
        (own, other) for own, other in pairs if isfinite(own) and not abs(other - own) <= share * abs(own)
    ]


def _graph_losses(run: Run) -> list[float]:
    """None of a graph that PyTorch cannot compute: that is when people need a module of their own."""
    try:
        return trial_losses(load_model("graph", run), run)
    except TrainerError:
        return []


def placed_parameters(model: Model, module: nn.Module, run: Run) -> Iterator[tuple[TensorSlot, Tensor]]:
    """The run's parameters in the run's order; raises `TrainerError` where a model has others."""
    weights = model.parameters(module)
    for slot in run.parameters.tensors:
        weight = weights.get(slot.name)
        if weight is None or tuple(weight.shape) != slot.shape:
            got = "none" if weight is None else f"{list(weight.shape)}"
            raise TrainerError(f"The run needs {slot.name} of shape {list(slot.shape)}, the model has {got}.")
        yield slot, weight


def trial_losses(model: Model, run: Run) -> list[float]:
    """The losses of some samples by made-up weights, the same for any code that computes the same."""
    module = model.build(run).eval()
    place(module, torch.device("cpu"))
    samples = made_up_samples(run)
    count = len(next(iter(samples.values())))
    with torch.no_grad():
        for slot, weight in placed_parameters(model, module, run):
            weight.copy_(made_up_weight(slot))
        return [
            float(model.loss(module, {name: values[at : at + 1] for name, values in samples.items()}))
            for at in range(count)
        ]
