"""Per-sample gradients, and the sum of them after clipping (Abadi et al. 2016).

The model only ever sees a batch of one sample, so no operator can mix samples. `torch.func.vmap` computes
many such batches at once. It refuses models that draw random numbers, as dropout does: these take one sample
at a time, each with its own seed, so that a sample's masks do not depend on the samples before it.
"""

from collections.abc import Mapping, Sequence
from hashlib import sha256

import torch
from torch import Tensor, nn
from torch.func import functional_call, grad_and_value, vmap

from .errors import log


class SampleGradients:
    """The gradients of some parameters for each sample of a micro-batch."""

    def __init__(self, loss: nn.Module, parameters: Sequence[Tensor], trial: Mapping[str, Tensor]) -> None:
        """`trial` is a micro-batch of made-up samples: the method must not depend on the data."""
        self._loss = loss
        self._parameters = parameters
        names = {id(tensor): name for name, tensor in loss.named_parameters()}
        self._names = [names[id(tensor)] for tensor in parameters]
        self.size = len(next(iter(trial.values())))
        """Samples that it takes at once."""
        self._of_one({name: values[:1] for name, values in trial.items()}, "trial")
        try:
            if self.size > 1:
                self._of_many(trial)
        except Exception as error:  # Whatever vmap cannot do, autograd has just done.
            reason = str(error).partition("\n")[0]
            log(f"per-sample gradients are computed one at a time: {reason}")
            self.size = 1

    def __call__(self, inputs: Mapping[str, Tensor], seeds: Sequence[str]) -> tuple[list[Tensor], Tensor]:
        """Of each parameter a matrix with a row for each sample, and the samples' losses."""
        gradients, losses = self._of_many(inputs) if self.size > 1 else self._of_one(inputs, seeds[0])
        return [gradient.reshape(len(seeds), -1) for gradient in gradients], losses.reshape(len(seeds))

    def _of_one(self, inputs: Mapping[str, Tensor], seed: str) -> tuple[Sequence[Tensor], Tensor]:
        torch.manual_seed(int.from_bytes(sha256(seed.encode()).digest()[:8], "little"))
        loss = self._loss(inputs)
        return torch.autograd.grad(loss, self._parameters, materialize_grads=True), loss.detach()

    def _of_many(self, inputs: Mapping[str, Tensor]) -> tuple[Sequence[Tensor], Tensor]:
        def loss_of(parameters: list[Tensor], sample: dict[str, Tensor]) -> Tensor:
            named = dict(zip(self._names, parameters, strict=True))
            loss: Tensor = functional_call(self._loss, named, (sample,))
            return loss

        samples = {name: values.unsqueeze(1) for name, values in inputs.items()}
        detached = [parameter.detach() for parameter in self._parameters]
        gradients, losses = vmap(grad_and_value(loss_of), (None, 0), randomness="error")(detached, samples)
        return gradients, losses


def add_clipped(
    sums: Sequence[Tensor], gradients: Sequence[Tensor], weights: Tensor, clip_norm: float
) -> None:
    """Adds each sample's gradient, scaled down to a norm over all parameters; one that is not finite as zero."""
    # No square of a float32 underflows or overflows in float64, which Apple's GPUs lack.
    exact = torch.device("cpu") if weights.device.type == "mps" else weights.device
    parts = [torch.linalg.vector_norm(rows.to(exact), dim=1, dtype=torch.float64) for rows in gradients]
    norms = torch.linalg.vector_norm(torch.stack(parts), dim=0)
    scales = torch.where(norms.isfinite(), weights.to(exact) * (clip_norm / norms).clamp(max=1), 0)
    # In two factors, since the scale of a huge gradient is too small for float32.
    roots = scales.sqrt().float().to(weights.device).unsqueeze(1)
    for total, rows in zip(sums, gradients, strict=True):
        total.add_(rows.nan_to_num(0, 0, 0).mul_(roots).mul_(roots).sum(0))
