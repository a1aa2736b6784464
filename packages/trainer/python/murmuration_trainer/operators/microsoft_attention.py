"""Attention as onnxruntime has it, in single operators of its own. None of them takes keys of earlier runs."""

from collections.abc import Sequence

import torch
from torch import Tensor

from .attention import attend, attend_capped, hides, hides_later, join_heads, split_heads, turned
from .operator import Operators


def rotate_from(
    x: Tensor,
    positions: Tensor,
    cosines: Tensor,
    sines: Tensor,
    *,
    interleaved: int = 0,
    is_packed_batching: int = 0,
    num_heads: int = 0,
    rotary_embedding_dim: int = 0,
    scale: float = 1.0,
) -> Tensor:
    """The same as onnxruntime has it: one position says where all sequences begin."""
    width = 2 * cosines.shape[-1]
    heads = split_heads(x, num_heads or x.shape[-1] // width) if x.dim() == 3 else x
    if positions.dim() == 1:
        positions = (positions + torch.arange(heads.shape[2], device=x.device)).unsqueeze(0)
    y = turned(heads, cosines[positions].unsqueeze(1), sines[positions].unsqueeze(1), interleaved)
    return join_heads(y) if x.dim() == 3 else y


def _refuse_past(*values: Tensor | None) -> None:
    if any(value is not None for value in values):
        raise ValueError("past keys or values (a KV cache)")


def group_query_attention(
    query: Tensor,
    key: Tensor | None = None,
    value: Tensor | None = None,
    past_key: Tensor | None = None,
    past_value: Tensor | None = None,
    last: Tensor | None = None,
    total: Tensor | None = None,
    cosines: Tensor | None = None,
    sines: Tensor | None = None,
    positions: Tensor | None = None,
    bias: Tensor | None = None,
    *,
    num_heads: int,
    kv_num_heads: int,
    do_rotary: int = 0,
    local_window_size: int = -1,
    rotary_interleaved: int = 0,
    scale: float = 0.0,
    softcap: float = 0.0,
) -> tuple[Tensor, ...]:
    """Causal attention of decoders; what pads a sequence stands behind it, where no earlier query sees it."""
    _refuse_past(past_key, past_value)
    if key is None or value is None:
        width = query.shape[-1] // (num_heads + 2 * kv_num_heads)
        sizes = [num_heads * width, kv_num_heads * width, kv_num_heads * width]
        query, key, value = torch.split_with_sizes(query, sizes, -1)
    query, key, value = (
        split_heads(query, num_heads),
        split_heads(key, kv_num_heads),
        split_heads(value, kv_num_heads),
    )
    if do_rotary and cosines is not None and sines is not None:
        places = torch.zeros(1, dtype=torch.int64, device=query.device) if positions is None else positions
        query, key = (
            rotate_from(each, places, cosines, sines, interleaved=rotary_interleaved) for each in (query, key)
        )
    mask = bias
    if local_window_size >= 0 or softcap or bias is not None:
        mask = hides_later(query, key) if mask is None else mask + hides_later(query, key)
    if local_window_size >= 0 and mask is not None:
        seen = torch.ones([query.shape[2], key.shape[2]], dtype=torch.bool, device=query.device)
        mask = mask + hides(~seen.triu(1 - local_window_size))
    if softcap:
        y = attend_capped(query, key, value, mask, scale or None, softcap)
    else:
        y = attend(query, key, value, mask=mask, causal=mask is None, scale=scale or None)
    return join_heads(y), key, value


def _padding(mask: Tensor, keys: int, score: float) -> Tensor:
    """What is added to scores.

    Keys that are present have a 1 at [batch, keys] or [batch, queries, keys], or lie before a length at [batch].
    """
    if mask.dim() == 1:
        mask = torch.arange(keys, device=mask.device) < mask.unsqueeze(1)
    shaped = mask.unsqueeze(1) if mask.dim() == 3 else mask.unsqueeze(1).unsqueeze(1)
    return torch.where(shaped.bool(), 0.0, score)


def multi_head_attention(
    query: Tensor,
    key: Tensor | None = None,
    value: Tensor | None = None,
    bias: Tensor | None = None,
    mask: Tensor | None = None,
    added: Tensor | None = None,
    past_key: Tensor | None = None,
    past_value: Tensor | None = None,
    *,
    num_heads: int,
    mask_filter_value: float = -10_000.0,
    scale: float = 0.0,
    unidirectional: int = 0,
) -> tuple[Tensor, ...]:
    """Attention with separate queries, keys and values; keys and values may have split heads."""
    _refuse_past(past_key, past_value)
    if key is None or value is None:
        raise ValueError("packed queries, keys and values")
    parts = [query, key, value]
    if bias is not None:
        widths = [part.shape[-1] * (num_heads if part.dim() == 4 else 1) for part in parts]
        biases = torch.split_with_sizes(bias, widths)
        parts = [part + own if part.dim() == 3 else part for part, own in zip(parts, biases, strict=True)]
    query, key, value = (split_heads(part, num_heads) if part.dim() == 3 else part for part in parts)
    terms = [] if added is None else [added]
    if mask is not None:
        terms.append(_padding(mask, key.shape[2], mask_filter_value))
    if unidirectional:
        terms.append(hides_later(query, key))
    whole = sum(terms[1:], terms[0]) if terms else None
    return join_heads(attend(query, key, value, mask=whole, scale=scale or None)), key, value


def packed_attention(
    x: Tensor,
    weights: Tensor,
    bias: Tensor | None = None,
    mask: Tensor | None = None,
    past: Tensor | None = None,
    added: Tensor | None = None,
    *,
    num_heads: int,
    mask_filter_value: float = -10_000.0,
    qkv_hidden_sizes: Sequence[int] | None = None,
    scale: float = 0.0,
    unidirectional: int = 0,
) -> tuple[Tensor, ...]:
    """The same behind the product that makes queries, keys and values."""
    _refuse_past(past)
    product = x @ weights if bias is None else x @ weights + bias
    third = weights.shape[1] // 3
    query, key, value = torch.split_with_sizes(product, list(qkv_hidden_sizes or [third, third, third]), -1)
    return multi_head_attention(
        query,
        key,
        value,
        mask=mask,
        added=added,
        num_heads=num_heads,
        mask_filter_value=mask_filter_value,
        scale=scale,
        unidirectional=unidirectional,
    )[:1]


microsoft_attentions: Operators = {
    "com.microsoft:Attention": packed_attention,
    "com.microsoft:GroupQueryAttention": group_query_attention,
    "com.microsoft:MultiHeadAttention": multi_head_attention,
    "com.microsoft:RotaryEmbedding": rotate_from,
}
