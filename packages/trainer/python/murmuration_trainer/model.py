"""Whose code the model is: the run's graph, the library `transformers`, or a file of somebody's own.

Three functions make a model (`Model`). A fourth may name parts that are shared out over machines and computed
again one by one: `blocks(module) -> Sequence[nn.Module]`. Replay and token weights need a fifth:
`logits(module, tokens)`. Code that sets `ANY_LENGTH = True` gets rows without the padding that they share.
"""

import sys
from collections.abc import Iterator, Mapping
from importlib.util import module_from_spec, spec_from_file_location
from pathlib import Path
from types import ModuleType
from typing import Protocol, cast

from torch import Tensor, nn

from . import checkpoint_model, graph_model
from .errors import TrainerError
from .run import Run, TensorSlot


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


def files_of_model(name: str, run: Run) -> list[Path]:
    """A `--model FILE.py`, then the modules beside it that loading it imports, relative to its folder."""
    if name in ("auto", "graph", "transformers"):
        return []
    load_model(name, run)
    folder = Path(name).resolve().parent
    files = [Path(Path(name).name)]
    for module_name, module in list(sys.modules.items()):
        stem = Path(*module_name.split("."))
        if stem.parts[:1] != (__package__,):
            origin = getattr(module, "__dict__", {}).get("__file__")
            files += [
                each for each in (Path(f"{stem}.py"), stem / "__init__.py") if origin == str(folder / each)
            ]
    return files


def placed_parameters(model: Model, module: nn.Module, run: Run) -> Iterator[tuple[TensorSlot, Tensor]]:
    """The run's parameters in the run's order; raises `TrainerError` where a model has others."""
    weights = model.parameters(module)
    for slot in run.parameters.tensors:
        weight = weights.get(slot.name)
        if weight is None or tuple(weight.shape) not in (slot.shape, slot.shape or (1,)):
            got = "none" if weight is None else f"{list(weight.shape)}"
            raise TrainerError(f"The run needs {slot.name} of shape {list(slot.shape)}, the model has {got}.")
        yield slot, weight
