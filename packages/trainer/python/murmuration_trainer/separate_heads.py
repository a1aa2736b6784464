"""Grouped-query attention in float32, within memory that is linear in the context."""

from collections.abc import Callable
from typing import Any

from torch.nn.functional import scaled_dot_product_attention
from torch.overrides import TorchFunctionMode


class SeparateHeads(TorchFunctionMode):
    """Within it, each head of queries gets its own copy of keys and values. For passes without gradients.

    In float32, CUDA takes grouped heads only in the math kernel, which holds all scores: 137 GB for 32 heads at a
    context of 32,768.
    """

    def __torch_function__(
        self, function: Callable[..., Any], types: object, given: Any = (), named: Any = None
    ) -> Any:
        named = named or {}
        if function is scaled_dot_product_attention and named.get("enable_gqa") and len(given) >= 3:
            query, *shared = given[:3]
            copies = (each.repeat_interleave(query.shape[-3] // each.shape[-3], -3) for each in shared)
            given, named = (query, *copies, *given[3:]), {**named, "enable_gqa": False}
        return function(*given, **named)
