"""Sums of clipped per-sample gradients. packages/engine compares them with the engine's."""

from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from typing import Any

import numpy as np
import onnx
import pytest
import torch
from numpy.typing import NDArray
from onnx import helper, numpy_helper
from torch import Tensor

from murmuration_trainer.errors import TrainerError
from murmuration_trainer.model import load_model
from murmuration_trainer.options import parse_options
from murmuration_trainer.orders import Clip, parse_order
from murmuration_trainer.private_trainer import PrivateTrainer
from murmuration_trainer.ranks import Ranks
from murmuration_trainer.run import parse_run
from murmuration_trainer.sample_gradients import add_clipped

from . import tiny_text
from .engine_runs import built, engine_run
from .peer import CONTEXT, Floats, Peer

CLIP_NORM = 0.01


@pytest.fixture
def peer(tmp_path: Path) -> Iterator[Peer]:
    peer = Peer(tmp_path, private={}, text=None)
    yield peer
    if hasattr(peer, "program"):
        peer.end()


def order_of(peer: Peer, samples: dict[str, NDArray[Any]], **changes: object) -> dict[str, Any]:
    count = len(next(iter(samples.values())))
    given = peer.give({name: values[None, None] for name, values in samples.items()})
    seeds = [f"{place}" for place in range(count)]
    return {"clipNorm": CLIP_NORM, "samples": given, "weights": [1] * count, "seeds": seeds, **changes}


def sum_of(
    peer: Peer, trainer: PrivateTrainer, samples: dict[str, NDArray[Any]], **changes: object
) -> Floats:
    order = parse_order({"kind": "clip", "id": 1, **order_of(peer, samples, **changes)})
    assert isinstance(order, Clip)
    trainer.clip(order, lambda: True)
    return peer.trained


def trainer_of(peer: Peer, name: str, *options: str) -> PrivateTrainer:
    run = replace(
        engine_run(name).run, directory=peer.folder, trained=peer.folder / "trained", is_private=True
    )
    np.zeros(run.parameters.length, np.float32).tofile(run.trained)
    return PrivateTrainer(run, parse_options(options), Ranks())


def texts(count: int) -> dict[str, NDArray[Any]]:
    random = np.random.default_rng(2)
    return {
        name: random.integers(0, tiny_text.VOCABULARY, (count, CONTEXT)) for name in ("tokens", "targets")
    }


def distance(found: Floats, expected: Floats) -> float:
    return float(np.linalg.norm(found - expected) / np.linalg.norm(expected))


@pytest.mark.parametrize(
    ("name", "options", "is_vectorized"),
    [
        ("gpt", ["--model=graph"], True),
        ("gpt", ["--model=graph", "--checkpoint-activations"], False),
        ("llama-adapters", [], True),
        ("llama", ["--model=transformers"], True),
        ("gpt2", ["--model=transformers"], True),
        ("exported-vit", [], True),
    ],
)
def test_the_sum_is_that_of_autograd_sample_by_sample(
    peer: Peer, capsys: pytest.CaptureFixture[str], name: str, options: list[str], is_vectorized: bool
) -> None:
    known = engine_run(name)
    model = load_model("graph", known.run)
    module = built(model, known)
    weights = [model.parameters(module)[slot.name] for slot in known.run.parameters.tensors]
    expected = torch.zeros(known.run.parameters.length)
    for place in range(known.run.batch):
        loss = model.loss(module, {each: values[place : place + 1] for each, values in known.batch.items()})
        parts = torch.autograd.grad(loss, weights, materialize_grads=True)
        gradient = torch.cat([part.flatten() for part in parts])
        assert gradient.norm() > CLIP_NORM
        expected += gradient * CLIP_NORM / gradient.double().norm()
    samples = {each: values.numpy() for each, values in known.batch.items()}
    assert distance(sum_of(peer, trainer_of(peer, name, *options), samples), expected.numpy()) < 1e-5
    errors = capsys.readouterr().err
    assert ("one at a time" not in errors) == is_vectorized, errors


def test_dropout_follows_from_the_seed_of_each_sample_alone(peer: Peer) -> None:
    model = tiny_text.graph(CONTEXT)
    at, tanh = next((at, node) for at, node in enumerate(model.graph.node) if node.op_type == "Tanh")
    tanh.output[0] = "whole"
    model.graph.node.insert(at + 1, helper.make_node("Dropout", ["whole", "ratio", "on"], ["bent"]))
    model.graph.initializer.append(numpy_helper.from_array(np.array(True), "on"))
    model.graph.initializer.append(numpy_helper.from_array(np.array(0.5, np.float32), "ratio"))
    onnx.save(model, peer.run["graph"])
    trainer = PrivateTrainer(parse_run(peer.run), parse_options([]), Ranks())
    samples = {name: values[[0, 0, 1]] for name, values in texts(2).items()}
    first, second, third = (
        sum_of(peer, trainer, samples, weights=row) for row in np.eye(3, dtype=int).tolist()
    )
    assert distance(first, second) > 0.01
    moved = {name: values[1:] for name, values in samples.items()}
    assert distance(sum_of(peer, trainer, moved, seeds=["1", "2"]), second + third) < 1e-6


def clipped(*rows: list[float], clip_norm: float = 1, weights: Tensor | None = None) -> list[float]:
    """Each column is a parameter."""
    gradients = torch.split(torch.tensor(rows), 1, dim=1)
    sums = [torch.zeros(1) for _ in gradients]
    add_clipped(sums, gradients, torch.ones(len(rows)) if weights is None else weights, clip_norm)
    return torch.cat(sums).tolist()


def test_clipping_holds_at_any_magnitude() -> None:
    assert clipped([3, 4.0], [0.3, 0], [0, 0]) == pytest.approx([0.9, 0.8])
    assert clipped([2.4e38, 3.2e38], clip_norm=1e-6) == pytest.approx([6e-7, 8e-7], rel=1e-6, abs=0)
    assert clipped([3e-25, 4e-25], clip_norm=1e-26) == pytest.approx([6e-27, 8e-27], rel=1e-6, abs=0)


def test_padding_and_gradients_that_are_not_finite_count_as_zero() -> None:
    rows = [3, 4.0], [np.nan, 1], [1, -np.inf], [1, 1.0], [np.nan, 1]
    assert clipped(*rows, weights=torch.tensor([1, 1, 1, 0, 0.0])) == pytest.approx([0.6, 0.8])


def test_bfloat16_keeps_the_bound(peer: Peer) -> None:
    trainer = PrivateTrainer(parse_run(peer.run), parse_options(["--precision=bf16"]), Ranks())
    found = sum_of(peer, trainer, texts(3), weights=[0, 1, 0])
    assert np.linalg.norm(found) == pytest.approx(CLIP_NORM, rel=1e-5)


def test_a_class_weight_scales_the_clipped_gradient(peer: Peer) -> None:
    trainer = PrivateTrainer(parse_run(peer.run), parse_options([]), Ranks())
    found = sum_of(peer, trainer, texts(3), weights=[0, 0.25, 0])
    assert np.linalg.norm(found) == pytest.approx(0.25 * CLIP_NORM, rel=1e-5)


def test_batch_normalization_of_a_module_of_ones_own_is_frozen(peer: Peer) -> None:
    """The module's loss is the graph's as long as the running statistics are the first ones."""
    (peer.folder / "normalized.py").write_text(
        "from torch import nn\n"
        "from tests.tiny_text import TinyText, VOCABULARY, parameters\n"
        "def build(run):\n"
        "    module = TinyText()\n"
        "    module.norm = nn.BatchNorm1d(VOCABULARY, eps=1e-12, affine=False)\n"
        "    return module\n"
        "def loss(module, inputs):\n"
        "    logits = module.norm(module(inputs['tokens']).flatten(0, 1))\n"
        "    return nn.functional.cross_entropy(logits, inputs['targets'].flatten())\n"
    )
    found, expected = (
        sum_of(
            peer, PrivateTrainer(parse_run(peer.run), parse_options([f"--model={model}"]), Ranks()), texts(5)
        )
        for model in (peer.folder / "normalized.py", "graph")
    )
    assert distance(found, expected) < 1e-5


@pytest.mark.parametrize("option", ["--samples=8", "--parallel=fsdp", "--compile"])
def test_options_that_do_not_apply_are_refused(peer: Peer, option: str) -> None:
    with pytest.raises(TrainerError, match=r"does not work with --privacy: .*\. Omit the option"):
        PrivateTrainer(parse_run(peer.run), parse_options([option]), Ranks())


@pytest.mark.slow
def test_two_processes_have_the_sum_of_one_and_keep_nothing(peer: Peer) -> None:
    samples, weights = texts(11), [1] * 9 + [0] * 2
    alone = PrivateTrainer(parse_run(peer.run), parse_options([]), Ranks())
    expected = sum_of(peer, alone, samples, weights=weights)
    peer.initial.tofile(peer.folder / "trained")
    assert peer.start(processes=2)["clips"]
    peer.order("clip", **order_of(peer, samples, weights=weights))
    assert peer.answer()["loss"] > 0
    assert distance(peer.trained, expected) < 1e-5
    peer.close()
    assert list((peer.folder / "own").iterdir()) == []
