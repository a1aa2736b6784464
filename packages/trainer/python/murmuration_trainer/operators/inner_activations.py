"""Activations inside recurrent layers and fused operators, which name them and list their settings."""

from collections.abc import Callable, Sequence

import torch
import torch.nn.functional as F  # noqa: N812
from torch import Tensor

type Activation = "Callable[[Tensor], Tensor]"

_plain: dict[str, Activation] = {
    "hardswish": F.hardswish,
    "relu": torch.relu,
    "sigmoid": torch.sigmoid,
    "softplus": F.softplus,
    "softsign": F.softsign,
    "tanh": torch.tanh,
}
_with_alpha: dict[str, tuple[float, Callable[[Tensor, float], Tensor]]] = {
    "elu": (1.0, lambda x, alpha: F.elu(x, alpha)),
    "leakyrelu": (0.01, lambda x, alpha: F.leaky_relu(x, alpha)),
    "thresholdedrelu": (0.0, lambda x, alpha: torch.where(x > alpha, x, 0)),
}
_with_both: dict[str, tuple[float, float, Callable[[Tensor, float, float], Tensor]]] = {
    "affine": (0.0, 0.0, lambda x, alpha, beta: alpha * x + beta),
    "clip": (0.0, 0.0, lambda x, low, high: x.clamp(low, high)),
    "hardsigmoid": (0.2, 0.5, lambda x, alpha, beta: (alpha * x + beta).clamp(0, 1)),
    "scaledtanh": (0.0, 0.0, lambda x, alpha, beta: alpha * torch.tanh(beta * x)),
}


def inner_activations(
    names: Sequence[str], alphas: Sequence[float], betas: Sequence[float]
) -> list[Activation]:
    """The functions of these names in lower case; those with settings take them in turn, or their own."""
    left_alphas, left_betas = iter(alphas), iter(betas)

    def named(name: str) -> Activation:
        if name in _plain:
            return _plain[name]
        if name in _with_alpha:
            usual, function = _with_alpha[name]
            alpha = next(left_alphas, usual)
            return lambda x: function(x, alpha)
        if name in _with_both:
            usual_alpha, usual_beta, of_both = _with_both[name]
            first, second = next(left_alphas, usual_alpha), next(left_betas, usual_beta)
            return lambda x: of_both(x, first, second)
        raise ValueError(f"the activation {name}")

    return [named(name) for name in names]
