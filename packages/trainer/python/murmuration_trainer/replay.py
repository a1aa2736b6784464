"""Replay against catastrophic forgetting: the gradient of KL(base model ‖ model) on general samples.

The base model is the same module with its first parameters swapped in, so frozen weights are held once.
"""

import torch

from .exchange import read_tensors
from .learner import Learner
from .ranks import Ranks
from .run import ReplaySettings, Vector
from .samples import Batch


class Replay:
    """All ranks call it in the same order."""

    def __init__(self, settings: ReplaySettings, layout: Vector, learner: Learner, ranks: Ranks) -> None:
        self._weight = settings.weight
        self._learner = learner
        self._ranks = ranks
        self._spare = {slot: torch.empty_like(each) for slot, each in learner.placed}
        read_tensors(settings.base, layout.length, ranks, self._spare.items())

    def add_gradient(self, batch: Batch | None, weight: float | None = None) -> None:
        """Of the samples that rank 0 has. A rank without a row computes one that does not count."""
        weight = self._weight if weight is None else weight
        if weight == 0:
            return
        ranks = self._ranks
        inputs = ranks.share(batch).inputs
        tokens, counts = torch.from_numpy(inputs["tokens"]), torch.from_numpy(inputs["targets"]) >= 0
        weight = weight / max(1, int(counts.sum())) if ranks.rank < len(tokens) else 0
        own = slice(ranks.rank % len(tokens), None, ranks.count)
        self._swap()
        teacher = self._learner.predict(tokens[own], counts[own])
        self._swap()
        self._learner.distill(tokens[own], counts[own], teacher, weight)

    @torch.no_grad()
    def _swap(self) -> None:
        for slot, parameter in self._learner.placed:
            held = parameter.clone()
            parameter.copy_(self._spare[slot])
            self._spare[slot].copy_(held)
