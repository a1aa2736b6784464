"""What onnxruntime's optimizer makes of several operators."""

from collections.abc import Sequence
from typing import Any

import torch
from torch import Tensor

from .indexing import gather
from .inner_activations import inner_activations
from .normalizations import layer_normalization
from .operator import Operators
from .products import gemm
from .windows import convolution


def _activated(x: Tensor, name: str, settings: Sequence[float]) -> Tensor:
    return inner_activations([name.lower()], settings[:1], settings[1:2])[0](x) if name else x


def fused_convolution(
    x: Tensor,
    kernel: Tensor,
    bias: Tensor | None = None,
    added: Tensor | None = None,
    *,
    activation: str = "",
    activation_params: Sequence[float] = (),
    **window: Any,
) -> Tensor:
    """A convolution, a sum and an activation."""
    product = convolution(x, kernel, bias, **window)
    return _activated(product if added is None else product + added, activation, activation_params)


def fused_gemm(
    a: Tensor,
    b: Tensor,
    c: Tensor | None = None,
    *,
    activation: str = "",
    activation_alpha: float | None = None,
    activation_beta: float | None = None,
    activation_gamma: float | None = None,
    **settings: Any,
) -> Tensor:
    """A product and an activation."""
    given = [each for each in (activation_alpha, activation_beta) if each is not None]
    return _activated(gemm(a, b, c, **settings), activation, given)


def embed_layer_normalization(
    words: Tensor,
    segments: Tensor | None,
    word_table: Tensor,
    position_table: Tensor,
    segment_table: Tensor | None,
    scale: Tensor,
    shift: Tensor,
    mask: Tensor | None = None,
    positions: Tensor | None = None,
    *,
    epsilon: float = 1e-12,
    mask_index_type: int = 0,
) -> tuple[Tensor, ...]:
    """Embeddings of words, positions and segments, added and normalized; also each sequence's length."""
    places = torch.arange(words.shape[1], device=words.device) if positions is None else positions
    total = gather(word_table, words) + gather(position_table, places)
    if segments is not None and segment_table is not None:
        total = total + gather(segment_table, segments)
    lengths = words.new_zeros([words.shape[0]]) if mask is None else mask.sum(1, dtype=mask.dtype)
    return layer_normalization(total, scale, shift, epsilon=epsilon), lengths, total


fused: Operators = {
    "com.microsoft:EmbedLayerNormalization": embed_layer_normalization,
    "com.microsoft:FusedConv": fused_convolution,
    "com.microsoft:FusedGemm": fused_gemm,
}
