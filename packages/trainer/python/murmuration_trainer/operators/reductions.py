"""Operators that make one number of many."""

from collections.abc import Callable, Sequence

import torch
from torch import Tensor

from .operator import Operator, Operators, in_full

type Reduce = "Callable[[Tensor, list[int], bool], Tensor]"


def _over_axes(reduce: Reduce) -> Operator:
    def compute(
        x: Tensor, axes: Sequence[int] | None = None, *, keepdims: int = 1, noop_with_empty_axes: int = 0
    ) -> Tensor:
        if not axes:
            axes = [] if noop_with_empty_axes else range(x.dim())
        x = in_full(x)
        return reduce(x, [axis % x.dim() for axis in axes], bool(keepdims)) if axes else _of_none(x, reduce)

    return Operator(compute, numbers=(1,))


def _of_none(x: Tensor, reduce: Reduce) -> Tensor:
    """Each value by itself; a scalar has no other way."""
    return reduce(x.unsqueeze(-1), [x.dim()], False)


def _product(x: Tensor, axes: list[int], keep: bool) -> Tensor:
    for axis in sorted(axes, reverse=True):
        x = x.prod(axis, keep)
    return x


def _over_one(function: Callable[..., Tensor]) -> Operator:
    def compute(x: Tensor, *, axis: int = 0, keepdims: int = 1, select_last_index: int = 0) -> Tensor:
        if not select_last_index:
            return function(x, axis, bool(keepdims))
        return x.shape[axis] - 1 - function(x.flip(axis), axis, bool(keepdims))

    return Operator(compute)


reductions: Operators = {
    "ArgMax": _over_one(torch.argmax),
    "ArgMin": _over_one(torch.argmin),
    "ReduceL1": _over_axes(lambda x, axes, keep: x.abs().sum(axes, keep)),
    "ReduceL2": _over_axes(lambda x, axes, keep: torch.linalg.vector_norm(x, 2, axes, keep)),
    "ReduceLogSum": _over_axes(lambda x, axes, keep: x.sum(axes, keep).log()),
    "ReduceLogSumExp": _over_axes(lambda x, axes, keep: x.logsumexp(axes, keep)),
    "ReduceMax": _over_axes(lambda x, axes, keep: x.amax(axes, keep)),
    "ReduceMean": _over_axes(lambda x, axes, keep: x.mean(axes, keep)),
    "ReduceMin": _over_axes(lambda x, axes, keep: x.amin(axes, keep)),
    "ReduceProd": _over_axes(_product),
    "ReduceSum": _over_axes(lambda x, axes, keep: x.sum(axes, keep)),
    "ReduceSumSquare": _over_axes(lambda x, axes, keep: x.square().sum(axes, keep)),
}
