"""Frozen weights that stay quantized on the device, as in the peer's file (PROTOCOL.md has the format).

A product dequantizes its matrix, uses it and frees it, and its backward pass does the same again. So one matrix at a
time is float32. Each rank holds all quantized weights.
"""

from collections.abc import Callable, Mapping
from typing import Any, Self

import numpy as np
import torch
from torch import Tensor, fx, nn

from .errors import TrainerError
from .operators import operators
from .run import TensorSlot, Vector

BLOCK = 32
"""Neighbouring values of a row that share a scale."""

PARTS: Mapping[int, tuple[tuple[torch.dtype, int], ...]] = {
    32: ((torch.float32, 1),),
    16: ((torch.float16, 1),),
    8: ((torch.int8, 1), (torch.float16, BLOCK)),
    4: ((torch.uint8, 2), (torch.float16, BLOCK), (torch.uint8, BLOCK)),
}
"""By bits: the type of each part, and how many values share one of its elements."""


def _dequantize(numbers: Tensor, scales: Tensor | None = None, zeros: Tensor | None = None) -> Tensor:
    if scales is None:
        return numbers.float()
    if zeros is not None:
        numbers = torch.cat([numbers & 15, numbers >> 4], -1)
    blocks = torch.unflatten(numbers, -1, (-1, BLOCK)).float()
    if zeros is not None:
        blocks.sub_(zeros.float().unsqueeze(-1) / 16)
    return blocks.mul_(scales.float().unsqueeze(-1)).flatten(-2)


class QuantizedWeight(nn.Module):
    """Its parts are neither parameters, which FSDP would cast, nor buffers, which DDP would send at each step."""

    def __init__(self, shape: tuple[int, ...], parts: list[Tensor]) -> None:
        super().__init__()
        self.shape = shape
        self.parts = parts

    def _apply(self, function: Callable[[Tensor], Tensor], recurse: bool = True) -> Self:
        self.parts = [function(part) for part in self.parts]
        return self


def _parts_of(slot: TensorSlot, data: np.memmap[Any, Any]) -> list[Tensor]:
    kinds = PARTS.get(slot.bits, ())
    ends = [
        start + kind.itemsize * slot.length // shared
        for start, (kind, shared) in zip(slot.parts, kinds, strict=False)
    ]
    if len(kinds) != len(slot.parts) or max(ends) > len(data):
        raise TrainerError(f"run.frozen: expected {slot.name} on {slot.bits} bits within {len(data)} bytes")
    return [
        torch.from_numpy(data[start:end]).view(kind).reshape((*slot.shape[:-1], -1) if slot.shape else ())
        for start, end, (kind, _) in zip(slot.parts, ends, kinds, strict=True)
    ]


def stored_weights(frozen: Vector) -> dict[str, nn.Parameter | QuantizedWeight]:
    """Views of the mapped file."""
    data = np.memmap(frozen.file, np.uint8, "c")
    weights: dict[str, nn.Parameter | QuantizedWeight] = {}
    for slot in frozen.tensors:
        parts = _parts_of(slot, data)
        weights[slot.name] = (
            nn.Parameter(parts[0], requires_grad=False)
            if slot.bits == 32
            else QuantizedWeight(slot.shape, parts)
        )
    return weights


class _Product(torch.autograd.Function):
    """x·W or x·Wᵀ, which keeps only the quantized W for its backward pass."""

    generate_vmap_rule = True

    @staticmethod
    def forward(
        x: Tensor, transposed: bool, numbers: Tensor, scales: Tensor | None, zeros: Tensor | None
    ) -> Tensor:
        matrix = _dequantize(numbers, scales, zeros).to(x.dtype)
        return x @ (matrix.t() if transposed else matrix)

    @staticmethod
    def setup_context(context: Any, inputs: tuple[Any, ...], output: Tensor) -> None:
        _, context.transposed, *parts = inputs
        context.save_for_backward(*parts)

    @staticmethod
    def backward(context: Any, gradient: Tensor) -> tuple[Tensor | None, ...]:
        matrix = _dequantize(*context.saved_tensors).to(gradient.dtype)
        return gradient @ (matrix if context.transposed else matrix.t()), None, None, None, None


def _gemm(
    a: Tensor,
    weight: QuantizedWeight,
    c: Tensor | None = None,
    *,
    alpha: float = 1.0,
    beta: float = 1.0,
    trans_a: int = 0,
    trans_b: int = 0,
) -> Tensor:
    parts = [*weight.parts, None, None][:3]  # torch.compile needs a fixed number of arguments.
    product: Tensor = _Product.apply(a.t() if trans_a else a, bool(trans_b), *parts)
    scaled = product if alpha == 1 else alpha * product
    return scaled if c is None else scaled.add(c.to(scaled.dtype), alpha=beta)


def _rows(weight: QuantizedWeight, places: Tensor, *, axis: int = 0) -> Tensor:
    return _dequantize(*[part[places.long()] for part in weight.parts])


def _whole(weight: QuantizedWeight) -> Tensor:
    return _dequantize(*weight.parts)


def _replacement(user: fx.Node, weight: fx.Node) -> Callable[..., Tensor] | None:
    """What computes a node from the quantized weight itself."""
    places = [place for place, each in enumerate(user.args) if each is weight]
    if weight.meta["example"].dim() != 2:
        return None
    if places == [1] and user.target in (operators["Gemm"].compute, operators["MatMul"].compute):
        return _gemm
    is_lookup = places == [0] and user.target is operators["Gather"].compute
    return _rows if is_lookup and user.kwargs.get("axis", 0) == 0 else None


def read_quantized(graph: fx.Graph, names: set[str]) -> None:
    """Rewrites a graph, so that its inputs of these names are each a `QuantizedWeight`."""
    for weight in [node for node in graph.nodes if node.op == "placeholder" and node.name in names]:
        for user in list(weight.users):
            if replacement := _replacement(user, weight):
                user.target = replacement
                continue
            with graph.inserting_before(user):
                whole = graph.call_function(_whole, (weight,))
            whole.meta.update(weight.meta)
            user.replace_input_with(weight, whole)
