"""A run's model as one module whose `forward` is the loss."""

from __future__ import annotations

from collections.abc import Mapping
from contextlib import nullcontext
from typing import Any

import torch
from torch import Tensor, nn
from torch.utils.checkpoint import checkpoint

from .errors import TrainerError
from .model import Model, placed_parameters
from .options import Options
from .run import Run


def _has_bf16(device: torch.device) -> bool:
    return device.type == "cuda" and torch.cuda.is_bf16_supported(including_emulation=False)


def _recompute(block: nn.Module) -> None:
    """Keeps a block's inputs alone, and computes the rest again when gradients need it."""
    forward = block.forward

    def again(*arguments: Any, **named: Any) -> Any:
        return checkpoint(forward, *arguments, use_reentrant=False, **named)

    setattr(block, "forward", again)  # noqa: B010


class LossModule(nn.Module):
    """The loss as a module's `forward`, which is where PyTorch brings processes together."""

    def __init__(self, run: Run, model: Model, options: Options, device: torch.device) -> None:
        super().__init__()
        self.module = model.build(run).train()
        self._model = model
        self.is_bf16 = options.precision == "bf16" or (options.precision == "auto" and _has_bf16(device))
        """Whether matrices are multiplied in bfloat16."""
        self._autocast = torch.autocast(device.type, torch.bfloat16) if self.is_bf16 else nullcontext()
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

    def forward(self, inputs: Mapping[str, Tensor]) -> Tensor:
        """The mean loss of a micro-batch."""
        with self._autocast:
            return self._model.loss(self.module, inputs).float()
