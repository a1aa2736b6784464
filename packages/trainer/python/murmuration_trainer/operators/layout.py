"""Operators that move values without changing them."""

import math
from collections.abc import Sequence

import torch
import torch.nn.functional as F  # noqa: N812
from torch import Tensor

from .operator import Operator, Operators


def identity(x: Tensor) -> Tensor:
    """The same values."""
    return x


def reshape(x: Tensor, shape: Sequence[int], *, allowzero: int = 0) -> Tensor:
    """Other sizes; 0 keeps one."""
    if not allowzero:
        shape = [x.shape[axis] if size == 0 else size for axis, size in enumerate(shape)]
    return x.reshape(list(shape))


def flatten(x: Tensor, *, axis: int = 1) -> Tensor:
    """A matrix."""
    rows = math.prod(x.shape[: axis if axis >= 0 else axis + x.dim()])
    return x.reshape(rows, x.numel() // rows if rows else 0)


def squeeze(x: Tensor, axes: Sequence[int] | None = None) -> Tensor:
    """Without axes of size 1."""
    return x.squeeze() if axes is None else x.squeeze([axis % x.dim() for axis in axes])


def unsqueeze(x: Tensor, axes: Sequence[int]) -> Tensor:
    """With more axes of size 1."""
    rank = x.dim() + len(axes)
    for axis in sorted(axis % rank for axis in axes):
        x = x.unsqueeze(axis)
    return x


def transpose(x: Tensor, *, perm: Sequence[int] | None = None) -> Tensor:
    """Axes in another order, the opposite one by default."""
    return x.permute(list(range(x.dim()))[::-1] if perm is None else list(perm))


def expand(x: Tensor, shape: Sequence[int]) -> Tensor:
    """Repeated along axes of size 1."""
    sizes = [1] * (x.dim() - len(shape)) + list(shape)
    own = [1] * (len(sizes) - x.dim()) + list(x.shape)
    return x.expand([each if size == 1 else size for each, size in zip(own, sizes, strict=True)])


def concat(*parts: Tensor, axis: int) -> Tensor:
    """One after another."""
    return torch.cat(parts, axis)


def stack(*parts: Tensor, axis: int) -> Tensor:
    """Beside each other, along a new axis."""
    return torch.stack(parts, axis)


def split(
    x: Tensor, sizes: Sequence[int] | None = None, *, axis: int = 0, num_outputs: int = 1
) -> tuple[Tensor, ...]:
    """Parts along an axis."""
    if sizes is None:
        size, whole = -(-x.shape[axis] // num_outputs), x.shape[axis]
        sizes = [min(size, whole - start) for start in range(0, whole, size)]
    return torch.split_with_sizes(x, list(sizes), axis)


def slices(
    x: Tensor,
    starts: Sequence[int],
    ends: Sequence[int],
    axes: Sequence[int] | None = None,
    steps: Sequence[int] | None = None,
) -> Tensor:
    """A part of some axes, also backwards."""
    axes = range(len(starts)) if axes is None else axes
    for start, end, axis, step in zip(starts, ends, axes, steps or [1] * len(starts), strict=True):
        size = x.shape[axis]
        chosen = range(size)[slice(start, None if step < 0 and end < -size else end, step)]
        if step > 0:
            x = x[(slice(None),) * (axis % x.dim()) + (slice(chosen.start, chosen.stop, step),)]
        elif len(chosen) == 0:
            x = x.narrow(axis, 0, 0)
        else:
            kept = x.narrow(axis, chosen[-1], chosen[0] - chosen[-1] + 1).flip(axis)
            x = kept[(slice(None),) * (axis % x.dim()) + (slice(None, None, -step),)]
    return x


def tile(x: Tensor, repeats: Sequence[int]) -> Tensor:
    """Repeated along each axis."""
    return x.repeat(list(repeats))


def pad(
    x: Tensor,
    pads: Sequence[int],
    fill: float | Tensor | None = None,
    axes: Sequence[int] | None = None,
    *,
    mode: str = "constant",
) -> Tensor:
    """More values at both ends of some axes, or fewer."""
    if isinstance(fill, Tensor):
        return pad(x - fill, pads, None, axes, mode=mode) + fill
    rank = x.dim()
    axes = range(rank) if axes is None else [axis % rank for axis in axes]
    for place, axis in enumerate(axes):
        before, after = pads[place], pads[place + len(axes)]
        if before == 0 and after == 0:
            continue
        if mode == "constant":
            x = F.pad(x, [*[0, 0] * (rank - 1 - axis), before, after], value=0 if fill is None else fill)
        else:
            x = x.index_select(axis, _mirrored(x, x.shape[axis], before, after, mode))
    return x


def _mirrored(x: Tensor, size: int, before: int, after: int, mode: str) -> Tensor:
    """Which values stand in a row that goes on at both ends."""
    places = torch.arange(-before, size + after, device=x.device)
    if mode == "wrap":
        return places % size
    if mode == "reflect" and size > 1:
        return torch.minimum(places % (2 * size - 2), -places % (2 * size - 2))
    return places.clamp(0, size - 1)


def depth_to_space(x: Tensor, *, blocksize: int, mode: str = "DCR") -> Tensor:
    """Channels as pixels."""
    count, channels, height, width = x.shape
    left = channels // blocksize**2
    if mode == "CRD":
        parts = x.reshape(count, left, blocksize, blocksize, height, width).permute(0, 1, 4, 2, 5, 3)
    else:
        parts = x.reshape(count, blocksize, blocksize, left, height, width).permute(0, 3, 4, 1, 5, 2)
    return parts.reshape(count, left, height * blocksize, width * blocksize)


def space_to_depth(x: Tensor, *, blocksize: int) -> Tensor:
    """Pixels as channels."""
    count, channels, height, width = x.shape
    parts = x.reshape(count, channels, height // blocksize, blocksize, width // blocksize, blocksize)
    return parts.permute(0, 3, 5, 1, 2, 4).reshape(
        count, channels * blocksize**2, height // blocksize, width // blocksize
    )


def triangle(x: Tensor, diagonal: int | None = None, *, upper: int = 1) -> Tensor:
    """Zeros on one side of a diagonal."""
    return x.triu(diagonal or 0) if upper else x.tril(diagonal or 0)


def center_crop_pad(x: Tensor, shape: Sequence[int], *, axes: Sequence[int] | None = None) -> Tensor:
    """Cut or filled with zeros at both ends."""
    axes = range(x.dim()) if axes is None else axes
    for axis, size in zip(axes, shape, strict=True):
        more = size - x.shape[axis]
        before = more // 2 if more >= 0 else -(-more // 2)
        x = pad(x, [before, more - before], None, [axis])
    return x


layout: Operators = {
    "Concat": concat,
    "DepthToSpace": depth_to_space,
    "Flatten": flatten,
    "Identity": identity,
    "SpaceToDepth": space_to_depth,
    "Transpose": transpose,
    "CenterCropPad": Operator(center_crop_pad, numbers=(1,)),
    "Expand": Operator(expand, numbers=(1,)),
    "Pad": Operator(pad, numbers=(1, 2, 3)),
    "Reshape": Operator(reshape, numbers=(1,)),
    "Slice": Operator(slices, numbers=(1, 2, 3, 4)),
    "Split": Operator(split, numbers=(1,)),
    "Squeeze": Operator(squeeze, numbers=(1,)),
    "Tile": Operator(tile, numbers=(1,)),
    "Trilu": Operator(triangle, numbers=(1,)),
    "Unsqueeze": Operator(unsqueeze, numbers=(1,)),
    "com.microsoft:Trilu": Operator(triangle, numbers=(1,)),
}
