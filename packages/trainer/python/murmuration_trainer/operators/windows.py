"""Convolutions and pooling: what slides a window over pictures, sounds or volumes."""

import math
from collections.abc import Sequence

import torch
import torch.nn.functional as F  # noqa: N812
from torch import Tensor

from .operator import Operator, Operators

_convolutions = (F.conv1d, F.conv2d, F.conv3d)
_transposed = (F.conv_transpose1d, F.conv_transpose2d, F.conv_transpose3d)
_max_pools = (F.max_pool1d, F.max_pool2d, F.max_pool3d)
_means = (F.avg_pool1d, F.avg_pool2d, F.avg_pool3d)


class _Window:
    """How a window slides: sizes by axis, and what is added at both ends."""

    def __init__(
        self,
        x: Tensor,
        kernel: Sequence[int],
        strides: Sequence[int] | None,
        dilations: Sequence[int] | None,
        pads: Sequence[int] | None,
        auto_pad: str,
    ) -> None:
        rank = len(kernel)
        self.kernel = list(kernel)
        self.strides = list(strides or [1] * rank)
        self.dilations = list(dilations or [1] * rank)
        self.reach = [
            dilation * (size - 1) + 1 for dilation, size in zip(self.dilations, kernel, strict=True)
        ]
        if auto_pad.startswith("SAME"):
            steps = zip(x.shape[2:], self.strides, self.reach, strict=True)
            totals = [
                max((-(-size // stride) - 1) * stride + reach - size, 0) for size, stride, reach in steps
            ]
            small = [total // 2 for total in totals]
            large = [total - total // 2 for total in totals]
            self.before, self.after = (small, large) if auto_pad == "SAME_UPPER" else (large, small)
        else:
            pads = [0] * 2 * rank if pads is None or auto_pad == "VALID" else list(pads)
            self.before, self.after = pads[:rank], pads[rank:]

    def grow(self, sizes: Sequence[int]) -> None:
        """Adds at the ends what `ceil_mode` wants for a last window that begins inside."""
        for axis, size in enumerate(sizes):
            left = size + self.before[axis] + self.after[axis] - self.reach[axis]
            steps = -(-left // self.strides[axis])
            steps -= steps * self.strides[axis] >= size + self.before[axis]
            self.after[axis] += max(steps * self.strides[axis] - left, 0)

    def padded(self, x: Tensor, fill: float = 0.0) -> Tensor:
        """`x` with what is added at both ends."""
        return _padded(x, self.before, self.after, fill)


def _padded(x: Tensor, before: Sequence[int], after: Sequence[int], fill: float = 0.0) -> Tensor:
    pairs = [size for pair in zip(before[::-1], after[::-1], strict=True) for size in pair]
    return F.pad(x, pairs, value=fill) if any(pairs) else x


def convolution(
    x: Tensor,
    kernel: Tensor,
    bias: Tensor | None = None,
    *,
    auto_pad: str = "NOTSET",
    dilations: Sequence[int] | None = None,
    group: int = 1,
    kernel_shape: Sequence[int] | None = None,
    pads: Sequence[int] | None = None,
    strides: Sequence[int] | None = None,
) -> Tensor:
    """Sums of products with a kernel."""
    window = _Window(x, kernel.shape[2:], strides, dilations, pads, auto_pad)
    convolve = _convolutions[x.dim() - 3]
    if window.before == window.after:
        return convolve(x, kernel, bias, window.strides, window.before, window.dilations, group)
    return convolve(window.padded(x), kernel, bias, window.strides, 0, window.dilations, group)


def transposed_convolution(
    x: Tensor,
    kernel: Tensor,
    bias: Tensor | None = None,
    *,
    auto_pad: str = "NOTSET",
    dilations: Sequence[int] | None = None,
    group: int = 1,
    kernel_shape: Sequence[int] | None = None,
    output_padding: Sequence[int] | None = None,
    output_shape: Sequence[int] | None = None,
    pads: Sequence[int] | None = None,
    strides: Sequence[int] | None = None,
) -> Tensor:
    """A convolution's way back."""
    rank = x.dim() - 2
    strides, extra = strides or [1] * rank, output_padding or [0] * rank
    whole = _transposed[rank - 1](x, kernel, None, strides, 0, 0, group, dilations or [1] * rank)
    if output_shape is not None or auto_pad.startswith("SAME"):
        wanted = output_shape or [size * stride for size, stride in zip(x.shape[2:], strides, strict=True)]
        wanted = wanted[-rank:]
        totals = [size + more - want for size, more, want in zip(whole.shape[2:], extra, wanted, strict=True)]
        before = [total // 2 if auto_pad == "SAME_UPPER" else total - total // 2 for total in totals]
        after = [total - first for total, first in zip(totals, before, strict=True)]
    else:
        pads = pads or [0] * 2 * rank
        before, after = list(pads[:rank]), list(pads[rank:])
    cut = [more - last for more, last in zip(extra, after, strict=True)]
    y = _padded(whole, [-first for first in before], cut)
    return y if bias is None else y + bias.reshape(-1, *[1] * rank)


def max_pool(
    x: Tensor,
    *,
    kernel_shape: Sequence[int],
    auto_pad: str = "NOTSET",
    ceil_mode: int = 0,
    dilations: Sequence[int] | None = None,
    pads: Sequence[int] | None = None,
    storage_order: int = 0,
    strides: Sequence[int] | None = None,
) -> tuple[Tensor, ...]:
    """The largest value of each window, and where it is in the whole tensor."""
    window = _Window(x, kernel_shape, strides, dilations, pads, auto_pad)
    if ceil_mode:
        window.grow(x.shape[2:])
    fits = window.before == window.after and all(
        2 * pad <= size for pad, size in zip(window.before, window.kernel, strict=True)
    )
    lowest = -math.inf if x.is_floating_point() else torch.iinfo(x.dtype).min
    given, pads = (x, window.before) if fits else (window.padded(x, lowest), [0] * len(kernel_shape))
    pool = _max_pools[x.dim() - 3]
    y, places = pool(given, window.kernel, window.strides, pads, window.dilations, return_indices=True)
    return y, _in_whole(
        places, given.shape, x.shape, window.before if given is not x else None, storage_order
    )


def _in_whole(
    places: Tensor, padded: Sequence[int], shape: Sequence[int], before: Sequence[int] | None, by_columns: int
) -> Tensor:
    """Places in a padded channel as those in the whole tensor without."""
    coordinates = []
    for axis in reversed(range(2, len(shape))):
        coordinates.append(places % padded[axis] - (before[axis - 2] if before else 0))
        places = places // padded[axis]
    channels = torch.arange(shape[0] * shape[1], device=places.device)
    whole = channels.reshape([shape[0], shape[1], *[1] * (len(shape) - 2)]) * math.prod(shape[2:])
    step = 1
    order = list(zip(coordinates, reversed(shape[2:]), strict=True))
    for coordinate, size in order[::-1] if by_columns else order:
        whole = whole + coordinate * step
        step *= size
    return whole


def max_unpool(
    x: Tensor,
    places: Tensor,
    output_shape: Sequence[int] | None = None,
    *,
    kernel_shape: Sequence[int],
    pads: Sequence[int] | None = None,
    strides: Sequence[int] | None = None,
) -> Tensor:
    """Puts the largest values back where they were, among zeros."""
    rank = len(kernel_shape)
    strides, pads = strides or [1] * rank, pads or [0] * 2 * rank
    sizes = [
        (size - 1) * strides[axis] + kernel_shape[axis] - pads[axis] - pads[axis + rank]
        for axis, size in enumerate(x.shape[2:])
    ]
    whole = x.new_zeros([*x.shape[:2], *sizes])
    whole = whole.flatten().scatter(0, places.flatten(), x.flatten()).reshape(whole.shape)
    if output_shape is None:
        return whole
    return _padded(
        whole, [0] * rank, [want - size for want, size in zip(output_shape[2:], sizes, strict=True)]
    )


def from_columns(
    x: Tensor,
    image_shape: Sequence[int],
    block_shape: Sequence[int],
    *,
    dilations: Sequence[int] | None = None,
    pads: Sequence[int] | None = None,
    strides: Sequence[int] | None = None,
) -> Tensor:
    """Adds up blocks of a picture where they overlap: a convolution's way back, with a kernel of ones."""
    rank = len(block_shape)
    size = math.prod(block_shape)
    strides, dilations, pads = strides or [1] * rank, dilations or [1] * rank, pads or [0] * 2 * rank
    counts = [
        (image_shape[axis] + pads[axis] + pads[axis + rank] - dilations[axis] * (block_shape[axis] - 1) - 1)
        // strides[axis]
        + 1
        for axis in range(rank)
    ]
    blocks = x.reshape([x.shape[0] * (x.shape[1] // size), size, *counts])
    kernel = torch.eye(size, dtype=x.dtype, device=x.device).reshape([size, 1, *block_shape])
    whole = _transposed[rank - 1](blocks, kernel, None, strides, 0, 0, 1, dilations)
    ends = [image_shape[axis] + pads[axis] - whole.shape[axis + 2] for axis in range(rank)]
    cut = _padded(whole, [-pad for pad in pads[:rank]], ends)
    return cut.reshape([x.shape[0], -1, *image_shape])


def average_pool(
    x: Tensor,
    *,
    kernel_shape: Sequence[int],
    auto_pad: str = "NOTSET",
    ceil_mode: int = 0,
    count_include_pad: int = 0,
    dilations: Sequence[int] | None = None,
    pads: Sequence[int] | None = None,
    strides: Sequence[int] | None = None,
) -> Tensor:
    """The mean of each window, of its values inside or of all."""
    window = _Window(x, kernel_shape, strides, dilations, pads, auto_pad)
    own = list(window.after)
    if ceil_mode:
        window.grow(x.shape[2:])
    counted = torch.ones([1, 1, *x.shape[2:]], dtype=x.dtype, device=x.device)
    if count_include_pad:
        more = [after - first for after, first in zip(window.after, own, strict=True)]
        counted = _padded(_padded(counted, window.before, own, 1.0), [0] * len(own), more)
    else:
        counted = window.padded(counted)
    return _sum_of_windows(window.padded(x), window) / _sum_of_windows(counted, window)


def _sum_of_windows(x: Tensor, window: _Window) -> Tensor:
    if all(dilation == 1 for dilation in window.dilations):
        return _means[x.dim() - 3](x, window.kernel, window.strides) * math.prod(window.kernel)
    ones = torch.ones([x.shape[1], 1, *window.kernel], dtype=x.dtype, device=x.device)
    return _convolutions[x.dim() - 3](x, ones, None, window.strides, 0, window.dilations, x.shape[1])


def lp_pool(
    x: Tensor,
    *,
    kernel_shape: Sequence[int],
    auto_pad: str = "NOTSET",
    ceil_mode: int = 0,
    dilations: Sequence[int] | None = None,
    p: int = 2,
    pads: Sequence[int] | None = None,
    strides: Sequence[int] | None = None,
) -> Tensor:
    """The length of each window's values."""
    window = _Window(x, kernel_shape, strides, dilations, pads, auto_pad)
    if ceil_mode:
        window.grow(x.shape[2:])
    return _sum_of_windows(window.padded(x.abs().pow(p)), window).pow(1 / p)


def global_average_pool(x: Tensor) -> Tensor:
    """Each channel's mean."""
    return x.mean(list(range(2, x.dim())), keepdim=True)


def global_max_pool(x: Tensor) -> Tensor:
    """Each channel's largest value."""
    return x.amax(list(range(2, x.dim())), keepdim=True)


def global_lp_pool(x: Tensor, *, p: int = 2) -> Tensor:
    """Each channel's length."""
    length: Tensor = torch.linalg.vector_norm(x, p, list(range(2, x.dim())), keepdim=True)
    return length


windows: Operators = {
    "AveragePool": average_pool,
    "Conv": convolution,
    "ConvTranspose": transposed_convolution,
    "GlobalAveragePool": global_average_pool,
    "GlobalLpPool": global_lp_pool,
    "GlobalMaxPool": global_max_pool,
    "LpPool": lp_pool,
    "MaxPool": max_pool,
    "Col2Im": Operator(from_columns, numbers=(1, 2)),
    "MaxUnpool": Operator(max_unpool, numbers=(2,)),
}
