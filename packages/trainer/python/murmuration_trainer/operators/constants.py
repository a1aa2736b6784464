"""Operators that make values of nothing, or of shapes."""

import math
from collections.abc import Sequence

import torch
from torch import Tensor

from .element_types import element_types
from .operator import Operator, Operators


def constant(
    *,
    value: Tensor | None = None,
    value_float: float | None = None,
    value_floats: Sequence[float] | None = None,
    value_int: int | None = None,
    value_ints: Sequence[int] | None = None,
) -> Tensor:
    """What the graph says."""
    if value is not None:
        return value
    if value_float is not None or value_floats is not None:
        return torch.tensor(value_floats if value_float is None else value_float, dtype=torch.float32)
    return torch.tensor(value_ints if value_int is None else value_int, dtype=torch.int64)


def constant_of_shape(shape: Sequence[int], *, value: Tensor | None = None) -> Tensor:
    """One number everywhere."""
    number = torch.zeros(1) if value is None else value
    return number.reshape([]).expand(list(shape)).clone()


def identity_matrix(x: Tensor, *, dtype: int | None = None, k: int = 0) -> Tensor:
    """Ones on a diagonal."""
    kind = x.dtype if dtype is None else element_types[dtype]
    rows, columns = (torch.arange(size, device=x.device) for size in x.shape)
    return (rows.unsqueeze(1) + k == columns).to(kind)


def progression(start: Tensor, limit: Tensor, step: Tensor) -> Tensor:
    """Numbers one after another."""
    count = max(math.ceil((limit.item() - start.item()) / step.item()), 0)
    return start + torch.arange(count, dtype=start.dtype) * step


def _cosines(*terms: float) -> Operator:
    def compute(size: int, *, output_datatype: int = 1, periodic: int = 1) -> Tensor:
        angles = 2 * math.pi * torch.arange(size, dtype=torch.float64) / (size if periodic else size - 1)
        waves = (term * torch.cos(multiple * angles) for multiple, term in enumerate(terms))
        return torch.stack(list(waves)).sum(0).to(element_types[output_datatype])

    return Operator(compute, numbers=(0,))


constants: Operators = {
    "Constant": constant,
    "EyeLike": identity_matrix,
    "Range": progression,
    "BlackmanWindow": _cosines(0.42, -0.5, 0.08),
    "ConstantOfShape": Operator(constant_of_shape, numbers=(0,)),
    "HammingWindow": _cosines(25 / 46, -21 / 46),
    "HannWindow": _cosines(0.5, -0.5),
}
