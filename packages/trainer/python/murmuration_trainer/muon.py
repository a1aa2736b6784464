"""Muon (Jordan et al. 2024), also for kernels of convolutions and for matrices in parts."""

from collections.abc import Iterable
from math import sqrt

import torch
from torch import Tensor
from torch.distributed.tensor import DTensor, distribute_tensor

from .exchange import whole_of

COEFFICIENTS = (3.4445, -4.775, 2.0315)
"""Of the quintic X ← aX + bAX + cA²X with A = XXᵀ."""

NORM_MIN = 1e-7
"""Keeps a zero matrix from being divided by its norm."""


def orthogonalized(matrix: Tensor, iterations: int) -> Tensor:
    """A matrix whose singular values are nearly 1."""
    a, b, c = COEFFICIENTS
    is_tall = matrix.shape[0] > matrix.shape[1]
    x: Tensor = matrix.T if is_tall else matrix
    x = x / x.norm().clamp(min=NORM_MIN)
    for _ in range(iterations):
        square = x @ x.T
        x = a * x + (b * square + c * square @ square) @ x
    return x.T if is_tall else x


class Muon(torch.optim.Optimizer):
    """
    Momentum made orthogonal, as `torch.optim.Muon` defines it, with decoupled weight decay. A kernel is a
    matrix of its first dimension. Of a matrix that lies in parts, each process computes the whole direction
    and takes its part.
    """

    def __init__(
        self,
        groups: Iterable[dict[str, object]],
        *,
        momentum: float,
        nesterov: bool,
        iterations: int,
        dtype: torch.dtype,
    ) -> None:
        super().__init__(groups, {"lr": 0.0, "weight_decay": 0.0})
        self._momentum = momentum
        self._nesterov = nesterov
        self._iterations = iterations
        self._dtype = dtype

    @torch.no_grad()
    def step(self, closure: None = None) -> None:  # type: ignore[override]
        """Moves the parameters by their gradients."""
        for group in self.param_groups:
            rate, decay = group["lr"], group["weight_decay"]
            for parameter in group["params"]:
                direction = self._direction(parameter)
                rows = parameter.shape[0]
                columns = parameter.numel() // rows
                parameter.mul_(1 - rate * decay)
                parameter.add_(direction, alpha=-rate * sqrt(max(1, rows / columns)))

    def _direction(self, parameter: Tensor) -> Tensor:
        gradient = parameter.grad
        assert gradient is not None
        state = self.state[parameter]
        if not state:
            state["momentum_buffer"] = torch.zeros_like(parameter)
        momentum = state["momentum_buffer"].lerp_(gradient, 1 - self._momentum)
        step = whole_of(gradient.lerp(momentum, self._momentum) if self._nesterov else momentum)
        matrix = orthogonalized(step.reshape(len(step), -1).to(self._dtype), self._iterations)
        direction = matrix.to(step.dtype).reshape(step.shape)
        if isinstance(parameter, DTensor):
            return distribute_tensor(
                direction, parameter.device_mesh, parameter.placements, src_data_rank=None
            )
        return direction
