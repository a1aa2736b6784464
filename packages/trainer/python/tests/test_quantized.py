"""`test_graph_model.py` compares losses and gradients of these runs with onnxruntime's."""

from dataclasses import replace

import pytest
import torch
from torch import Tensor

from murmuration_trainer import graph_model
from murmuration_trainer.errors import TrainerError
from murmuration_trainer.quantized import QuantizedWeight, stored_weights

from .engine_runs import built, engine_run, gradient_errors
from .peer import Peer


@pytest.mark.parametrize("bits", [16, 8, 4])
def test_backward_pass_keeps_no_dequantized_matrix(bits: int) -> None:
    known = engine_run(f"frozen-{bits}")
    module = built(graph_model, known)
    weights = [each for each in module.modules() if isinstance(each, QuantizedWeight)]
    assert [8 * each.parts[0].nbytes // (128 * 128) for each in weights] == [bits, bits]
    saved: list[Tensor] = []

    def keep(tensor: Tensor) -> Tensor:
        saved.append(tensor)
        return tensor

    with torch.autograd.graph.saved_tensors_hooks(keep, lambda tensor: tensor):
        graph_model.loss(module, known.batch)
    assert max(each.numel() for each in saved if each.dtype == torch.float32) < 128 * 128


def test_quantized_weights_move_with_their_module() -> None:
    module = built(graph_model, engine_run("llama-adapters-4")).to("meta")
    parts = [part for each in module.modules() if isinstance(each, QuantizedWeight) for part in each.parts]
    assert {part.device.type for part in parts} == {"meta"}
    assert len(graph_model.blocks(module)) == 2


def test_quantized_weights_compute_in_bfloat16() -> None:
    known = engine_run("llama-adapters-4")
    module = built(graph_model, known)
    with torch.autocast("cpu", torch.bfloat16):
        loss = graph_model.loss(module, known.batch)
    loss.backward()  # type: ignore[no-untyped-call]
    assert loss.item() == pytest.approx(known.loss, rel=0.01)
    assert max(gradient_errors(graph_model, module, known).values()) < 0.1


@pytest.mark.slow
def test_quantized_weights_compile_to_a_single_graph() -> None:
    known = engine_run("llama-adapters-4")
    module = built(graph_model, known)
    graph_model.loss(module, known.batch)
    module.compile(backend="aot_eager", fullgraph=True)
    graph_model.loss(module, known.batch).backward()  # type: ignore[no-untyped-call]
    assert max(gradient_errors(graph_model, module, known).values()) < 1e-3


def test_stored_weights_refuses_a_weight_beyond_the_file() -> None:
    frozen = engine_run("frozen-4").run.frozen
    assert frozen
    moved = replace(frozen.tensors[0], parts=(0, 0, frozen.file.stat().st_size))
    with pytest.raises(TrainerError, match="first on 4 bits within"):
        stored_weights(replace(frozen, tensors=(moved,)))


@pytest.mark.slow
@pytest.mark.parametrize(("options", "announces"), [([], True), (["--parallel=fsdp"], False)])
def test_trainer_announces_that_it_reads_quantized_weights(
    peer: Peer, options: list[str], announces: bool
) -> None:
    peer.start(*options, model="auto")
    assert (peer.folder / "quantized").exists() == announces
