"""ONNX's official single-operator models, with the outputs stored with them."""

import gzip
import json
import struct
from base64 import b64decode
from collections import Counter
from pathlib import Path
from typing import Any

import numpy as np
import onnx
import pytest
import torch
from numpy.typing import NDArray
from torch import Tensor, fx

from murmuration_trainer.errors import TrainerError
from murmuration_trainer.operators import operators
from murmuration_trainer.trace_graph import OLDEST_OPERATOR_SET, GraphTracer

from .engine_runs import run_script

MODELS = Path(__file__).parents[3] / "graph/test/autodiff/conformance/fixtures/models.bin"

NOT_COMPUTED = {
    # Drawn by another generator.
    "Bernoulli": 3,
    "Dropout": 4,
    # Scores as an output, which only debugging reads.
    "Attention": 14,
    # Of nothing.
    "ReduceMax": 1,
    "ReduceMin": 1,
    # Parts of a picture; corners of a grid that is cut off, where onnxruntime differs, too.
    "Resize": 6,
    # Not in graphs that train.
    "DeformConv": 4,
    "DequantizeLinear": 5,
    "OptionalGetElement": 1,
    "QLinearMatMul": 8,
    "QuantizeLinear": 6,
    "RoiAlign": 3,
}
"""How many models of an operator PyTorch does not compute here, or otherwise."""


def _is_brief(case: dict[str, Any]) -> bool:
    """NumPy has no type for bfloat16."""
    return any(each["type"] == "bfloat16" for each in (*case["inputs"], *case["outputs"]))


class Cases:
    def __init__(self) -> None:
        self.bytes = gzip.decompress(MODELS.read_bytes())
        self.start = 4 + struct.unpack("<I", self.bytes[:4])[0]
        listed = json.loads(self.bytes[4 : self.start])["cases"]
        self.all = [case for case in listed if case["opset"] >= OLDEST_OPERATOR_SET and not _is_brief(case)]

    def part(self, place: tuple[int, int]) -> bytes:
        return self.bytes[self.start + place[0] : self.start + sum(place)]

    def array(self, stored: dict[str, Any]) -> NDArray[Any]:
        values = np.frombuffer(self.part(stored["at"]), stored["type"])
        shaped: NDArray[Any] = values.reshape(stored["shape"]).copy()
        return shaped


def program_of(
    model: onnx.ModelProto, fed: dict[str, Tensor], known: dict[str, Tensor], names: list[str]
) -> fx.GraphModule:
    """Computes some values of a model, given those that are fed."""
    tracer = GraphTracer(training=True)
    values = {**tracer.declare(fed), **known}
    with torch.no_grad():
        tracer.visit(model.graph, values)
    tracer.finish(*(tracer.with_statistics(values[name]) for name in names))
    return fx.GraphModule(dict(tracer.traced.constants), tracer.traced.graph)


def outputs_of(
    model: onnx.ModelProto, inputs: dict[str, Tensor], numbers: set[str], names: list[str]
) -> list[Tensor]:
    """Runs the program of a model, which is fed with all floats but those that say how to compute."""
    fed = {
        name: each
        for name, each in inputs.items()
        if each.is_floating_point() and each.dim() > 0 and name not in numbers
    }
    known = {name: each for name, each in inputs.items() if name not in fed}
    return list(program_of(model, fed, known, names)(*fed.values()))


def is_computed(cases: Cases, case: dict[str, Any]) -> bool:
    """Whether PyTorch gives the outputs that are stored."""
    model = onnx.load_from_string(cases.part(case["model"]))
    entry = operators.get(case["operator"])
    numbers = {
        name for place, name in enumerate(model.graph.node[0].input) if entry and place in entry.numbers
    }
    inputs = {each["name"]: torch.from_numpy(cases.array(each)) for each in case["inputs"]}
    try:
        found = outputs_of(model, inputs, numbers, [each["name"] for each in case["outputs"]])
    except (KeyError, TrainerError):
        return False
    relative, absolute = max(1e-3, case["tolerance"][0]), max(1e-5, case["tolerance"][1])
    expected = [torch.from_numpy(cases.array(each)) for each in case["outputs"]]
    return all(
        one.shape == other.shape
        and torch.allclose(one.to(other.dtype), other, relative, absolute, equal_nan=True)
        for one, other in zip(found, expected, strict=True)
    )


def test_operators_compute_what_onnx_says() -> None:
    cases = Cases()
    missing = Counter(case["operator"] for case in cases.all if not is_computed(cases, case))
    assert len(cases.all) > 500
    assert missing == NOT_COMPUTED


def unpacked(stored: dict[str, dict[str, Any]]) -> dict[str, Tensor]:
    return {
        name: torch.tensor(each["values"], dtype=torch.float32).reshape(each["shape"])
        for name, each in stored.items()
    }


def wrong(case: dict[str, Any]) -> list[str]:
    """What differs from onnxruntime: the loss, or a gradient by more than a thousandth of the largest."""
    model = onnx.load_from_string(b64decode(case["model"]))
    inputs, gradients = unpacked(case["inputs"]), unpacked(case["gradients"])
    program = program_of(model, inputs, {}, [case["output"]])
    for name in gradients:
        inputs[name].requires_grad_()
    (loss,) = program(*inputs.values())
    if loss.requires_grad:
        loss.backward()
    largest = max((float(each.norm()) for each in gradients.values()), default=0)
    errors = {}
    for name, expected in gradients.items():
        found = inputs[name].grad
        errors[name] = float((expected if found is None else found - expected).norm())
    differing = [name for name, error in errors.items() if not error <= 1e-3 * largest]
    return (
        differing if loss.item() == pytest.approx(case["loss"], rel=1e-3, abs=1e-3) else ["loss", *differing]
    )


def test_operators_have_the_gradients_of_onnxruntime() -> None:
    cases = [json.loads(line) for line in run_script("trainer-operators").splitlines()]
    assert len(cases) > 100
    assert not {
        case["name"]: wrong(case) for case in cases if "all outputs" not in case["name"] and wrong(case)
    }
