"""Operators that bring values to a common mean and size."""

from collections.abc import Sequence

import torch
import torch.nn.functional as F  # noqa: N812
from torch import Tensor

from .operator import Operators


def _of_shape(factors: Tensor | None, shape: Sequence[int]) -> Tensor | None:
    """Factors may be fewer than what they belong to."""
    return factors if factors is None or factors.shape == shape else factors.expand(shape)


def layer_normalization(
    x: Tensor,
    scale: Tensor,
    bias: Tensor | None = None,
    *,
    axis: int = -1,
    epsilon: float = 1e-5,
    stash_type: int = 1,
) -> Tensor:
    """Over the last axes, by mean and deviation."""
    shape = x.shape[axis % x.dim() :]
    return F.layer_norm(x, shape, _of_shape(scale, shape), _of_shape(bias, shape), epsilon)


def rms_normalization(
    x: Tensor, scale: Tensor, *, axis: int = -1, epsilon: float = 1e-5, stash_type: int = 1
) -> Tensor:
    """Over the last axes, by the root of the mean square."""
    shape = x.shape[axis % x.dim() :]
    return F.rms_norm(x, shape, _of_shape(scale, shape), epsilon)


def _skipped(x: Tensor, skip: Tensor, bias: Tensor | None) -> Tensor:
    return x + skip if bias is None else x + skip + bias


def skip_layer_normalization(
    x: Tensor,
    skip: Tensor,
    scale: Tensor,
    shift: Tensor | None = None,
    bias: Tensor | None = None,
    *,
    epsilon: float = 1e-12,
) -> tuple[Tensor | None, ...]:
    """Of a sum, which is the fourth output."""
    total = _skipped(x, skip, bias)
    return layer_normalization(total, scale, shift, epsilon=epsilon), None, None, total


def skip_rms_normalization(
    x: Tensor, skip: Tensor, scale: Tensor, bias: Tensor | None = None, *, epsilon: float = 1e-12
) -> tuple[Tensor | None, ...]:
    """Of a sum, which is the fourth output."""
    total = _skipped(x, skip, bias)
    return rms_normalization(total, scale, epsilon=epsilon), None, None, total


def batch_normalization(
    x: Tensor,
    scale: Tensor,
    bias: Tensor,
    mean: Tensor,
    variance: Tensor,
    *,
    epsilon: float = 1e-5,
    momentum: float = 0.9,
    training_mode: int = 0,
) -> tuple[Tensor, ...]:
    """By each channel's statistics: running ones, or in training mode those of the batch.

    Then the next running ones follow, and a zero that hands them their gradient (`drawn_to`).
    """
    if not training_mode:
        factor = scale * (variance + epsilon).rsqrt()
        shape = [-1, *[1] * (x.dim() - 2)]
        return (x * factor.reshape(shape) + (bias - mean * factor).reshape(shape),)
    own_mean, own_variance = torch.zeros_like(mean), torch.ones_like(variance)
    y = F.batch_norm(x, own_mean, own_variance, scale, bias, True, 1.0, epsilon)
    count = x.numel() // x.shape[1]
    own_variance = own_variance * ((count - 1) / count)
    return (
        y,
        momentum * mean + (1 - momentum) * own_mean,
        momentum * variance + (1 - momentum) * own_variance,
        drawn_to(mean, own_mean) + drawn_to(variance, own_variance),
    )


def drawn_to(running: Tensor, batch: Tensor) -> Tensor:
    """Zero; its gradient is `running - batch`, so that a step of 1 - momentum is the operator's own."""
    distance = (running - batch.detach()).square().sum() / 2
    return distance - distance.detach()


def instance_normalization(x: Tensor, scale: Tensor, bias: Tensor, *, epsilon: float = 1e-5) -> Tensor:
    """Each channel of each sample by itself."""
    return F.group_norm(x, x.shape[1], scale, bias, epsilon)


def group_normalization(
    x: Tensor, scale: Tensor, bias: Tensor, *, num_groups: int, epsilon: float = 1e-5, stash_type: int = 1
) -> Tensor:
    """Groups of channels of each sample."""
    if scale.shape[0] != x.shape[1]:
        scale, bias = (each.repeat_interleave(x.shape[1] // num_groups) for each in (scale, bias))
    return F.group_norm(x, num_groups, scale, bias, epsilon)


def mean_variance_normalization(x: Tensor, *, axes: tuple[int, ...] = (0, 2, 3)) -> Tensor:
    """By mean and deviation, without factors."""
    centred = x - x.mean(axes, keepdim=True)
    return centred / (centred.square().mean(axes, keepdim=True).sqrt() + 1e-9)


def local_response_normalization(
    x: Tensor, *, size: int, alpha: float = 1e-4, beta: float = 0.75, bias: float = 1.0
) -> Tensor:
    """By the squares of channels beside."""
    rank = x.dim() - 2
    before = (size - 1) // 2
    squares = F.pad(x.square(), [*[0, 0] * rank, before, size - 1 - before]).unfold(1, size, 1).sum(-1)
    return x / (bias + alpha / size * squares).pow(beta)


def lp_normalization(x: Tensor, *, axis: int = -1, p: int = 2) -> Tensor:
    """By the length along an axis; a zero stays."""
    length = torch.linalg.vector_norm(x, p, axis, keepdim=True)
    return x / torch.where(length == 0, 1, length)


normalizations: Operators = {
    "BatchNormalization": batch_normalization,
    "GroupNormalization": group_normalization,
    "InstanceNormalization": instance_normalization,
    "LRN": local_response_normalization,
    "LayerNormalization": layer_normalization,
    "LpNormalization": lp_normalization,
    "MeanVarianceNormalization": mean_variance_normalization,
    "RMSNormalization": rms_normalization,
    "SimplifiedLayerNormalization": rms_normalization,
    "com.microsoft:SkipLayerNormalization": skip_layer_normalization,
    "com.microsoft:SkipSimplifiedLayerNormalization": skip_rms_normalization,
}
