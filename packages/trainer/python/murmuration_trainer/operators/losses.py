"""Losses that are single operators."""

import torch.nn.functional as F  # noqa: N812
from torch import Tensor

from .operator import Operators, in_full

_ignored = -100


def cross_entropy(
    scores: Tensor,
    targets: Tensor,
    weights: Tensor | None = None,
    *,
    ignore_index: int = _ignored,
    reduction: str = "mean",
) -> tuple[Tensor, ...]:
    """Minus the logarithms of the targets' probabilities; also those of all classes."""
    logarithms = F.log_softmax(in_full(scores), 1)
    loss = likelihood(logarithms, targets, weights, ignore_index=ignore_index, reduction=reduction)
    return loss, logarithms


def likelihood(
    logarithms: Tensor,
    targets: Tensor,
    weights: Tensor | None = None,
    *,
    ignore_index: int = _ignored,
    reduction: str = "mean",
) -> Tensor:
    """The same of logarithms."""
    return F.nll_loss(
        in_full(logarithms), targets.long(), weights, ignore_index=ignore_index, reduction=reduction
    )


losses: Operators = {"NegativeLogLikelihoodLoss": likelihood, "SoftmaxCrossEntropyLoss": cross_entropy}
