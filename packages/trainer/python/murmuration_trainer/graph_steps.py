"""A traced graph in parts that run one after another.

A transformer's layers are parts of their own, found by what repeats. So their parameters can be shared out
over machines, and their activations computed again.
"""

from collections.abc import Sequence
from dataclasses import dataclass

import torch
from torch import fx

from .trace_graph import TracedGraph


@dataclass(frozen=True)
class Step:
    """A part of a graph. Inputs of the graph and values that it computes go by their names there."""

    program: fx.GraphModule
    reads: tuple[str, ...]
    parameters: tuple[str, ...]
    """What the program takes behind these: parameters that no other part reads. Only layers have them."""
    gives: tuple[str, ...]


def split_graph(traced: TracedGraph, parameters: set[str], device: torch.device) -> list[Step]:
    """The parts of a graph, given the names of the inputs that are parameters."""
    weights = {node for node in traced.graph.nodes if node.op == "placeholder" and node.name in parameters}
    read = {str(node.target) for node in traced.graph.nodes if node.op == "get_attr"}
    constants = {name: traced.constants[name].to(device) for name in read}
    return [
        _step(stretch, weights if is_layer else set(), constants)
        for stretch, is_layer in _layers(_stretches(traced.graph, weights), weights)
    ]


def _stretches(graph: fx.Graph, weights: set[fx.Node]) -> list[list[fx.Node]]:
    """The computing nodes, cut wherever one tensor goes on that depends on samples and parameters."""
    places = {node: place for place, node in enumerate(graph.nodes)}
    learned = set(weights)
    sampled = {node for node in places if node.op == "placeholder"} - weights
    alive: dict[fx.Node, int] = {}
    stretches: list[list[fx.Node]] = [[]]
    for node, place in places.items():
        if node.op != "call_function":
            continue
        stretches[-1].append(node)
        for kind in (learned, sampled):
            if any(each in kind for each in node.all_input_nodes):
                kind.add(node)
        if node in learned and node in sampled and _goes_on(node):
            alive[node] = max(places[user] for user in node.users)
        alive = {each: end for each, end in alive.items() if end > place}
        if len(alive) == 1 and "example" in next(iter(alive)).meta:
            stretches.append([])
    return [stretch for stretch in stretches if stretch]


def _goes_on(node: fx.Node) -> bool:
    """Whether it is more than a scalar, places or truth values; one of several outputs has no example."""
    example = node.meta.get("example")
    return example is None or (example.is_floating_point() and example.dim() > 0)


def _layers(stretches: Sequence[list[fx.Node]], weights: set[fx.Node]) -> list[tuple[list[fx.Node], bool]]:
    """Joins stretches to layers that repeat, and to what lies between these."""
    kinds = [_kind(stretch, weights) for stretch in stretches]
    parts: list[tuple[list[fx.Node], bool]] = []
    at = 0
    while at < len(stretches):
        has_weights = len(kinds[at][1]) > 0
        again = (later - at for later in range(at + 1, len(kinds)) if kinds[later] == kinds[at])
        size = next(again, 0) if has_weights else 0
        layer = kinds[at : at + size]
        if size and layer == kinds[at + size : at + 2 * size]:
            while kinds[at : at + size] == layer:
                parts.append(([node for stretch in stretches[at : at + size] for node in stretch], True))
                at += size
            continue
        if not parts or parts[-1][1]:
            parts.append(([], False))
        parts[-1][0].extend(stretches[at])
        at += 1
    return parts


def _own(stretch: Sequence[fx.Node], weights: set[fx.Node]) -> list[fx.Node]:
    """The parameters that no other stretch reads."""
    inside = set(stretch)
    read = dict.fromkeys(each for node in stretch for each in node.all_input_nodes if each in weights)
    return [each for each in read if all(user in inside for user in each.users)]


def _kind(stretch: Sequence[fx.Node], weights: set[fx.Node]) -> tuple[tuple[object, ...], tuple[object, ...]]:
    """What a stretch computes, and the shapes of its own parameters."""
    shapes = tuple(tuple(each.meta["example"].shape) for each in _own(stretch, weights))
    return tuple(node.target for node in stretch), shapes


def _step(stretch: Sequence[fx.Node], weights: set[fx.Node], constants: dict[str, torch.Tensor]) -> Step:
    inside = set(stretch)
    own = _own(stretch, weights)
    read = dict.fromkeys(each for node in stretch for each in node.all_input_nodes if each not in inside)
    reads = [node for node in read if node.op != "get_attr" and node not in own]
    graph = fx.Graph()
    copies = {node: graph.placeholder(f"value_{place}") for place, node in enumerate([*reads, *own])}
    copies.update({node: graph.get_attr(str(node.target)) for node in read if node.op == "get_attr"})
    for node in stretch:
        copies[node] = graph.node_copy(node, copies.__getitem__)
    gives = [node for node in stretch if any(user not in inside for user in node.users)]
    graph.output(tuple(copies[node] for node in gives))
    used = {str(node.target) for node in read if node.op == "get_attr"}
    return Step(
        program=fx.GraphModule({name: constants[name] for name in used}, graph),
        reads=tuple(node.name for node in reads),
        parameters=tuple(node.name for node in own),
        gives=tuple(node.name for node in gives),
    )
