"""A run's ONNX graph as a module of PyTorch, for models that no library has.

Importers such as onnx2torch end at older operator sets than those of runs, and know neither the newer
normalizations nor onnxruntime's operators.
"""

from collections.abc import Callable, Mapping, Sequence
from typing import Self

import numpy as np
import onnx
import torch
from torch import Tensor, nn

from .fuse_attention import fuse_attention
from .graph_steps import Step, split_graph
from .quantized import QuantizedWeight, read_quantized, stored_weights
from .run import Run
from .trace_graph import trace_graph

Weight = nn.Parameter | QuantizedWeight

ANY_LENGTH = True


class GraphLayer(nn.Module):
    """One of several parts of a graph that are alike, with its parameters."""

    def __init__(self, weights: Sequence[Weight]) -> None:
        super().__init__()
        self.weights = nn.ParameterList(weights)

    def forward(self, step: Step, *values: Tensor) -> tuple[Tensor, ...]:
        """What the step computes from earlier values."""
        outputs: tuple[Tensor, ...] = step.program(*values, *self.weights)
        return outputs


class GraphModel(nn.Module):
    """The mean loss of a batch, whose size may change: each gets its own program when it first comes."""

    def __init__(self, run: Run) -> None:
        super().__init__()
        self.graph = onnx.load(str(run.graph))
        weights: dict[str, Weight] = {
            slot.name: nn.Parameter(torch.empty(slot.shape, device="meta")) for slot in run.parameters.tensors
        }
        weights.update(_frozen_weights(run))
        self.quantized = {name for name, weight in weights.items() if isinstance(weight, QuantizedWeight)}
        self.samples = [each.name for each in run.inputs]
        self.names = {name: f"input_{place}" for place, name in enumerate([*self.samples, *weights])}
        """How programs call samples and parameters."""
        self.shapes = {name: torch.empty(weight.shape, device="meta") for name, weight in weights.items()}
        self.programs: dict[object, list[Step]] = {}
        batch = {
            each.name: torch.empty([run.batch, *each.shape], dtype=getattr(torch, each.type))
            for each in run.inputs
        }
        by_name = {self.names[name]: (name, weight) for name, weight in weights.items()}
        self.places: dict[str, str] = {}
        """Where each parameter is in this module."""
        self.layer_inputs = [step.parameters for step in self.steps_for(batch) if step.parameters]
        layers = [
            self._place(f"layers.{place}", [by_name[name] for name in names])
            for place, names in enumerate(self.layer_inputs)
        ]
        self.layers = nn.ModuleList(map(GraphLayer, layers))
        self.common = [name for name in weights if name not in self.places]
        """Parameters that are in no layer."""
        self.weights = nn.ParameterList(self._place("", [(name, weights[name]) for name in self.common]))

    def _place(self, module: str, weights: Sequence[tuple[str, Weight]]) -> list[Weight]:
        prefix = f"{module}.weights".lstrip(".")
        self.places.update({name: f"{prefix}.{index}" for index, (name, _) in enumerate(weights)})
        return [weight for _, weight in weights]

    def steps_for(self, batch: Mapping[str, Tensor], output: str = "loss") -> list[Step]:
        """The program for batches of this size; raises `TrainerError` where there is none."""
        key = (output, self.training, *(batch[name].shape for name in self.samples))
        if key not in self.programs:
            self.programs[key] = self._trace(batch, output)
        return self.programs[key]

    @torch.compiler.disable  # type: ignore[untyped-decorator]
    def _trace(self, batch: Mapping[str, Tensor], output: str) -> list[Step]:
        inputs = {**{name: batch[name] for name in self.samples}, **self.shapes}
        traced = trace_graph(self.graph, inputs, training=self.training, output=output)
        fuse_attention(traced)
        read_quantized(traced.graph, {self.names[name] for name in self.quantized})
        return split_graph(traced, {self.names[name] for name in self.shapes}, batch[self.samples[0]].device)

    def _apply(self, function: Callable[[Tensor], Tensor], recurse: bool = True) -> Self:
        """Constants go where the parameters go."""
        for step in (step for steps in self.programs.values() for step in steps):
            step.program._apply(function)  # type: ignore[no-untyped-call]
        super()._apply(function, recurse)  # type: ignore[no-untyped-call]
        return self

    def forward(self, batch: Mapping[str, Tensor], output: str = "loss") -> Tensor:
        """An output of the graph, for samples by the names of the run's inputs."""
        steps = self.steps_for(batch, output)
        values = {self.names[name]: batch[name] for name in self.samples}
        values.update(
            {self.names[name]: weight for name, weight in zip(self.common, self.weights, strict=True)}
        )
        layers = dict(zip(self.layer_inputs, self.layers, strict=True))
        if [step.parameters for step in steps if step.parameters] != self.layer_inputs:
            # Outside training, or for another output, the graph may split at other places.
            for names, layer in layers.items():
                assert isinstance(layer, GraphLayer)
                values.update(zip(names, layer.weights, strict=True))
        outputs: tuple[Tensor, ...] = ()
        for step in steps:
            given = [values[name] for name in step.reads]
            if step.parameters in layers:
                outputs = layers[step.parameters](step, *given)
            else:
                outputs = step.program(*given, *(values[name] for name in step.parameters))
            values.update(zip(step.gives, outputs, strict=True))
        return outputs[0]


def _frozen_weights(run: Run) -> dict[str, Weight]:
    """They never change, so all processes of a machine read the same memory until it goes to their devices."""
    if run.frozen is None or not run.frozen.tensors:
        return {}
    if run.frozen.tensors[0].parts:
        return stored_weights(run.frozen)
    values = np.memmap(run.frozen.file, "<f4", "c")
    return {
        slot.name: nn.Parameter(
            torch.from_numpy(values[slot.offset : slot.offset + slot.length]).reshape(slot.shape),
            requires_grad=False,
        )
        for slot in run.frozen.tensors
    }


def build(run: Run) -> nn.Module:
    """The run's model."""
    return GraphModel(run)


def parameters(module: nn.Module) -> dict[str, Tensor]:
    """Trained weights and frozen ones of float32, by the run's names."""
    assert isinstance(module, GraphModel)
    places = module.places.items()
    return {name: module.get_parameter(place) for name, place in places if name not in module.quantized}


def loss(module: nn.Module, inputs: Mapping[str, Tensor]) -> Tensor:
    """The mean loss of a micro-batch."""
    result: Tensor = module(inputs)
    return result


def logits(module: nn.Module, tokens: Tensor) -> Tensor:
    """Of the next token at each position. They do not depend on the targets."""
    result: Tensor = module({"tokens": tokens, "targets": tokens}, "logits")
    return result


def blocks(module: nn.Module) -> list[nn.Module]:
    """The layers, where the graph repeats itself."""
    assert isinstance(module, GraphModel)
    return list(module.layers)
