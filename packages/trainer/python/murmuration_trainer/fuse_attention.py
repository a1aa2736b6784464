"""Finds attention that a graph writes as two products, a mask and a softmax.

PyTorch's own function computes the same, keeps no scores in memory and skips what a causal mask hides.
"""

from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

import torch
from torch import Tensor, fx

from .operators.activations import softmax
from .operators.arithmetic import divide
from .operators.attention import attend
from .trace_graph import TracedGraph

HIDDEN = -1e4
"""A mask's number from which on softmax leaves nothing of a score."""


def attend_transposed(query: Tensor, keys: Tensor, value: Tensor, **settings: Any) -> Tensor:
    """Attention with keys [batch, heads, width, context].

    Heads of queries that share one of keys may have an axis of their own: [batch, heads of keys, heads of
    each, context, width].
    """
    if query.dim() == 4:
        return attend(query, keys.mT, value, **settings)
    mixed = attend(query.flatten(1, 2), keys.squeeze(2).mT, value.squeeze(2), **settings)
    return mixed.reshape([*query.shape[:-1], value.shape[-1]])


@dataclass
class _Found:
    query: fx.Node
    keys: fx.Node
    value: fx.Node
    scale: float
    mask: fx.Node | None


def fuse_attention(traced: TracedGraph) -> int:
    """Replaces attention wherever that changes nothing but rounding; gives how often."""
    known: dict[str, dict[str, Any]] = {}
    count = 0
    for node in list(traced.graph.nodes):
        found = _match(node, traced)
        if found is None:
            continue
        settings: dict[str, Any] = {"scale": found.scale}
        mask = _constant(found.mask, traced)
        if mask is None:
            settings["mask"] = found.mask
        else:
            name = str(found.mask.target) if found.mask else ""
            known[name] = known.get(name) or _settings_of(mask)
            settings.update(known[name])
        with traced.graph.inserting_before(node):
            (mixed,) = traced.call(attend_transposed, (found.query, found.keys, found.value), settings)
        assert mixed is not None
        node.replace_all_uses_with(mixed)
        count += 1
    traced.graph.eliminate_dead_code()
    return count


def _settings_of(mask: Tensor) -> dict[str, Any]:
    """A mask of zeros and hiding numbers is one of truth values, or none where it is causal.

    A query that sees nothing has the mean of all values, which only numbers say.
    """
    seen = mask == 0
    if not bool((seen | (mask <= HIDDEN)).all() and seen.any(-1).all()):
        return {"mask": mask}
    square = seen.reshape(seen.shape[-2:]) if seen.numel() == seen.shape[-2:].numel() else None
    if (
        square is not None
        and square.shape[0] == square.shape[1]
        and bool((square == square.new_ones(square.shape).tril()).all())
    ):
        return {"causal": True}
    return {"mask": seen}


def _calls(node: Any, *functions: Callable[..., Any]) -> bool:
    return isinstance(node, fx.Node) and node.op == "call_function" and node.target in functions


def _constant(node: Any, traced: TracedGraph) -> Tensor | None:
    return traced.constants[str(node.target)] if isinstance(node, fx.Node) and node.op == "get_attr" else None


def _match(node: fx.Node, traced: TracedGraph) -> _Found | None:
    """What the second product of attention reads."""
    if not _calls(node, torch.matmul) or not _calls(node.args[0], softmax):
        return None
    weights: Any = node.args[0]
    value: Any = node.args[1]
    rank = weights.meta["example"].dim()
    if len(weights.users) > 1 or weights.kwargs.get("axis", -1) not in (-1, rank - 1):
        return None
    sides = [(weights.args[0], None)]
    if _calls(weights.args[0], torch.add):
        first, second = weights.args[0].args
        sides += [(first, second), (second, first)]
    for scores, mask in sides:
        product, scale = _without_scale(scores, traced)
        if _calls(product, torch.matmul) and len(product.users) == 1:
            found = _Found(product.args[0], product.args[1], value, scale, mask)
            return found if _fits(found) else None
    return None


def _without_scale(scores: Any, traced: TracedGraph) -> tuple[Any, float]:
    """What was multiplied by constants, and their product."""
    scale = 1.0
    while _calls(scores, torch.mul, divide) and len(scores.users) == 1:
        factor = _constant(scores.args[1], traced)
        if factor is None or factor.numel() != 1:
            break
        scale = scale * factor.item() if scores.target is torch.mul else scale / factor.item()
        scores = scores.args[0]
    return scores, scale


def _fits(found: _Found) -> bool:
    query, keys, value = (
        tuple(each.meta["example"].shape) for each in (found.query, found.keys, found.value)
    )
    if not len(query) == len(keys) == len(value) or query[:2] != keys[:2] or query[:2] != value[:2]:
        return False
    if found.mask is not None and found.mask.meta["example"].dim() not in (2, 4 if len(query) == 4 else 2):
        return False
    return len(query) == 4 or (len(query) == 5 and keys[2] == value[2] == 1)
