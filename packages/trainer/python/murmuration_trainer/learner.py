"""The model on its device, shared among the processes: parameters in and out, and gradients of its loss."""

from collections.abc import Mapping, Sequence
from contextlib import nullcontext
from typing import Any

import torch
from torch import Tensor, nn
from torch.distributed.fsdp import FSDPModule
from torch.nn.parallel import DistributedDataParallel

from .evaluator import Evaluator
from .loss_module import LossModule
from .model import Model, placed_parameters
from .options import Options
from .padding import narrowed
from .place import place
from .ranks import Ranks
from .run import Input, Run
from .samples import MicroBatch, zeros
from .sharding import is_sharded, shard


class Learner:
    """Computes gradients. All processes call the same methods in the same order."""

    def __init__(self, run: Run, model: Model, options: Options, ranks: Ranks, micro_batch: int) -> None:
        self._run = run
        self._ranks = ranks
        self.is_sharded = is_sharded(options.parallel, run, ranks.devices)
        """Whether each process holds a part of the parameters."""
        loss = LossModule(run, model, options, ranks, sharded=self.is_sharded)
        self.is_bf16 = loss.is_bf16
        """Whether matrices are multiplied in bfloat16."""
        self.has_logits = loss.logits_of is not None
        self._trimmed = loss.trimmed
        self.inputs = run.inputs
        self._weighs = run.has_token_weights and self.has_logits
        if self._weighs:
            self.inputs += (Input("weights", "float32", run.inputs[0].shape),)
        self.scores: list[Tensor] = []
        """With token weights: the log-probabilities of this rank's targets in the latest step."""
        trial = zeros(self.inputs, micro_batch)
        if loss.padding and ranks.device.type == "cpu":
            trial = narrowed(trial, 1)
        elif loss.padding:
            trial[loss.padding.input].fill_(1)  # Full rows: a lack of GPU memory shows at the start.
        module, blocks = loss.module, loss.blocks
        self._loss: nn.Module = loss
        if self.is_sharded:
            for block in blocks if options.compile else ():
                block.compile()
            shard(loss, ranks, options.parallel)
        else:
            place(loss, ranks.device)
        ranks.wait()  # Reading weights may take longer than NCCL waits.
        if ranks.count > 1 and not self.is_sharded:
            self._replicate()
        if options.compile and not (self.is_sharded and blocks):
            self._loss.compile()
        self.placed = list(placed_parameters(model, module, run))
        self.evaluator = Evaluator(run, loss, self.placed, ranks, micro_batch)
        self.parameters = {slot.name: tensor for slot, tensor in self.placed}
        """By name; those that no loss depends on have no gradient."""
        self.gradients([MicroBatch(trial, 1)])
        self.forget_gradients()

    def _replicate(self) -> None:
        """Each micro-batch may reach other parameters, as in a mixture of experts."""
        device_ids = [self._ranks.device] if self._ranks.device.type != "cpu" else None
        self._loss = DistributedDataParallel(
            self._loss,
            device_ids=device_ids,
            process_group=self._ranks.device_group,
            gradient_as_bucket_view=True,
            find_unused_parameters=True,
        )

    def _on_device(self, inputs: Mapping[str, Tensor]) -> dict[str, Tensor]:
        device = self._ranks.device
        if device.type != "cuda":
            return {name: tensor.to(device) for name, tensor in inputs.items()}
        return {name: tensor.pin_memory().to(device, non_blocking=True) for name, tensor in inputs.items()}

    def gradients(self, micro_batches: Sequence[MicroBatch]) -> Tensor:
        """Leaves the gradient of a step's loss in the parameters' `grad`, and gives the loss."""
        total = torch.zeros((), device=self._ranks.device)
        self.scores = []
        for index, micro_batch in enumerate(micro_batches):
            is_last = index == len(micro_batches) - 1
            with self._waiting(not is_last):
                optimized, reported = self._losses(micro_batch)
                # Gradients are averaged over the processes, and the shares are those of a sum.
                torch.autograd.backward(optimized * micro_batch.share * self._ranks.count)
            total += reported.detach() * micro_batch.share
        self._ranks.add(total)
        return total

    def _losses(self, micro_batch: MicroBatch) -> tuple[Tensor, Tensor]:
        """The mean loss with token weights, and without."""
        inputs = self._on_device(self._trimmed(micro_batch.inputs))
        if not self._weighs:
            loss = self._loss(inputs)
            return loss, loss
        counts = inputs["targets"] != self._run.ignored
        predicted = self._loss({"tokens": inputs["tokens"]}, "logits")[counts].float().log_softmax(-1)
        scores = predicted.gather(1, inputs["targets"][counts][:, None])[:, 0]
        if micro_batch.share > 0:
            self.scores.append(scores.detach())
        smoothing = self._run.label_smoothing
        losses = -(scores.lerp(predicted.mean(1), smoothing) if smoothing else scores) / len(scores)
        return (losses * inputs["weights"][counts]).sum(), losses.sum()

    @torch.no_grad()
    def predict(self, tokens: Tensor, counts: Tensor) -> Tensor:
        """The next-token distribution at each position that counts."""
        distributions = self._logits(tokens, counts).softmax(-1)
        if isinstance(self._loss, FSDPModule):
            self._loss.reshard()  # The root would keep these parameters gathered for the next pass.
        return distributions

    def distill(self, tokens: Tensor, counts: Tensor, teacher: Tensor, weight: float) -> None:
        """Adds the gradient of weight × the summed KL(teacher ‖ model). `gradients` must follow."""
        with self._waiting(True):
            loss = -(teacher * self._logits(tokens, counts).log_softmax(-1)).sum()
            torch.autograd.backward(loss * weight * self._ranks.count)

    def _logits(self, tokens: Tensor, counts: Tensor) -> Tensor:
        logits: Tensor = self._loss(self._on_device({"tokens": tokens}), "logits")
        return logits[counts].float()

    def _waiting(self, waits: bool) -> Any:
        """Within it replicas keep their gradients to themselves."""
        return (
            self._loss.no_sync()
            if waits and isinstance(self._loss, DistributedDataParallel)
            else nullcontext()
        )

    def forget_gradients(self) -> None:
        """Before the next step. The CPU keeps their memory: freeing it fragments glibc's heap by as much again."""
        keeps = self._ranks.device.type == "cpu" and not self.is_sharded
        for parameter in self.parameters.values():
            if keeps and parameter.grad is not None:
                parameter.grad.zero_()
            else:
                parameter.grad = None
