"""A run's model as one module whose `forward` is the loss."""

from collections.abc import Callable, Mapping
from contextlib import nullcontext, suppress
from typing import Any

import torch
from torch import Tensor, nn
from torch.utils.checkpoint import checkpoint

from .devices import uses_bf16
from .errors import TrainerError
from .graph_model import GraphModel
from .model import Model, placed_parameters
from .options import Options
from .padding import lengths_of, narrowed
from .place import parameters_on_meta, return_freed_tensors
from .ranks import Ranks
from .run import Run


def _build_on_meta(model: Model, run: Run) -> nn.Module:
    """Keeps custom code from filling a whole model, unless it needs values that the run does not supply."""
    if not run.frozen:
        with suppress(Exception):
            with parameters_on_meta():
                module = model.build(run)
            supplied = {id(tensor) for _, tensor in placed_parameters(model, module, run)}
            attributes = (value for each in module.modules() for value in vars(each).values())
            tensors = (*module.parameters(), *module.buffers(), *attributes)
            if all(id(each) in supplied for each in tensors if isinstance(each, Tensor) and each.is_meta):
                return module
    return model.build(run)


def _recompute(block: nn.Module) -> None:
    """Keeps a block's inputs alone, and computes the rest again when gradients need it."""
    forward = block.forward

    def again(*arguments: Any, **named: Any) -> Any:
        return checkpoint(forward, *arguments, use_reentrant=False, **named)

    setattr(block, "forward", again)  # noqa: B010


class LossModule(nn.Module):
    """The loss as a module's `forward`, which is where PyTorch brings processes together."""

    def __init__(
        self, run: Run, model: Model, options: Options, ranks: Ranks, *, sharded: bool = False
    ) -> None:
        super().__init__()
        if sharded and ranks.device.type == "cpu":
            return_freed_tensors()
        self.module = (_build_on_meta(model, run) if sharded else model.build(run)).train()
        self._model = model
        self.logits_of: Callable[[nn.Module, Tensor], Tensor] | None = getattr(model, "logits", None)
        self.padding = run.padding if getattr(model, "ANY_LENGTH", False) else None
        self.is_bf16 = uses_bf16(options.precision, ranks.devices)
        """Whether matrices are multiplied in bfloat16."""
        self._autocast = torch.autocast(ranks.device.type, torch.bfloat16) if self.is_bf16 else nullcontext()
        self._free_others(run)
        self.blocks: list[nn.Module] = list(getattr(model, "blocks", lambda _: [])(self.module))
        if options.checkpoint_activations:
            if not self.blocks:
                raise TrainerError(
                    "--checkpoint-activations: no repeated layers were found in the model. Omit the option, "
                    "or use a custom model that defines its blocks."
                )
            for block in self.blocks:
                _recompute(block)

    def _free_others(self, run: Run) -> None:
        """Parameters of the run are float32; whatever else the module has does not train."""
        trained = {id(tensor) for _, tensor in placed_parameters(self._model, self.module, run)}
        for parameter in self.module.parameters():
            if id(parameter) in trained:
                parameter.data = parameter.data.float()
            else:
                parameter.requires_grad_(False)

    def trimmed(self, inputs: Mapping[str, Tensor]) -> Mapping[str, Tensor]:
        """A micro-batch without the padding that its rows share, if the model allows that."""
        if self.padding is None:
            return inputs
        return narrowed(inputs, int(lengths_of(inputs[self.padding.input], self.padding.value).max()))

    def has_output(self, name: str) -> bool:
        """Only the graph has other values than the loss and a language model's logits."""
        return (
            name == "loss"
            or isinstance(self.module, GraphModel)
            or (name == "logits" and bool(self.logits_of))
        )

    def output(self, inputs: Mapping[str, Tensor], name: str) -> Tensor:
        """The mean loss of a micro-batch, or another value of the graph."""
        if name == "loss":
            return self._model.loss(self.module, inputs).float()
        if name == "logits" and self.logits_of and set(inputs) == {"tokens"}:
            return self.logits_of(self.module, inputs["tokens"])
        assert isinstance(self.module, GraphModel)
        values: Tensor = self.module(inputs, name)
        return values

    def forward(self, inputs: Mapping[str, Tensor], name: str = "loss") -> Tensor:
        """`output` in the precision of training."""
        with self._autocast:
            return self.output(inputs, name)
