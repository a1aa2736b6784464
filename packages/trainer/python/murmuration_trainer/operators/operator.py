"""What an entry of the operators' table is."""

from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

import torch
from torch import Tensor


@dataclass(frozen=True)
class Operator:
    """How PyTorch computes an operator of ONNX.

    `compute` is a function of its inputs, with its attributes as keywords of the same names (`transB` is
    `trans_b`).
    """

    compute: Callable[..., Any]
    numbers: tuple[int, ...] = ()
    """Which inputs it takes as numbers or lists of numbers, since they say how to compute: shapes, axes."""
    draws: bool = False
    """Whether it draws by chance, so that constant inputs do not make it a constant."""


type Operators = dict[str, Operator | Callable[..., Any]]
"""By their names in ONNX, those of onnxruntime as `com.microsoft:NAME`. A function alone takes only tensors."""


def in_full(x: Tensor) -> Tensor:
    """As float32 at least: for what loses too much in half precision."""
    return x.float() if x.dtype in (torch.bfloat16, torch.float16) else x
