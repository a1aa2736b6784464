"""Pictures in other sizes."""

import math
from collections.abc import Callable, Sequence

import torch
import torch.nn.functional as F  # noqa: N812
from torch import Tensor

from .operator import Operator, Operators

_roundings: dict[str, Callable[[Tensor], Tensor]] = {
    "ceil": torch.ceil,
    "floor": torch.floor,
    "round_prefer_ceil": lambda place: torch.floor(place + 0.5),
    "round_prefer_floor": lambda place: torch.ceil(place - 0.5),
}


def _places(count: int, size: int, scale: float, transformation: str, device: torch.device) -> Tensor:
    """Where new pixels lie among the old ones."""
    places = torch.arange(count, dtype=torch.float64, device=device)
    if transformation == "align_corners":
        return places * (size - 1) / max(count - 1, 1)
    if transformation == "asymmetric":
        return places / scale
    if transformation == "pytorch_half_pixel" and count == 1:
        return torch.zeros_like(places)
    if transformation == "half_pixel_symmetric":
        return size / 2 * (1 - count / (scale * size)) + (places + 0.5) / scale - 0.5
    if transformation in ("half_pixel", "pytorch_half_pixel"):
        return (places + 0.5) / scale - 0.5
    raise ValueError(f"the transformation {transformation}")


def _linear(distance: Tensor) -> Tensor:
    return (1 - distance.abs()).clamp(min=0)


def _cubic(distance: Tensor, a: float) -> Tensor:
    d = distance.abs()
    near = ((a + 2) * d - (a + 3)) * d * d + 1
    far = ((a * d - 5 * a) * d + 8 * a) * d - 4 * a
    return torch.where(d <= 1, near, torch.where(d < 2, far, 0))


def _matrix(places: Tensor, size: int, mode: str, coefficient: float, outside: int, shrinks: float) -> Tensor:
    """How much of each old pixel is in each new one; `shrinks` below 1 mixes more of them."""
    reach = math.ceil((1 if mode == "linear" else 2) / shrinks)
    low = torch.floor(places)
    matrix = places.new_zeros(len(places), size)
    for shift in range(1 - reach, reach + 1):
        taken = low + shift
        distance = (places - taken) * shrinks
        share = _linear(distance) if mode == "linear" else _cubic(distance, coefficient)
        if outside:
            share = torch.where((taken < 0) | (taken > size - 1), 0, share)
        matrix.scatter_add_(1, taken.long().clamp(0, size - 1).unsqueeze(1), share.unsqueeze(1))
    return matrix / matrix.sum(1, keepdim=True)


def _sizes_in_ratio(x: Tensor, axes: Sequence[int], sizes: Sequence[int], policy: str) -> list[int]:
    """The largest sizes that stay within the given ones, or the smallest that reach them."""
    ratios = [size / x.shape[axis] for axis, size in zip(axes, sizes, strict=True)]
    scale = min(ratios) if policy == "not_larger" else max(ratios)
    return [math.floor(scale * x.shape[axis] + 0.5) for axis in axes]


def resize(
    x: Tensor,
    region: Sequence[float] | None = None,
    scales: Sequence[float] | None = None,
    sizes: Sequence[int] | None = None,
    *,
    antialias: int = 0,
    axes: Sequence[int] | None = None,
    coordinate_transformation_mode: str = "half_pixel",
    cubic_coeff_a: float = -0.75,
    exclude_outside: int = 0,
    extrapolation_value: float = 0.0,
    keep_aspect_ratio_policy: str = "stretch",
    mode: str = "nearest",
    nearest_mode: str = "round_prefer_floor",
) -> Tensor:
    """Axis by axis: the nearest pixel, or a mixture of some."""
    axes = range(x.dim()) if axes is None else axes
    if sizes and keep_aspect_ratio_policy != "stretch":
        sizes = _sizes_in_ratio(x, axes, sizes, keep_aspect_ratio_policy)
    for at, axis in enumerate(axes):
        size = x.shape[axis]
        count = sizes[at] if sizes else math.floor(size * (scales or [])[at])
        scale = count / size if sizes else (scales or [])[at]
        if count == size and scale == 1:
            continue
        exact = x.device if x.is_cuda else torch.device("cpu")  # Apple's GPUs lack float64.
        places = _places(count, size, scale, coordinate_transformation_mode, exact)
        if mode == "nearest":
            chosen = _roundings[nearest_mode](places).long().clamp(0, size - 1)
            x = x.index_select(axis, chosen.to(x.device))
        else:
            matrix = _matrix(
                places, size, mode, cubic_coeff_a, exclude_outside, min(scale, 1) if antialias else 1
            ).to(x.dtype)
            x = torch.matmul(x.movedim(axis, -1), matrix.to(x.device).t()).movedim(-1, axis)
    return x


def affine_grid(theta: Tensor, size: Sequence[int], *, align_corners: int = 0) -> Tensor:
    """Where the pixels of a turned picture come from."""
    return F.affine_grid(theta, list(size), bool(align_corners))


def sample_grid(
    x: Tensor, grid: Tensor, *, align_corners: int = 0, mode: str = "linear", padding_mode: str = "zeros"
) -> Tensor:
    """A picture's values at given places."""
    known = {"linear": "bilinear", "cubic": "bicubic"}
    return F.grid_sample(x, grid, known.get(mode, mode), padding_mode, bool(align_corners))


resizing: Operators = {
    "AffineGrid": Operator(affine_grid, numbers=(1,)),
    "GridSample": sample_grid,
    "Resize": Operator(resize, numbers=(1, 2, 3)),
    "com.microsoft:GridSample": sample_grid,
}
