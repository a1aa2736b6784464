"""Notices writes to the weights that are no training, from a sample of their values.

PyTorch's version counter would miss them: it does not count writes through `.data`.
"""

from collections.abc import Callable, Sequence

import torch
from torch import Tensor
from torch.optim import Optimizer

from ..errors import TrainerError
from .shard import local_part

WEIGHTS_MAX = 32
VALUES_MAX = 256
"""Of each weight."""

UNDONE_SHARE = 0.1
"""A pull is undone if the next step ends this near to where the pull began, in shares of its length."""

STEP_SHARE = 0.25
"""Real steps can undo a pull that is not much longer than they are."""

MASTER_WEIGHTS = (
    "The optimizer has its own copy of the weights, such as master weights, and would overwrite the run's "
    "with it. Use an optimizer that updates the model's parameters in place (DDP or FSDP2)."
)

Sample = list[Tensor]


def _sample_of(tensor: Tensor) -> Tensor:
    values = local_part(tensor).flatten()
    return values[:: len(values) // VALUES_MAX + 1].clone()


def _distance(one: Sample, other: Sample) -> float:
    parts = ((a.float() - b.float()).square().sum().item() for a, b in zip(one, other, strict=True))
    return float(sum(parts) ** 0.5)


class Guard:
    """Only the step after a pull, and the job's end, wait for the device."""

    def __init__(self, weights: Sequence[Tensor], optimizer: Optimizer) -> None:
        trained = [each for each in weights if each.requires_grad]
        self._all = trained
        self._weights = trained[:: len(trained) // WEIGHTS_MAX + 1]
        self._optimizer = optimizer
        self._previous: Sample | None = None
        self._pull: tuple[Sample, float] | None = None
        """Where the newest pull began, and the length of the step before it. Kept until a step has followed."""
        self._note()

    @property
    def is_overwritten(self) -> bool:
        """Whether something has written to the weights since the last step or pull."""
        return self._version != self._version_now() or _distance(self._last, self._sample()) != 0

    def pull(self, adopt: Callable[[], None]) -> None:
        """Calls `adopt`, which writes the peer's parameters to the weights."""
        before = self._sample()
        self._pull = before, _distance(self._previous, before) if self._previous else 0.0
        adopt()
        self._note()

    def step(self) -> None:
        """Raises `TrainerError` if the optimizer has its own copy of the weights."""
        self._previous = self._last
        self._note()
        if not self._pull:
            return
        before, step = self._pull
        length = _distance(before, self._previous)
        is_undone = step < STEP_SHARE * length and _distance(before, self._last) < UNDONE_SHARE * length
        if is_undone or self._has_copies():
            raise TrainerError(MASTER_WEIGHTS)
        if _distance(self._previous, self._last) != 0:
            self._pull = None

    def _has_copies(self) -> bool:
        """Optimizers create their state in the first step."""
        copied = [
            any(
                isinstance(value, Tensor)
                and value.shape == weight.shape
                and type(local_part(value)) is Tensor  # A quantized state may not support slices.
                and torch.equal(_sample_of(value).to(values), values)
                for value in self._optimizer.state.get(weight, {}).values()
            )
            for weight, values in zip(self._weights, self._last, strict=True)
            if values.any()
        ]
        return 2 * sum(copied) > len(copied)

    def _sample(self) -> Sample:
        return [_sample_of(weight) for weight in self._weights]

    def _version_now(self) -> int:
        return sum(weight._version for weight in self._all)

    def _note(self) -> None:
        self._last, self._version = self._sample(), self._version_now()
