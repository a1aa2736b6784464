import onnx
import pytest
import torch
from torch import fx
from torch.utils.checkpoint import checkpoint

from murmuration_trainer import graph_model
from murmuration_trainer.errors import TrainerError
from murmuration_trainer.fuse_attention import fuse_attention
from murmuration_trainer.graph_model import GraphLayer, GraphModel, blocks, loss
from murmuration_trainer.trace_graph import trace_graph

from .engine_runs import EngineRun, built, engine_run, gradient_errors, run_names


def wrong(known: EngineRun, module: torch.nn.Module, most: float = 1e-3) -> dict[str, float]:
    """What differs from the engine, after a step's backward pass."""
    total = loss(module, known.batch)
    total.backward()  # type: ignore[no-untyped-call]
    errors = {
        "loss": abs(total.item() - known.loss) / abs(known.loss),
        **gradient_errors(graph_model, module, known),
    }
    return {name: error for name, error in errors.items() if not error < most}


def test_graph_model_has_the_loss_and_gradients_of_onnxruntime() -> None:
    found = {name: wrong(engine_run(name), built(graph_model, engine_run(name))) for name in run_names()}
    assert len(found) > 15
    assert not {name: errors for name, errors in found.items() if errors}


@pytest.mark.parametrize(
    ("name", "layers"), [("gpt", 3), ("llama", 2), ("exported-vit", 2), ("exported-resnet18", 2)]
)
def test_blocks_are_the_layers_that_repeat(name: str, layers: int) -> None:
    assert len(blocks(built(graph_model, engine_run(name)))) == layers


@pytest.mark.parametrize("name", ["gpt", "llama", "qwen3", "gemma3", "exported-gpt2-masked", "exported-vit"])
def test_fuse_attention_finds_each_layer(name: str) -> None:
    known = engine_run(name)
    module = built(graph_model, known)
    assert isinstance(module, GraphModel)
    traced = trace_graph(module.graph, {**known.batch, **module.shapes})
    assert fuse_attention(traced) == len(module.layers)


def test_layers_can_be_computed_again(monkeypatch: pytest.MonkeyPatch) -> None:
    forward = GraphLayer.forward
    monkeypatch.setattr(
        GraphLayer, "forward", lambda *inputs: checkpoint(forward, *inputs, use_reentrant=False)
    )
    known = engine_run("gpt")
    assert not wrong(known, built(graph_model, known))


@pytest.mark.slow
@pytest.mark.parametrize("name", ["gpt", "exported-vit"])
def test_graph_model_compiles_to_a_single_graph(name: str) -> None:
    known = engine_run(name)
    module = built(graph_model, known)
    loss(module, known.batch)
    module.compile(backend="aot_eager", fullgraph=True)
    assert not wrong(known, module)


def test_graph_model_computes_in_bfloat16() -> None:
    known = engine_run("gpt")
    module = built(graph_model, known)
    with torch.autocast("cpu", torch.bfloat16):
        assert loss(module, known.batch).item() == pytest.approx(known.loss, rel=1e-2)


def test_graph_model_takes_batches_of_any_size() -> None:
    known = engine_run("gpt")
    module = built(graph_model, known)
    each = [loss(module, {name: rows[at : at + 1] for name, rows in known.batch.items()}) for at in range(3)]
    assert torch.stack(each).mean().item() == pytest.approx(known.loss, rel=1e-5)


def test_dropout_is_for_training_only() -> None:
    constants = [
        onnx.helper.make_tensor("ratio", onnx.TensorProto.FLOAT, [], [0.25]),
        onnx.helper.make_tensor("training", onnx.TensorProto.BOOL, [], [True]),
    ]
    nodes = [
        onnx.helper.make_node("Dropout", ["x", "ratio", "training"], ["kept"]),
        onnx.helper.make_node("ReduceMean", ["kept"], ["loss"], keepdims=0),
    ]
    graph = onnx.helper.make_graph(nodes, "dropout", [], [], constants)
    model = onnx.helper.make_model(graph, opset_imports=[onnx.helper.make_opsetid("", 21)])
    x = torch.ones(10_000)

    def mean(training: bool) -> float:
        traced = trace_graph(model, {"x": x}, training=training)
        return float(fx.GraphModule(dict(traced.constants), traced.graph)(x)[0])

    assert mean(training=False) == 1
    assert mean(training=True) != 1
    assert mean(training=True) == pytest.approx(1, abs=0.05)


def test_an_unknown_operator_is_named() -> None:
    known = engine_run("gpt")
    module = built(graph_model, known)
    assert isinstance(module, GraphModel)
    module.graph.graph.node[5].op_type = "Strange"
    with pytest.raises(
        TrainerError, match=r"does not support the operator Strange\. Train this run with --no-trainer"
    ):
        trace_graph(module.graph, {**known.batch, **module.shapes})
