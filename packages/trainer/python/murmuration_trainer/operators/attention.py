"""Attention and rotary embeddings that are single operators."""

import math

import torch
import torch.nn.functional as F  # noqa: N812
from torch import Tensor

from .operator import Operators


def attend(
    query: Tensor,
    key: Tensor,
    value: Tensor,
    *,
    mask: Tensor | None = None,
    causal: bool = False,
    scale: float | None = None,
) -> Tensor:
    """Attention of heads [batch, heads, context, width]; several heads of queries may share one of keys.

    A mask is added to scores, or says which keys are seen.
    """
    groups = query.shape[1] // key.shape[1]
    if groups > 1 and mask is not None:
        # No fast CUDA kernel takes both a mask and grouped heads.
        key, value = key.repeat_interleave(groups, 1), value.repeat_interleave(groups, 1)
    shares = query.shape[1] != key.shape[1]
    return F.scaled_dot_product_attention(
        query, key, value, mask, is_causal=causal, scale=scale, enable_gqa=shares
    )


def split_heads(x: Tensor, heads: int) -> Tensor:
    """[batch, context, heads·width] → [batch, heads, context, width]."""
    return x.reshape([*x.shape[:-1], heads, -1]).transpose(1, 2)


def join_heads(x: Tensor) -> Tensor:
    """The way back."""
    return x.transpose(1, 2).flatten(2)


def hides(hidden: Tensor) -> Tensor:
    """What is added to scores, so that some keys are not seen."""
    return torch.zeros(hidden.shape, device=hidden.device).masked_fill(hidden, -math.inf)


def hides_later(query: Tensor, key: Tensor, earlier: int = 0) -> Tensor:
    """The same for keys behind each query."""
    shape = (query.shape[-2], key.shape[-2])
    return hides(torch.ones(shape, dtype=torch.bool, device=query.device).triu(1 + earlier))


def attention(
    query: Tensor,
    key: Tensor,
    value: Tensor,
    mask: Tensor | None = None,
    past_key: Tensor | None = None,
    past_value: Tensor | None = None,
    *,
    is_causal: int = 0,
    kv_num_heads: int = 0,
    q_num_heads: int = 0,
    qk_matmul_output_mode: int = 0,
    scale: float | None = None,
    softcap: float = 0.0,
    softmax_precision: int = 1,
) -> tuple[Tensor, ...]:
    """ONNX's own operator."""
    joined = query.dim() == 3
    if joined:
        query = split_heads(query, q_num_heads)
        key, value = split_heads(key, kv_num_heads), split_heads(value, kv_num_heads)
    earlier = 0
    if past_key is not None and past_value is not None:
        earlier = past_key.shape[2]
        key, value = torch.cat([past_key, key], 2), torch.cat([past_value, value], 2)
    if mask is not None and mask.shape[-1] < key.shape[-2]:
        missing = key.shape[-2] - mask.shape[-1]
        mask = F.pad(mask, [0, missing], value=False if mask.dtype == torch.bool else -math.inf)
    if is_causal and (mask is not None or softcap or earlier):
        later = hides_later(query, key, earlier)
        mask = (
            later
            if mask is None
            else torch.where(mask, later, -math.inf)
            if mask.dtype == torch.bool
            else mask + later
        )
        is_causal = 0
    if softcap:
        y = attend_capped(query, key, value, mask, scale, softcap)
    else:
        y = attend(query, key, value, mask=mask, causal=bool(is_causal), scale=scale)
    return (join_heads(y) if joined else y), key, value


def attend_capped(
    query: Tensor, key: Tensor, value: Tensor, mask: Tensor | None, scale: float | None, cap: float
) -> Tensor:
    """Attention whose scores go to ±`cap` smoothly and never beyond."""
    groups = query.shape[1] // key.shape[1]
    key, value = key.repeat_interleave(groups, 1), value.repeat_interleave(groups, 1)
    scores = query @ key.mT * (query.shape[-1] ** -0.5 if scale is None else scale)
    scores = cap * torch.tanh(scores / cap)
    if mask is not None:
        scores = torch.where(mask, scores, -math.inf) if mask.dtype == torch.bool else scores + mask
    return scores.softmax(-1) @ value


def turned(x: Tensor, cosines: Tensor, sines: Tensor, interleaved: int) -> Tensor:
    """`x` [batch, heads, context, width] by angles [batch, 1, context, pairs]; further channels stay."""
    pairs = cosines.shape[-1]
    turning, fixed = x[..., : 2 * pairs], x[..., 2 * pairs :]
    if interleaved:
        a, b = turning[..., ::2], turning[..., 1::2]
        both = torch.stack([a * cosines - b * sines, a * sines + b * cosines], -1).flatten(-2)
    else:
        a, b = turning[..., :pairs], turning[..., pairs:]
        both = torch.cat([a * cosines - b * sines, a * sines + b * cosines], -1)
    both = both.to(x.dtype)
    return torch.cat([both, fixed], -1) if fixed.shape[-1] else both


def rotate(
    x: Tensor,
    cosines: Tensor,
    sines: Tensor,
    positions: Tensor | None = None,
    *,
    interleaved: int = 0,
    num_heads: int = 0,
    rotary_embedding_dim: int = 0,
) -> Tensor:
    """Turns queries or keys by their positions."""
    if positions is not None:
        cosines, sines = cosines[positions], sines[positions]
    heads = split_heads(x, num_heads) if x.dim() == 3 else x
    y = turned(heads, cosines.unsqueeze(1), sines.unsqueeze(1), interleaved)
    return join_heads(y) if x.dim() == 3 else y


attentions: Operators = {
    "Attention": attention,
    "RotaryEmbedding": rotate,
}
