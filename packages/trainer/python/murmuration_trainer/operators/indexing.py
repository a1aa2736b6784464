"""Operators that choose values by their places, or put them there."""

from collections.abc import Sequence

import torch
import torch.nn.functional as F  # noqa: N812
from torch import Tensor

from .operator import Operator, Operators

_reductions = {"add": "sum", "mul": "prod", "max": "amax", "min": "amin"}


def _from_start(places: Tensor, size: int) -> Tensor:
    """Places that are counted from the end, counted from the start."""
    places = places.long()
    return torch.where(places < 0, places + size, places)


def gather(x: Tensor, places: Tensor, *, axis: int = 0) -> Tensor:
    """Rows of a table, or whatever lies along an axis."""
    axis = axis % x.dim()
    places = _from_start(places, x.shape[axis])
    if x.dim() == 2 and axis == 0 and x.is_floating_point():
        return F.embedding(places, x)
    chosen = x.index_select(axis, places.flatten())
    return chosen.reshape([*x.shape[:axis], *places.shape, *x.shape[axis + 1 :]])


def gather_elements(x: Tensor, places: Tensor, *, axis: int = 0) -> Tensor:
    """One value for each place."""
    return x.gather(axis, _from_start(places, x.shape[axis]))


def _coordinates(x: Tensor, places: Tensor, batch_dims: int) -> tuple[Tensor, ...]:
    """An index for each axis of `x` that the places speak of, behind those of the batch."""
    batch = [
        torch.arange(size, device=x.device).reshape(
            [-1 if at == axis else 1 for at in range(places.dim() - 1)]
        )
        for axis, size in enumerate(x.shape[:batch_dims])
    ]
    parts = places.unbind(-1)
    return (*batch, *[_from_start(part, x.shape[batch_dims + axis]) for axis, part in enumerate(parts)])


def gather_nd(x: Tensor, places: Tensor, *, batch_dims: int = 0) -> Tensor:
    """Parts by their coordinates."""
    return x[_coordinates(x, places, batch_dims)]


def scatter_elements(
    x: Tensor, places: Tensor, updates: Tensor, *, axis: int = 0, reduction: str = "none"
) -> Tensor:
    """Puts each value at its place."""
    places = _from_start(places, x.shape[axis])
    if reduction == "none":
        return x.scatter(axis, places, updates)
    return x.scatter_reduce(axis, places, updates, _reductions[reduction])


def scatter_nd(x: Tensor, places: Tensor, updates: Tensor, *, reduction: str = "none") -> Tensor:
    """Puts parts at their coordinates."""
    if reduction in ("none", "add"):
        return x.index_put(_coordinates(x, places, 0), updates, accumulate=reduction == "add")
    depth = places.shape[-1]
    rest = x.shape[depth:].numel()
    row = torch.zeros(places.shape[:-1], dtype=torch.int64, device=x.device)
    for part, size in zip(_coordinates(x, places, 0), x.shape[:depth], strict=True):
        row = row * size + part
    rows = row.reshape(-1, 1).expand(-1, rest)
    changed = x.reshape(-1, rest).scatter_reduce(0, rows, updates.reshape(-1, rest), _reductions[reduction])
    return changed.reshape(x.shape)


def one_hot(places: Tensor, depth: float | Sequence[float], values: Tensor, *, axis: int = -1) -> Tensor:
    """The second value at each place, the first everywhere else."""
    count = int(depth if isinstance(depth, int | float) else depth[0])
    axis = axis % (places.dim() + 1)
    classes = torch.arange(count, device=places.device).reshape([-1, *[1] * (places.dim() - axis)])
    chosen = torch.where(places < 0, places + count, places).unsqueeze(axis) == classes
    return torch.where(chosen, values[1], values[0])


def top_k(
    x: Tensor,
    count: Sequence[int],
    *,
    axis: int = -1,
    largest: int = 1,
    sorted: int = 1,  # noqa: A002
) -> tuple[Tensor, ...]:
    """The largest or smallest values, and their places."""
    return tuple(x.topk(count[0], axis, bool(largest), bool(sorted)))


def cumulative_sum(x: Tensor, axis: int | Sequence[int], *, exclusive: int = 0, reverse: int = 0) -> Tensor:
    """Each value with all before it."""
    axis = axis if isinstance(axis, int) else axis[0]
    x = x.flip(axis) if reverse else x
    total = x.cumsum(axis, dtype=x.dtype)
    total = total - x if exclusive else total
    return total.flip(axis) if reverse else total


def reverse_sequence(x: Tensor, lengths: Tensor, *, batch_axis: int = 1, time_axis: int = 0) -> Tensor:
    """The beginning of each sequence backwards."""
    steps = torch.arange(x.shape[time_axis], device=x.device).reshape(-1, 1)
    places = torch.where(steps < lengths, lengths - 1 - steps, steps)
    by_time = x.movedim((time_axis, batch_axis), (0, 1))
    turned = by_time[places, torch.arange(by_time.shape[1], device=x.device)]
    return turned.movedim((0, 1), (time_axis, batch_axis))


def compress(x: Tensor, condition: Sequence[bool], *, axis: int | None = None) -> Tensor:
    """What a constant condition lets through."""
    kept = torch.tensor([place for place, keeps in enumerate(condition) if keeps], device=x.device)
    return x.flatten().index_select(0, kept) if axis is None else x.index_select(axis, kept)


def non_zero(x: Tensor) -> Tensor:
    """Where values are not zero."""
    return x.nonzero().t()


indexing: Operators = {
    "Gather": gather,
    "GatherElements": gather_elements,
    "GatherND": gather_nd,
    "NonZero": non_zero,
    "ReverseSequence": reverse_sequence,
    "ScatterElements": scatter_elements,
    "ScatterND": scatter_nd,
    "Compress": Operator(compress, numbers=(1,)),
    "CumSum": Operator(cumulative_sum, numbers=(1,)),
    "OneHot": Operator(one_hot, numbers=(1,)),
    "TopK": Operator(top_k, numbers=(1,)),
}
