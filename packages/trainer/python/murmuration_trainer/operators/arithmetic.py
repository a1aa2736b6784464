"""Operators that compute element by element."""

from collections.abc import Callable

import torch
from torch import Tensor

from .element_types import element_types
from .operator import Operator, Operators


def _of_all(function: Callable[[Tensor, Tensor], Tensor]) -> Callable[..., Tensor]:
    def compute(first: Tensor, *others: Tensor) -> Tensor:
        for other in others:
            first = function(first, other)
        return first

    return compute


def mean(*values: Tensor) -> Tensor:
    """The mean of several tensors."""
    return _of_all(torch.add)(*values) / len(values)


def divide(x: Tensor, y: Tensor) -> Tensor:
    """Integers are rounded towards zero."""
    return x / y if x.is_floating_point() else torch.div(x, y, rounding_mode="trunc")


def modulo(x: Tensor, y: Tensor, *, fmod: int = 0) -> Tensor:
    """With the sign of the divisor, or of what is divided."""
    return torch.fmod(x, y) if fmod else torch.remainder(x, y)


def power(x: Tensor, y: Tensor) -> Tensor:
    """Of the base's type, whatever the exponent's."""
    return torch.pow(x, y).to(x.dtype)


def clip(x: Tensor, low: float | Tensor | None = None, high: float | Tensor | None = None) -> Tensor:
    """Values between two bounds; the upper one counts where they contradict."""
    if isinstance(low, Tensor) or isinstance(high, Tensor):
        x = x if low is None else torch.maximum(x, torch.as_tensor(low, dtype=x.dtype, device=x.device))
        return x if high is None else torch.minimum(x, torch.as_tensor(high, dtype=x.dtype, device=x.device))
    if low is None and high is None:
        return x
    if low is not None and high is not None and low > high:
        return torch.full_like(x, high)
    return x.clamp(low, high)


def cast(x: Tensor, *, to: int, saturate: int = 1, round_mode: str = "up") -> Tensor:
    """Another element type."""
    return x.to(element_types[to])


def cast_like(x: Tensor, other: Tensor, *, saturate: int = 1, round_mode: str = "up") -> Tensor:
    """The element type of another tensor."""
    return x.to(other.dtype)


def is_infinite(x: Tensor, *, detect_negative: int = 1, detect_positive: int = 1) -> Tensor:
    """Which values are infinite."""
    return (torch.isposinf(x) & bool(detect_positive)) | (torch.isneginf(x) & bool(detect_negative))


def bit_shift(x: Tensor, y: Tensor, *, direction: str) -> Tensor:
    """Bits moved to one side."""
    return torch.bitwise_left_shift(x, y) if direction == "LEFT" else torch.bitwise_right_shift(x, y)


def dropout(x: Tensor, ratio: float = 0.5, training: bool = False, *, seed: int = 0) -> tuple[Tensor, Tensor]:
    """Sets values to zero by chance, in training mode; gives what it kept, too."""
    if not training or ratio == 0:
        return x, torch.ones_like(x, dtype=torch.bool)
    kept = torch.rand_like(x, dtype=torch.float32) >= ratio
    return torch.where(kept, x / (1 - ratio), 0), kept


def bernoulli(x: Tensor, *, dtype: int | None = None, seed: float = 0) -> Tensor:
    """1 with the probabilities that are given."""
    return torch.bernoulli(x).to(x.dtype if dtype is None else element_types[dtype])


def normal_like(
    x: Tensor, *, dtype: int | None = None, mean: float = 0.0, scale: float = 1.0, seed: float = 0
) -> Tensor:
    """Numbers from a normal distribution."""
    return mean + scale * torch.randn_like(x, dtype=x.dtype if dtype is None else element_types[dtype])


def uniform_like(
    x: Tensor, *, dtype: int | None = None, high: float = 1.0, low: float = 0.0, seed: float = 0
) -> Tensor:
    """Numbers between two others."""
    return low + (high - low) * torch.rand_like(x, dtype=x.dtype if dtype is None else element_types[dtype])


def fourier(
    x: Tensor, length: int | None = None, axis: int = -2, *, inverse: int = 0, onesided: int = 0
) -> Tensor:
    """The discrete Fourier transform; the last axis holds real and imaginary parts."""
    whole = torch.view_as_complex(x.contiguous()) if x.shape[-1] == 2 else x.squeeze(-1).to(torch.complex64)
    axis = axis if axis >= 0 else axis + x.dim()
    if inverse and onesided:
        real: Tensor = torch.fft.irfft(whole, length, axis)
        return real.unsqueeze(-1)
    turned = (torch.fft.ifft if inverse else torch.fft.fft)(whole, length, axis)
    kept = turned.narrow(axis, 0, turned.shape[axis] // 2 + 1) if onesided else turned
    return torch.view_as_real(kept)


arithmetic: Operators = {
    "Abs": torch.abs,
    "Acos": torch.acos,
    "Acosh": torch.acosh,
    "Add": torch.add,
    "And": torch.logical_and,
    "Asin": torch.asin,
    "Asinh": torch.asinh,
    "Atan": torch.atan,
    "Atanh": torch.atanh,
    "BitShift": bit_shift,
    "BitwiseAnd": torch.bitwise_and,
    "BitwiseNot": torch.bitwise_not,
    "BitwiseOr": torch.bitwise_or,
    "BitwiseXor": torch.bitwise_xor,
    "Cast": cast,
    "CastLike": cast_like,
    "Ceil": torch.ceil,
    "Cos": torch.cos,
    "Cosh": torch.cosh,
    "Div": divide,
    "Equal": torch.eq,
    "Erf": torch.erf,
    "Exp": torch.exp,
    "Floor": torch.floor,
    "Greater": torch.gt,
    "GreaterOrEqual": torch.ge,
    "IsInf": is_infinite,
    "IsNaN": torch.isnan,
    "Less": torch.lt,
    "LessOrEqual": torch.le,
    "Log": torch.log,
    "Max": _of_all(torch.maximum),
    "Mean": mean,
    "Min": _of_all(torch.minimum),
    "Mod": modulo,
    "Mul": torch.mul,
    "Neg": torch.neg,
    "Not": torch.logical_not,
    "Or": torch.logical_or,
    "Pow": power,
    "Reciprocal": torch.reciprocal,
    "Round": torch.round,
    "Sign": torch.sign,
    "Sin": torch.sin,
    "Sinh": torch.sinh,
    "Sqrt": torch.sqrt,
    "Sub": torch.sub,
    "Sum": _of_all(torch.add),
    "Tan": torch.tan,
    "Tanh": torch.tanh,
    "Where": torch.where,
    "Xor": torch.logical_xor,
    "Bernoulli": Operator(bernoulli, draws=True),
    "Clip": Operator(clip, numbers=(1, 2)),
    "DFT": Operator(fourier, numbers=(1, 2)),
    "Dropout": Operator(dropout, numbers=(1, 2), draws=True),
    "RandomNormalLike": Operator(normal_like, draws=True),
    "RandomUniformLike": Operator(uniform_like, draws=True),
}
