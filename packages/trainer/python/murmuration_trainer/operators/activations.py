"""Activation functions, and softmax."""

import torch
import torch.nn.functional as F  # noqa: N812
from torch import Tensor

from .operator import Operators, in_full


def gelu(x: Tensor, *, approximate: str = "none") -> Tensor:
    """Gaussian error linear units."""
    return F.gelu(x, approximate=approximate)


def bias_gelu(x: Tensor, bias: Tensor | None = None) -> Tensor:
    """The same behind a sum."""
    return F.gelu(x if bias is None else x + bias)


def fast_gelu(x: Tensor, bias: Tensor | None = None) -> Tensor:
    """The same by its approximation."""
    return F.gelu(x if bias is None else x + bias, approximate="tanh")


def quick_gelu(x: Tensor, *, alpha: float = 1.702) -> Tensor:
    """Sigmoid linear units, with a factor inside."""
    return x * torch.sigmoid(alpha * x)


def elu(x: Tensor, *, alpha: float = 1.0) -> Tensor:
    """Exponential linear units."""
    return F.elu(x, alpha)


def celu(x: Tensor, *, alpha: float = 1.0) -> Tensor:
    """The same with a smooth derivative."""
    return F.celu(x, alpha)


def selu(x: Tensor, *, alpha: float = 1.6732632423543772, gamma: float = 1.0507009873554805) -> Tensor:
    """The same, scaled."""
    return gamma * F.elu(x, alpha)


def leaky_relu(x: Tensor, *, alpha: float = 0.01) -> Tensor:
    """Negative values get smaller."""
    return F.leaky_relu(x, alpha)


def prelu(x: Tensor, slope: Tensor) -> Tensor:
    """The same by factors that are learned."""
    return torch.where(x >= 0, x, x * slope)


def thresholded_relu(x: Tensor, *, alpha: float = 1.0) -> Tensor:
    """Values up to a bound become zero."""
    return torch.where(x > alpha, x, 0)


def hard_sigmoid(x: Tensor, *, alpha: float = 0.2, beta: float = 0.5) -> Tensor:
    """A line between 0 and 1."""
    return (alpha * x + beta).clamp(0, 1)


def shrink(x: Tensor, *, lambd: float = 0.5, bias: float = 0.0) -> Tensor:
    """Small values become zero, others smaller."""
    return torch.where(x > lambd, x - bias, torch.where(x < -lambd, x + bias, 0))


def softmax(x: Tensor, *, axis: int = -1) -> Tensor:
    """Numbers as probabilities."""
    return torch.softmax(in_full(x), axis)


def log_softmax(x: Tensor, *, axis: int = -1) -> Tensor:
    """The logarithms of these."""
    return torch.log_softmax(in_full(x), axis)


def hardmax(x: Tensor, *, axis: int = -1) -> Tensor:
    """1 for the largest value."""
    return torch.zeros_like(x).scatter(axis, x.argmax(axis, keepdim=True), 1.0)


activations: Operators = {
    "Celu": celu,
    "Elu": elu,
    "Gelu": gelu,
    "HardSigmoid": hard_sigmoid,
    "HardSwish": F.hardswish,
    "Hardmax": hardmax,
    "LeakyRelu": leaky_relu,
    "LogSoftmax": log_softmax,
    "Mish": F.mish,
    "PRelu": prelu,
    "Relu": torch.relu,
    "Selu": selu,
    "Shrink": shrink,
    "Sigmoid": torch.sigmoid,
    "Softmax": softmax,
    "Softplus": F.softplus,
    "Softsign": F.softsign,
    "ThresholdedRelu": thresholded_relu,
    "com.microsoft:BiasGelu": bias_gelu,
    "com.microsoft:FastGelu": fast_gelu,
    "com.microsoft:Gelu": gelu,
    "com.microsoft:QuickGelu": quick_gelu,
}
