"""Micro-batches and ranks together have the loss of the whole batch."""

import numpy as np
import pytest
import torch
from torch.nn.functional import cross_entropy

from murmuration_trainer.padding import narrowed
from murmuration_trainer.ranks import Ranks
from murmuration_trainer.run import parse_run
from murmuration_trainer.samples import Batch, Distributor

from .peer import CONTEXT, MODEL, Machine, Peer
from .tiny_text import VOCABULARY, TinyText

TOKENS = np.random.default_rng(2).integers(0, VOCABULARY, (4, CONTEXT))
TARGETS = np.where(np.arange(CONTEXT) < np.array([[1], [2], [8], [5]]), TOKENS, -100)
IGNORING = {"targets": "targets", "ignored": -100, "min": 0}


def test_micro_batches_count_by_the_class_weights_of_their_targets(peer: Peer) -> None:
    weights = torch.linspace(0.1, 9, VOCABULARY)
    run = parse_run({**peer.run, "text": None, "divisor": {**IGNORING, "classWeights": weights.tolist()}})

    def loss(targets: torch.Tensor) -> float:
        return float(cross_entropy(weights.expand(targets.numel(), -1), targets.flatten(), weights))

    step = Distributor(run, Ranks("cpu"), 1).share(Batch({"tokens": TOKENS, "targets": TARGETS}))
    total = sum(each.share * loss(each.inputs["targets"]) for each in step.micro_batches)
    assert total == pytest.approx(loss(torch.from_numpy(TARGETS)))


def test_micro_batches_count_by_their_mask(peer: Peer) -> None:
    inputs = [{"name": name, "type": "float32", "shape": []} for name in ("targets", "mask")]
    divisor = {"targets": "targets", "mask": "mask", "min": 1}
    run = parse_run({**peer.run, "text": None, "inputs": inputs, "divisor": divisor})
    batch = Batch({"targets": np.zeros(3), "mask": np.array([0, 0.5, 3.5])})
    step = Distributor(run, Ranks("cpu"), 1).share(batch)
    assert [each.share for each in step.micro_batches] == [0, 1 / 4, 3.5 / 4]


@pytest.mark.slow
def test_two_processes_take_the_step_of_one_on_unequal_answers(peer: Peer) -> None:
    peer.run.update(text=None, divisor=IGNORING)
    results = []
    for processes, size in [(1, 4), (2, 1)]:
        peer.start(f"--micro-batch={size}", processes=processes)
        samples = peer.give({"tokens": TOKENS[None, None], "targets": TARGETS[None, None]})
        loss = peer.train(steps=1, changed=True, fresh=True, samples=samples)["loss"]
        results.append(np.append(peer.trained, loss))
        peer.close()
    np.testing.assert_allclose(results[1], results[0], atol=1e-5)


@pytest.mark.slow
@pytest.mark.parametrize("parallel", ["ddp", "fsdp"])
def test_uneven_ranks_weigh_targets_and_score_them_in_order(peer: Peer, parallel: str) -> None:
    model = peer.folder / "ours.py"
    model.write_text(f"{MODEL.read_text()}\ndef logits(module, tokens): return module(tokens)\n")
    text = {**peer.run["text"], "ignored": -100, "samples": "given"}
    peer.run.update(text=text, tokenWeights=True, labelSmoothing=0.1, warmupSteps=0)
    sgd = {"kind": "sgd", "momentum": 0, "nesterov": False}
    peer.run["run"]["inner"].update(optimizer=sgd, weightDecay=0, clipNorm=1e3)
    tokens, targets = np.vstack([TOKENS, TOKENS[0]]), np.vstack([TARGETS, np.full(CONTEXT, -100)])
    weights = np.random.default_rng(3).random(tokens.shape, np.float32)
    rows = {"tokens": tokens, "targets": targets, "weights": weights}
    samples = peer.give({name: values[None, None] for name, values in rows.items()})
    samples["weights"] = samples["inputs"].pop()
    ready = peer.start_machines(
        "--micro-batch=1", f"--parallel={parallel}", machines=[Machine(2)], model=model
    )
    assert ready["weighs"]
    trained = peer.train(steps=1, learningRate=1, samples=samples, scores=str(peer.folder / "scores"))

    module, counts = TinyText(), targets != -100
    torch.nn.utils.vector_to_parameters(torch.tensor(peer.initial), module.parameters())
    logits, counted = module(torch.tensor(tokens))[counts], torch.tensor(targets[counts])
    losses = cross_entropy(logits, counted, reduction="none", label_smoothing=0.1)
    torch.autograd.backward((losses * torch.tensor(weights[counts])).mean())
    torch.optim.SGD(module.parameters(), lr=1).step()
    expected = torch.nn.utils.parameters_to_vector(module.parameters()).detach()
    np.testing.assert_allclose(peer.trained, expected, atol=1e-5)
    assert trained["loss"] == pytest.approx(losses.mean().item(), abs=1e-5)
    scores = -cross_entropy(logits, counted, reduction="none").detach()
    np.testing.assert_allclose(np.fromfile(peer.folder / "scores", np.float32), scores, atol=1e-5)


def test_tokens_count_up_to_the_last_target_of_each_row(peer: Peer) -> None:
    run = parse_run({**peer.run, "text": {**peer.run["text"], "ignored": -100}})
    step = Distributor(run, Ranks("cpu"), 1).share(Batch({"tokens": TOKENS, "targets": TARGETS}))
    assert step.units == 1 + 2 + 8 + 5


def test_narrowed_rows_keep_their_tokens_in_few_widths() -> None:
    inputs = {"input_ids": torch.zeros(2, 500), "targets": torch.zeros(2)}
    widths = [narrowed(inputs, length)["input_ids"].shape[1] for length in range(501)]
    assert all(width >= length for length, width in enumerate(widths))
    assert set(widths) == {32, 64, 96, 128, 192, 256, 384, 500}
