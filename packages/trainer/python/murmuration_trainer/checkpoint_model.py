"""A run that began with a Hugging Face checkpoint, as the library `transformers` has its model."""

from collections.abc import Mapping
from typing import Self

import torch
import torch.nn.functional as F  # noqa: N812
from torch import Tensor, nn
from torch.utils.checkpoint import checkpoint

from .errors import TrainerError
from .place import parameters_on_meta
from .run import Run

ANY_LENGTH = True

_ignored = -100
"""Where a run predicts all tokens, none is called so."""


class CheckpointModel(nn.Module):
    """The mean loss of a batch, in nats per predicted token."""

    logits_max = 2**28
    """In float32 at once: 1 GiB. With more, the backward pass computes each piece's softmax again."""

    def __init__(self, decoder: nn.Module, ignored: int, smoothing: float = 0.0) -> None:
        super().__init__()
        self.decoder = decoder
        self.ignored = ignored
        self.smoothing = smoothing

    def train(self, mode: bool = True) -> Self:
        """Runs have no dropout in such models, whatever the checkpoint's settings say."""
        super().train(mode)
        self.decoder.eval()
        return self

    def forward(self, tokens: Tensor, targets: Tensor) -> Tensor:
        """`targets` are the next tokens; those that are ignored do not count."""
        logits = self.decoder(input_ids=tokens, use_cache=False).logits.flatten(0, 1)
        rows = max(1, self.logits_max // logits.shape[1])
        if len(logits) <= rows:
            total = self._summed(logits, targets.flatten())
        else:
            pieces = zip(torch.split(logits, rows), torch.split(targets.flatten(), rows), strict=True)
            total = torch.stack(
                [checkpoint(self._summed, *each, use_reentrant=False) for each in pieces]
            ).sum()
        return total / (targets != self.ignored).sum().clamp(min=1)

    def _summed(self, logits: Tensor, targets: Tensor) -> Tensor:
        return F.cross_entropy(
            logits.float(),
            targets,
            ignore_index=self.ignored,
            reduction="sum",
            label_smoothing=self.smoothing,
        )


def build(run: Run) -> nn.Module:
    """The checkpoint's model; raises `TrainerError` where the run trains other parameters than it has."""
    if run.frozen and run.frozen.tensors:
        raise TrainerError(
            "--model transformers: this run has frozen weights (as with LoRA), but all weights must be "
            "trainable. Omit --model."
        )
    if run.checkpoint is None:
        raise TrainerError(
            "--model transformers: this run was not created from a Transformers checkpoint. Omit --model."
        )
    try:
        from transformers import AutoConfig, AutoModelForCausalLM
    except ImportError as error:
        raise TrainerError(
            "--model transformers: the library is not installed. Run `pip install transformers`"
        ) from error
    config = AutoConfig.from_pretrained(str(run.checkpoint), local_files_only=True, trust_remote_code=False)
    with parameters_on_meta():
        decoder: nn.Module = AutoModelForCausalLM.from_config(  # type: ignore[no-untyped-call]
            config, trust_remote_code=False
        )
    ignored = _ignored if run.ignored is None else run.ignored
    model = CheckpointModel(decoder.float(), ignored, run.label_smoothing).train()
    wanted = {slot.name: slot.shape for slot in run.parameters.tensors}
    own = {name: tuple(weight.shape) for name, weight in parameters(model).items()}
    differing = [name for name in {**wanted, **own} if wanted.get(name) != own.get(name)]
    if differing:
        raise TrainerError(
            f"--model transformers: {differing[0]} differs between checkpoint and run. Omit --model."
        )
    return model


def parameters(module: nn.Module) -> dict[str, Tensor]:
    """By the checkpoint's names, which are the run's; tied weights are one."""
    assert isinstance(module, CheckpointModel)
    return dict(module.decoder.named_parameters())


def loss(module: nn.Module, inputs: Mapping[str, Tensor]) -> Tensor:
    """The mean loss of a micro-batch."""
    result: Tensor = module(inputs["tokens"], inputs["targets"])
    return result


def logits(module: nn.Module, tokens: Tensor) -> Tensor:
    """Of the next token at each position."""
    assert isinstance(module, CheckpointModel)
    result: Tensor = module.decoder(input_ids=tokens, use_cache=False).logits
    return result


def blocks(module: nn.Module) -> list[nn.Module]:
    """The decoder's layers."""
    return max(
        (list(each) for each in module.modules() if isinstance(each, nn.ModuleList)), key=len, default=[]
    )
