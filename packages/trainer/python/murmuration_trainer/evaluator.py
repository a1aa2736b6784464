"""Forward passes for the peer's validation and evaluation. All ranks call the same methods in the same order."""

from collections.abc import Mapping, Sequence
from math import ceil

import torch
from torch import Tensor
from torch.distributed.fsdp import FSDPModule

from .errors import log
from .exchange import read_tensors
from .loss_module import LossModule
from .orders import Evaluate
from .ranks import Ranks
from .run import Run, TensorSlot
from .samples import read_given, samples_in, split, weight_of
from .separate_heads import SeparateHeads


class Evaluator:
    """Overwrites the model's parameters, which the peer then sends again. It changes no other training state."""

    def __init__(
        self, run: Run, loss: LossModule, placed: Sequence[tuple[TensorSlot, Tensor]], ranks: Ranks, size: int
    ) -> None:
        self._run = run
        self._loss = loss
        self._placed = placed
        self._ranks = ranks
        self._size = size

    def evaluate(self, order: Evaluate) -> list[int] | None:
        """Writes the outputs, and returns their lengths in rank 0; none if the peer must compute them."""
        run, ranks = self._run, self._ranks
        if order.changed:
            read_tensors(run.trained, run.parameters.length, ranks, self._placed)
        if not all(map(self._loss.has_output, order.outputs)):
            return None
        batch = ranks.share(next(read_given(order.samples)) if ranks.is_first else None)
        inputs = {name: torch.from_numpy(values) for name, values in batch.inputs.items()}
        pieces = split(inputs, ceil(samples_in(inputs) / self._size))
        results: list[list[Tensor] | None] = []
        for at in range(ranks.rank, ceil(len(pieces) / ranks.count) * ranks.count, ranks.count):
            own = self._forward(pieces[at % len(pieces)], order)  # FSDP needs every rank in every pass.
            results += ranks.gather(own if at < len(pieces) else None)
        computed = [each for each in results if each]
        if len(computed) < len(pieces) or not ranks.is_first:
            return None
        outputs = dict(zip(order.outputs, map(torch.cat, zip(*computed, strict=True)), strict=True))
        if "loss" in outputs and len(pieces) > 1:
            weights = torch.tensor([float(weight_of(run, piece)) for piece in pieces])
            outputs["loss"] = (outputs["loss"] * weights)[weights > 0].sum() / (weight_of(run, inputs) or 1)
        try:
            with order.results.open("wb") as written:
                for values in outputs.values():
                    values.numpy().tofile(written)
        except OSError as error:
            _log_refusal(error)
            return None
        return [values.numel() for values in outputs.values()]

    @torch.no_grad()
    def _forward(self, inputs: Mapping[str, Tensor], order: Evaluate) -> list[Tensor] | None:
        if "tokens" not in inputs:  # The peer trims those, and expects logits of the same width.
            inputs = self._loss.trimmed(inputs)
        modes = [(module, module.training) for module in self._loss.modules()]
        self._loss.eval()
        try:
            on_device = {name: values.to(self._ranks.device) for name, values in inputs.items()}
            outputs = [self._output(on_device, name) for name in order.outputs]
            if order.positions is not None:
                outputs = [each.flatten(0, -2)[list(order.positions)] for each in outputs]
            return [each.float().flatten().cpu() for each in outputs]
        except Exception as error:
            if isinstance(self._loss, FSDPModule):
                raise  # The other ranks wait inside the pass.
            _log_refusal(error)
            return None
        finally:
            for module, mode in modes:
                module.training = mode

    def _output(self, inputs: Mapping[str, Tensor], name: str) -> Tensor:
        """In float32 like the peer's, except that FSDP gathers weights in the precision of training."""
        if not isinstance(self._loss, FSDPModule):
            with SeparateHeads():
                return self._loss.output(inputs, name)
        values: Tensor = self._loss(inputs, name)
        self._loss.reshard()
        return values


def _log_refusal(error: Exception) -> None:
    """Without the message, which may quote private samples."""
    log(f"Evaluation falls back to the peer's CPU: {type(error).__name__}")
