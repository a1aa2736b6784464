"""From an ONNX graph to a program of PyTorch for inputs of given shapes.

The nodes are visited once, on examples without data. What follows from shapes and constants alone (masks,
angles of rotary embeddings, sizes) is computed then and stays on the device. Sizes and axes become Python's
integers, and loops are unrolled. So a step computes what depends on samples and parameters, and never
waits for the device.
"""

import operator
import re
from collections.abc import Callable, Mapping, Sequence
from typing import Any

import onnx
import torch
from onnx import numpy_helper
from torch import Tensor, fx

from .errors import TrainerError
from .operators import operators
from .operators.layout import stack

OLDEST_OPERATOR_SET = 18
"""The first in which sizes and axes are inputs of all operators."""

_remedy = "Train this run with --no-trainer, or pass your own module with --model FILE.py."


class TracedGraph:
    """A graph of PyTorch's functions, whose inputs are those of the ONNX graph, and whose output is the loss.

    Each node has an example of its value in `meta["example"]`, unless it has several.
    """

    def __init__(self) -> None:
        self.graph = fx.Graph()
        self.constants: dict[str, Tensor] = {}
        """By the names under which the graph reads them."""
        self._names: dict[int, str] = {}

    def call(
        self, function: Callable[..., Any], given: Sequence[Any], attributes: Mapping[str, Any]
    ) -> Sequence[fx.Node | None]:
        """Adds a call, and gives its outputs; constants among what is given become part of the graph."""
        arguments = tuple(self.constant(each) if isinstance(each, Tensor) else each for each in given)
        keywords = {
            name: self.constant(each) if isinstance(each, Tensor) else each
            for name, each in attributes.items()
        }
        example = function(
            *map(_example_of, arguments), **{name: _example_of(each) for name, each in keywords.items()}
        )
        node = self.graph.call_function(function, arguments, keywords)
        if isinstance(example, Tensor):
            return [_with_example(node, example)]
        return [
            None
            if part is None
            else _with_example(self.graph.call_function(operator.getitem, (node, index)), part)
            for index, part in enumerate(example)
        ]

    def constant(self, value: Tensor) -> fx.Node:
        """A constant of the graph."""
        name = self._names.setdefault(id(value), f"constant_{len(self.constants)}")
        self.constants[name] = value
        return _with_example(self.graph.get_attr(name), value.to("meta"))


type Value = "Tensor | fx.Node"
"""A constant, or what a step computes."""


def trace_graph(
    model: onnx.ModelProto, inputs: Mapping[str, Tensor], *, training: bool = True, output: str = "loss"
) -> TracedGraph:
    """Makes the program of a model's output, for inputs of the shapes and types of the given ones.

    Raises `TrainerError` for what PyTorch has no program for here.
    """
    version = max(
        (entry.version for entry in model.opset_import if entry.domain in ("", "ai.onnx")), default=0
    )
    if version < OLDEST_OPERATOR_SET:
        raise TrainerError(
            f"The run's graph has opset {version}, but {OLDEST_OPERATOR_SET} or later is needed. {_remedy}"
        )
    tracer = GraphTracer(training=training)
    with torch.no_grad():
        values = tracer.declare(inputs)
        tracer.visit(model.graph, values)
        tracer.finish(tracer.with_statistics(values[output]))
    return tracer.traced


class GraphTracer:
    """Visits the nodes of a graph and adds what must be computed to a program."""

    def __init__(self, *, training: bool) -> None:
        self.traced = TracedGraph()
        self.training = training
        self.zeros: list[fx.Node] = []
        """Terms of the loss that hand running statistics their gradients."""
        self.structures: dict[str, Callable[..., Sequence[Value | None]]] = {
            "If": self.branch,
            "Loop": self.loop,
            "Scan": self.scan,
            "Shape": self.shape,
            "Size": self.size,
        }

    def declare(self, inputs: Mapping[str, Tensor]) -> dict[str, Value]:
        """Inputs of the program, in this order."""
        nodes = [self.traced.graph.placeholder(f"input_{place}") for place in range(len(inputs))]
        return {
            name: _with_example(node, torch.empty_like(example, device="meta"))
            for node, (name, example) in zip(nodes, inputs.items(), strict=True)
        }

    def finish(self, *outputs: Value) -> None:
        """What the program gives."""
        nodes = tuple(self.traced.constant(each) if isinstance(each, Tensor) else each for each in outputs)
        self.traced.graph.output(nodes)
        self.traced.graph.eliminate_dead_code()

    def with_statistics(self, loss: Value) -> Value:
        """The loss with what moves running statistics."""
        for zero in self.zeros:
            loss = self.one(torch.add, [loss, zero])
        return loss

    def visit(self, graph: onnx.GraphProto, values: dict[str, Value]) -> None:
        """Adds the values of all nodes."""
        for tensor in graph.initializer:
            values[tensor.name] = _tensor_of(tensor)
        for node in graph.node:
            inputs = [values[name] if name else None for name in node.input]
            attributes = {_snake_case(each.name): _attribute(each) for each in node.attribute}
            try:
                outputs = self.evaluate(_name_of(node), inputs, attributes, values)
            except TrainerError:
                raise
            except Exception as error:
                raise TrainerError(
                    f"The trainer cannot compute {_name_of(node)} (node {node.name or node.output[0]}): "
                    f"{_in_short(error)}. {_remedy}"
                ) from error
            named = zip(node.output, outputs, strict=False)
            values.update({name: output for name, output in named if name and output is not None})

    def evaluate(
        self, name: str, inputs: list[Value | None], attributes: dict[str, Any], values: dict[str, Value]
    ) -> Sequence[Value | None]:
        """What a node gives."""
        if name in self.structures:
            return self.structures[name](inputs, attributes, values)
        entry = operators.get(name)
        if entry is None:
            raise TrainerError(f"The trainer does not support the operator {name}. {_remedy}")
        given = [
            each.tolist() if place in entry.numbers and isinstance(each, Tensor) else each
            for place, each in enumerate(inputs)
        ]
        if name == "Dropout" and not self.training:
            given = given[:1]
        if name == "BatchNormalization" and attributes.get("training_mode"):
            attributes = {**attributes, "training_mode": int(self.training)}
            outputs = self.apply(entry.compute, given, attributes)
            self.zeros += [each for each in outputs[3:] if isinstance(each, fx.Node)]
            return outputs
        return self.apply(entry.compute, given, attributes, draws=entry.draws)

    def apply(
        self,
        function: Callable[..., Any],
        given: Sequence[Any],
        attributes: Mapping[str, Any] | None = None,
        *,
        draws: bool = False,
    ) -> Sequence[Value | None]:
        """What a function gives: at once where all that it reads is constant."""
        if draws or any(isinstance(each, fx.Node) for each in given):
            return self.traced.call(function, given, attributes or {})
        outputs = function(*given, **attributes or {})
        return [outputs] if isinstance(outputs, Tensor) else list(outputs)

    def one(self, function: Callable[..., Tensor], given: Sequence[Any], **attributes: int) -> Value:
        """The same for a function with one output."""
        (output,) = self.apply(function, given, attributes)
        assert output is not None
        return output

    def shape(self, inputs: list[Value], attributes: dict[str, Any], _: object) -> Sequence[Value]:
        """Sizes are constants."""
        sizes = list(_example_of(inputs[0]).shape)
        return [torch.tensor(sizes[attributes.get("start", 0) : attributes.get("end")], dtype=torch.int64)]

    def size(self, inputs: list[Value], _: object, __: object) -> Sequence[Value]:
        """So is their product."""
        return [torch.tensor(_example_of(inputs[0]).numel())]

    def inside(self, graph: onnx.GraphProto, given: Sequence[Value], around: dict[str, Value]) -> list[Value]:
        """The outputs of a graph that stands in an attribute."""
        values = {**around, **dict(zip([each.name for each in graph.input], given, strict=True))}
        self.visit(graph, values)
        return [values[output.name] for output in graph.output]

    def branch(
        self, inputs: list[Value], attributes: dict[str, Any], values: dict[str, Value]
    ) -> Sequence[Value]:
        """The branch that a constant chooses."""
        chosen = "then_branch" if _known(inputs[0], "the condition") else "else_branch"
        return self.inside(attributes[chosen], [], values)

    def loop(
        self, inputs: list[Value | None], attributes: dict[str, Any], values: dict[str, Value]
    ) -> Sequence[Value | None]:
        """All turns of a `Loop`, whose number is constant."""
        count, condition = [*inputs, None][:2]
        states = [each for each in inputs[2:] if each is not None]
        turns, turn = None if count is None else int(_known(count, "the trip count")), 0
        rows: list[list[Value]] = []
        while (turns is None or turn < turns) and (condition is None or _known(condition, "the condition")):
            start = torch.tensor(True) if condition is None else condition
            outputs = self.inside(attributes["body"], [torch.tensor(turn), start, *states], values)
            condition, states = outputs[0], list(outputs[1 : len(states) + 1])
            rows.append(outputs[len(states) + 1 :])
            turn += 1
        return [*states, *(self.one(stack, column, axis=0) for column in zip(*rows, strict=True))]

    def scan(
        self, inputs: list[Value], attributes: dict[str, Any], values: dict[str, Value]
    ) -> Sequence[Value | None]:
        """All steps of a `Scan`."""
        body, count = attributes["body"], attributes["num_scan_inputs"]
        states, sequences = inputs[:-count], inputs[-count:]
        axes = attributes.get("scan_input_axes", [0] * count)
        backwards = attributes.get("scan_input_directions", [0] * count)
        length = _example_of(sequences[0]).shape[axes[0]]
        rows: list[list[Value]] = []
        for turn in range(length):
            places = [length - 1 - turn if back else turn for back in backwards]
            parts = [
                self.one(torch.select, [sequence, axis, place])
                for sequence, axis, place in zip(sequences, axes, places, strict=True)
            ]
            outputs = self.inside(body, [*states, *parts], values)
            states = outputs[: len(states)]
            rows.append(outputs[len(states) :])
        columns = list(zip(*rows, strict=True))
        backwards = attributes.get("scan_output_directions", [0] * len(columns))
        axes = attributes.get("scan_output_axes", [0] * len(columns))
        return [
            *states,
            *(
                self.one(stack, column[::-1] if back else column, axis=axis)
                for column, axis, back in zip(columns, axes, backwards, strict=True)
            ),
        ]


def _name_of(node: onnx.NodeProto) -> str:
    return node.op_type if node.domain in ("", "ai.onnx") else f"{node.domain}:{node.op_type}"


def _with_example(node: fx.Node, example: Tensor) -> fx.Node:
    node.meta["example"] = example
    return node


def _example_of(value: Any) -> Any:
    return value.meta["example"] if isinstance(value, fx.Node) else value


def _known(value: Value, what: str) -> Any:
    if isinstance(value, Tensor):
        return value.item()
    raise ValueError(f"{what} depends on the samples")


def _tensor_of(tensor: onnx.TensorProto) -> Tensor:
    return torch.from_numpy(numpy_helper.to_array(tensor).copy())


def _attribute(attribute: onnx.AttributeProto) -> Any:
    value = onnx.helper.get_attribute_value(attribute)
    if isinstance(value, bytes):
        return value.decode()
    if isinstance(value, onnx.TensorProto):
        return _tensor_of(value)
    if isinstance(value, onnx.GraphProto | int | float):
        return value
    return [each.decode() if isinstance(each, bytes) else each for each in value]


def _snake_case(name: str) -> str:
    return re.sub(r"(?<=[a-z])([A-Z])", r"_\1", name).lower()


def _in_short(error: Exception) -> str:
    return (str(error).splitlines() or [type(error).__name__])[0][:200]
