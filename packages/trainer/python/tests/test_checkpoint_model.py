import pytest
import torch

from murmuration_trainer import checkpoint_model
from murmuration_trainer.errors import TrainerError

from .engine_runs import built, engine_run, gradient_errors

ARCHITECTURES = [
    "gemma3",
    "gpt2",
    "gpt_neox",
    "llama",
    "llama-llama3",
    "llama-smoothed",
    "mistral",
    "olmo2",
    "phi3",
    "qwen2",
    "qwen3",
]


@pytest.mark.parametrize("name", ARCHITECTURES)
def test_checkpoint_model_has_the_loss_and_gradients_of_onnxruntime(name: str) -> None:
    known = engine_run(name)
    module = built(checkpoint_model, known)
    loss = checkpoint_model.loss(module, known.batch)
    loss.backward()  # type: ignore[no-untyped-call]
    assert loss.item() == pytest.approx(known.loss, rel=1e-3)
    assert max(gradient_errors(checkpoint_model, module, known).values()) < 1e-3
    assert len(checkpoint_model.blocks(module)) == (1 if name == "llama-llama3" else 2)


def test_many_logits_are_not_kept_in_float32() -> None:
    known = engine_run("llama-smoothed")
    module = built(checkpoint_model, known)
    assert isinstance(module, checkpoint_model.CheckpointModel)
    shape = checkpoint_model.logits(module, known.batch["tokens"]).flatten(0, 1).shape
    module.logits_max = 3 * shape[1]
    kept: list[torch.Tensor] = []

    def keep(tensor: torch.Tensor) -> torch.Tensor:
        kept.append(tensor)
        return tensor

    with torch.autocast("cpu"), torch.autograd.graph.saved_tensors_hooks(keep, lambda tensor: tensor):
        checkpoint_model.loss(module, known.batch)
    assert not [each for each in kept if each.shape[-1:] == shape[1:] and each.dtype == torch.float32]

    loss = checkpoint_model.loss(module, known.batch)
    loss.backward()  # type: ignore[no-untyped-call]
    assert loss.item() == pytest.approx(known.loss, rel=1e-3)
    assert max(gradient_errors(checkpoint_model, module, known).values()) < 1e-3


def test_checkpoint_model_refuses_adapters() -> None:
    with pytest.raises(TrainerError, match="differs between checkpoint and run"):
        checkpoint_model.build(engine_run("llama-adapters").run)


def test_checkpoint_model_refuses_other_models() -> None:
    with pytest.raises(TrainerError, match="not created from a Transformers checkpoint"):
        checkpoint_model.build(engine_run("gpt").run)
