"""Rows arrive padded to the run's context. The padding is neither computed nor counted."""

from collections.abc import Mapping
from math import ceil

import torch
from torch import Tensor

WIDTH_MULTIPLE = 32
"""A model is traced or compiled for each width, so there are few: 32, 64, 96, 128, 192, 256, 384 and so on."""


def lengths_of(rows: Tensor, padding: int) -> Tensor:
    """Of each row, up to its last value that is not padding."""
    return ((rows != padding) * torch.arange(1, rows.shape[1] + 1)).amax(1)


def narrowed(inputs: Mapping[str, Tensor], length: int) -> Mapping[str, Tensor]:
    """Cuts rows to the least width that holds so many tokens."""
    multiple = max(WIDTH_MULTIPLE, 2 ** (length - 1).bit_length() // 4)
    width = multiple * max(1, ceil(length / multiple))
    return {name: rows[:, :width].contiguous() if rows.dim() > 1 else rows for name, rows in inputs.items()}
