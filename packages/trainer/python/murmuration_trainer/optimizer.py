"""The run's optimizer, as every peer of the run has it.

The norm of a step's gradient is cut, weight decay is decoupled and only where the run says, and the first
steps of a fresh optimizer are smaller. Running statistics of batches move by their own rule.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence
from math import sqrt
from typing import Any

import torch
from torch import Tensor
from torch.nn.utils import clip_grads_with_norm_, get_total_norm

from .exchange import whole_of
from .muon import Muon
from .run import AdamW, Run, Sgd, TensorSlot
from .run import Muon as MuonSettings

MOMENTS = ("exp_avg", "exp_avg_sq")
"""The first and the second one of PyTorch's Adam."""

Groups = list[dict[str, Any]]


class _DecoupledSgd(torch.optim.SGD):
    """PyTorch's adds weight decay to the gradient; here it shrinks the parameter."""

    @torch.no_grad()
    def step(self, closure: None = None) -> None:  # type: ignore[override]
        for group in self.param_groups:
            for parameter in group["params"]:
                parameter.mul_(1 - group["lr"] * group["decoupled_decay"])
        super().step()


class Optimizer:
    """Moves parameters by their gradients."""

    def __init__(self, run: Run, parameters: Mapping[str, Tensor], matrix_dtype: torch.dtype) -> None:
        self._run = run
        self._matrix_dtype = matrix_dtype
        self._placed = [(slot, parameters[slot.name]) for slot in run.parameters.tensors]
        self._trained = [tensor for slot, tensor in self._placed if slot.momentum is None]
        self.forget()

    def forget(self) -> None:
        """Begins anew."""
        self.steps = 0
        """Taken since."""
        self._rules = list(self._create())
        self._share = self._decay_factor = 1.0
        self._rebase()

    def weigh(self, share: float, decay_factor: float) -> None:
        """Sets the factors of squared gradients in AdamW's second moments, and of weight decay."""
        self._decay_factor = decay_factor
        if share != self._share:
            self._share = share
            self._rebase()

    def _rebase(self) -> None:
        """Keeps the second moments to which weighted squares are added."""
        states = self.states() if self._share < 1 else ()
        self._base = {slot.name: tensor.clone() for kind, slot, tensor in states if kind == MOMENTS[1]}
        self._base_steps = self.steps

    def norm(self) -> Tensor:
        """Euclidean norm of the gradient, without running statistics."""
        for _, tensor in self._placed:
            if tensor.grad is None:
                tensor.grad = torch.zeros_like(tensor)
        return whole_of(get_total_norm([tensor.grad for tensor in self._trained if tensor.grad is not None]))

    @torch.no_grad()
    def step(self, learning_rate: float, norm: float) -> None:
        """Moves the parameters by a gradient of this norm."""
        self.steps += 1
        for slot, tensor in self._placed:
            if slot.momentum is not None and tensor.grad is not None:
                tensor.sub_(tensor.grad, alpha=1 - slot.momentum)
        # Clipping scales the gradient by the share's root, and the rate makes up for that in Adam's numerator.
        root = sqrt(self._share)
        if (clipped := max(norm, self._run.clip_norm) / root) > self._run.clip_norm:
            clip_grads_with_norm_(self._trained, self._run.clip_norm, torch.tensor(clipped))
        warmup = min(1, self.steps / max(1, self._run.warmup_steps))
        for rule, multiple in self._rules:
            for group in rule.param_groups:
                group["lr"] = learning_rate * multiple * warmup / root
                if group["decay_key"]:
                    group[group["decay_key"]] = self._run.weight_decay * self._decay_factor * root
            rule.step()

    def gradients(self) -> Iterator[tuple[TensorSlot, Tensor]]:
        """Of each parameter; 0 where the loss does not depend on it."""
        for slot, tensor in self._placed:
            yield slot, torch.zeros_like(tensor) if tensor.grad is None else tensor.grad

    def states(self) -> Iterator[tuple[str, TensorSlot, Tensor]]:
        """What lasts from step to step, by kind and parameter; zeros before the first step."""
        for slot, parameter, rule in self._ruled():
            kinds = MOMENTS if isinstance(rule, torch.optim.AdamW) else ("momentum_buffer",)
            state = rule.state[parameter]
            if not state:
                state.update({kind: torch.zeros_like(parameter, requires_grad=False) for kind in kinds})
            if kinds is MOMENTS:
                state["step"] = torch.tensor(float(self.steps), device=parameter.device)
            yield from ((kind, slot, state[kind]) for kind in kinds)

    def second_moments(self) -> Iterator[tuple[TensorSlot, Tensor]]:
        """Mean squares of the gradients that Adam has seen, as if its share were 1."""
        for kind, slot, tensor in self.states():
            if kind == MOMENTS[1] and self._base:
                left = self._base[slot.name] * self._beta(1) ** (self.steps - self._base_steps)
                yield slot, (left + (tensor - left).clamp_min_(0) / self._share) / self._seen(1)
            elif kind == MOMENTS[1]:
                yield slot, tensor / self._seen(1)

    @torch.no_grad()
    def replace_second_moments(self, read: Callable[[TensorSlot, Tensor], None]) -> None:
        """
        Takes others instead, which `read` puts into a tensor. No mean of squares is below the square of the
        mean: where the first gradients came after something was said, that is 0, and a step would be as good
        as infinite.
        """
        for slot, parameter, rule in self._ruled():
            if isinstance(rule, torch.optim.AdamW):
                first, second = (rule.state[parameter][kind] for kind in MOMENTS)
                read(slot, second)
                second.clamp_min_((first / self._seen(0)).square_()).mul_(self._seen(1))
        self._rebase()

    def _seen(self, moment: int) -> float:
        """What a moment is of the mean that it stands for, since it began at 0."""
        return 1 - self._beta(moment) ** self.steps

    def _beta(self, moment: int) -> float:
        settings = self._run.optimizer
        adamw = settings.adamw if isinstance(settings, MuonSettings) else settings
        assert isinstance(adamw, AdamW)
        return (adamw.beta1, adamw.beta2)[moment]

    def _ruled(self) -> Iterator[tuple[TensorSlot, Tensor, torch.optim.Optimizer]]:
        slots = {id(tensor): slot for slot, tensor in self._placed}
        for rule, _ in self._rules:
            for group in rule.param_groups:
                for parameter in group["params"]:
                    yield slots[id(parameter)], parameter, rule

    def _create(self) -> Iterator[tuple[torch.optim.Optimizer, float]]:
        """Each with its multiple of the learning rate."""
        settings = self._run.optimizer
        trained = [(slot, tensor) for slot, tensor in self._placed if slot.momentum is None]
        if isinstance(settings, AdamW):
            yield self._adamw(trained, settings), 1
        elif isinstance(settings, Sgd):
            groups = self._groups(trained, "decoupled_decay")
            yield _DecoupledSgd(groups, momentum=settings.momentum, nesterov=settings.nesterov), 1
        else:
            yield from self._muon(trained, settings)

    def _muon(
        self, trained: Sequence[tuple[TensorSlot, Tensor]], settings: MuonSettings
    ) -> Iterator[tuple[torch.optim.Optimizer, float]]:
        matrices = [(slot, tensor) for slot, tensor in trained if slot.hidden and len(slot.shape) > 1]
        others = [(slot, tensor) for slot, tensor in trained if not (slot.hidden and len(slot.shape) > 1)]
        if matrices:
            yield (
                Muon(
                    self._groups(matrices, "weight_decay"),
                    momentum=settings.momentum,
                    nesterov=settings.nesterov,
                    iterations=settings.iterations,
                    dtype=self._matrix_dtype,
                ),
                1,
            )
        if others:
            yield self._adamw(others, settings.adamw), settings.rate_of_vectors

    def _adamw(self, placed: Sequence[tuple[TensorSlot, Tensor]], settings: AdamW) -> torch.optim.Optimizer:
        betas = (settings.beta1, settings.beta2)
        return torch.optim.AdamW(
            self._groups(placed, "weight_decay"), betas=betas, eps=settings.epsilon, fused=True
        )

    def _groups(self, placed: Sequence[tuple[TensorSlot, Tensor]], decay: str) -> Groups:
        groups = [
            {
                "params": [tensor for slot, tensor in placed if slot.decays == decays],
                decay: self._run.weight_decay if decays else 0.0,
                "decay_key": decay if decays else None,
            }
            for decays in (True, False)
        ]
        return [group for group in groups if group["params"]]
