"""The trainer's part of DP-SGD: the sum of clipped per-sample gradients of the samples that the peer has drawn.

The peer adds the noise and has the optimizer, so nothing is kept here between orders. Each process has the whole
model and computes a share of the samples. All processes call the same methods in the same order.
"""

from collections.abc import Callable, Mapping
from math import ceil

import torch
from torch import Tensor
from torch.nn.modules.batchnorm import _NormBase

from .choose_model import choose_model
from .copies import files_everywhere
from .errors import TrainerError
from .evaluator import Evaluator
from .exchange import VALUE_BYTES, open_values, read_tensors
from .loss_module import LossModule
from .model import load_model, placed_parameters
from .options import Options
from .orders import Clip
from .place import place
from .ranks import Ranks
from .run import Run
from .sample_gradients import SampleGradients, add_clipped
from .samples import Distributor, read_given, zeros

SHARE_FOR_GRADIENTS = 0.125
"""Of a GPU's memory, for the per-sample gradients of a micro-batch; clipping takes up to twice as much again."""

BYTES_FOR_GRADIENTS = 2**29
"""The same on other devices."""


def _check(options: Options) -> None:
    refused = {
        "--samples": (options.samples, "the peer draws the samples of each step"),
        f"--parallel {options.parallel}": (
            options.parallel in ("fsdp", "hsdp"),
            "per-sample gradients need the whole model on each GPU",
        ),
        "--compile": (options.compile, "per-sample gradients are not compiled"),
    }
    for option, (is_given, cause) in refused.items():
        if is_given:
            raise TrainerError(f"{option} does not work with --privacy: {cause}. Omit the option.")


def _micro_batch_of(run: Run, ranks: Ranks) -> int:
    """The run's batch, or as many samples as the smallest device has room for the gradients of."""
    memory = min(each.memory for each in ranks.devices)
    room = SHARE_FOR_GRADIENTS * memory if ranks.device.type == "cuda" else BYTES_FOR_GRADIENTS
    return max(1, min(run.batch, int(room / (VALUE_BYTES * run.parameters.length))))


class PrivateTrainer:
    """The model of a run whose peer trains with differential privacy."""

    def __init__(self, run: Run, options: Options, ranks: Ranks) -> None:
        _check(options)
        self._run = run
        self._ranks = ranks
        with files_everywhere(run, options, ranks) as (local, local_options):
            model = load_model(choose_model(local, local_options, ranks), local)
            loss = LossModule(local, model, options, ranks)
        # The peer has frozen the running statistics in the graph; these are those of somebody's own module.
        for module in loss.modules():
            if isinstance(module, _NormBase):
                module.eval()
        place(loss, ranks.device)
        self._placed = list(placed_parameters(model, loss.module, run))
        # A private run has no `divisor` to join the losses of micro-batches with.
        self.evaluator = Evaluator(run, loss, self._placed, ranks, run.batch)
        self._trained = [
            (slot, tensor) for slot, tensor in self._placed if slot.momentum is None and tensor.requires_grad
        ]
        size = options.micro_batch or _micro_batch_of(run, ranks)
        self._distributor = Distributor(run, ranks, size)
        trial = self._on_device(zeros(run.inputs, size), slice(None))
        self._gradients = SampleGradients(loss, [tensor for _, tensor in self._trained], trial)

    def clip(self, order: Clip, goes_on: Callable[[], bool]) -> float:
        """Writes the sum and returns the mean loss; writes nothing once `goes_on` is false in the first process.

        Padding is computed like any sample, so that the time does not show how many were drawn.
        """
        ranks = self._ranks
        read_tensors(self._run.parameters.file, self._run.parameters.length, ranks, self._placed)
        inputs = self._distributor.copy(next(read_given(order.samples)) if ranks.is_first else None)
        weights = torch.tensor(order.weights, device=ranks.device)
        sums = [torch.zeros(slot.length, device=ranks.device) for slot, _ in self._trained]
        losses = torch.zeros_like(weights)
        size = min(self._gradients.size, ceil(len(weights) / ranks.count))
        for start in range(0, len(weights), size * ranks.count):
            if not ranks.agree(ranks.is_first and goes_on()):
                return 0
            rows = slice(start + ranks.rank * size, start + (ranks.rank + 1) * size)
            if seeds := order.seeds[rows]:
                gradients, losses[rows] = self._gradients(self._on_device(inputs, rows), seeds)
                add_clipped(sums, gradients, weights[rows], order.clip_norm)
                del gradients
        for tensor in (*sums, losses):
            ranks.add(tensor)
        totals = {slot.name: total for (slot, _), total in zip(self._trained, sums, strict=True)}
        with open_values(self._run.trained, self._run.parameters.length, ranks, writes=True) as file:
            for slot, _ in self._placed:
                file.write(slot, totals[slot.name] if slot.name in totals else torch.zeros(slot.length))
        counted = losses[(weights > 0) & losses.isfinite()].cpu().double()
        return float(counted.mean()) if len(counted) else 0

    def _on_device(self, inputs: Mapping[str, Tensor], rows: slice) -> dict[str, Tensor]:
        return {name: values[rows].to(self._ranks.device) for name, values in inputs.items()}
