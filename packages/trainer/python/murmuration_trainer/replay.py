"""Replay against catastrophic forgetting: the gradient of KL(base model ‖ model) on general samples.

The base model is the same module with its first parameters swapped in, so frozen weights are held once.
"""

from __future__ import annotations

from itertools import count

import torch

from .exchange import open_values
from .learner import Learner
from .ranks import Ranks
from .run import ReplaySettings, Vector
from .samples import Batch


class Replay:
    """All ranks call it in the same order."""

    def __init__(self, settings: ReplaySettings, layout: Vector, learner: Learner, ranks: Ranks) -> None:
        self._weight = settings.weight
        self._every = settings.every
        self._steps = count()
        self._learner = learner
        self._ranks = ranks
        self._spare = {name: torch.empty_like(each) for name, each in learner.parameters.items()}
        with open_values(settings.base, layout.length, ranks) as file:
            for slot in layout.tensors:
                file.read(slot, self._spare[slot.name])

    def add_gradient(self, batch: Batch | None) -> None:
        """Of the samples that rank 0 has. A rank without a row computes one that does not count."""
        if next(self._steps) % self._every != self._every // 2:
            return
        ranks = self._ranks
        inputs = ranks.share(batch).inputs
        tokens, counts = torch.from_numpy(inputs["tokens"]), torch.from_numpy(inputs["targets"]) >= 0
        weight = self._weight / max(1, int(counts.sum())) if ranks.rank < len(tokens) else 0
        own = slice(ranks.rank % len(tokens), None, ranks.count)
        self._swap()
        teacher = self._learner.predict(tokens[own], counts[own])
        self._swap()
        self._learner.distill(tokens[own], counts[own], teacher, weight * self._every)

    @torch.no_grad()
    def _swap(self) -> None:
        for name, parameter in self._learner.parameters.items():
            held = parameter.clone()
            parameter.copy_(self._spare[name])
            self._spare[name].copy_(held)
