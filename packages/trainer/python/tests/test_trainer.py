"""The whole program, as a peer starts it."""

import os
import signal
import subprocess
import sys

import numpy as np
import pytest
from torch import Tensor, from_numpy

from . import tiny_text
from .engine_runs import engine_run
from .peer import CONTEXT, PACKAGE, PATIENCE_SECONDS, Floats, Peer


def test_it_learns_and_does_what_orders_say(peer: Peer) -> None:
    peer.forks = False
    ready = peer.start()
    assert {**ready, "name": ""} == {
        "kind": "ready",
        "name": "",
        "samples": "own",
        "gradients": True,
        "evaluates": True,
        "replays": False,
        "weighs": False,
        "warmsUp": True,
        "saves": True,
    }
    first = peer.train()
    assert (first["steps"], first["tokens"], first["skipped"]) == (5, 5 * 8 * CONTEXT, 0)
    later = peer.train(steps=60)
    assert later["loss"] < 0.9 * first["loss"]

    learnt = peer.trained
    second_moments = np.fromfile(peer.folder / "moments", dtype=np.float32)
    assert (second_moments >= 0).all() and second_moments.max() > 0

    peer.order(steps=100_000)
    assert peer.hear()["kind"] == "progress"
    peer.say({"kind": "stop"})
    assert 0 < peer.answer()["steps"] < 100_000
    assert 0 < peer.train(steps=100_000, seconds=0.5)["steps"] < 100_000

    learnt[-1] = np.nan
    learnt.tofile(peer.folder / "parameters")
    stuck = peer.train(changed=True)
    assert (stuck["steps"], stuck["loss"], stuck["skipped"]) == (0, None, 3)
    peer.initial.tofile(peer.folder / "parameters")
    assert peer.train(changed=True, fresh=True)["loss"] == pytest.approx(first["loss"], rel=0.1)
    assert peer.close() == ""


@pytest.mark.slow
@pytest.mark.parametrize("parallel", ["ddp", "fsdp"])
def test_two_processes_take_the_steps_of_one(peer: Peer, twelve_steps: Floats, parallel: str) -> None:
    peer.forks = parallel == "fsdp"
    peer.start(f"--parallel={parallel}", processes=2)
    peer.train(steps=5)
    peer.train(steps=7)
    np.testing.assert_allclose(peer.trained, twelve_steps, atol=1e-5)
    if parallel == "fsdp":
        peer.close()
        return
    [rank, *_] = peer.children()
    os.kill(rank, signal.SIGKILL)
    assert peer.program.wait(timeout=PATIENCE_SECONDS) != 0


@pytest.mark.slow
def test_the_graph_takes_the_same_steps(peer: Peer, twelve_steps: Floats) -> None:
    peer.start(model="auto")
    peer.train(steps=12)
    np.testing.assert_allclose(peer.trained, twelve_steps, atol=1e-5)


@pytest.mark.slow
def test_micro_batches_and_recomputed_blocks_change_nothing(peer: Peer, twelve_steps: Floats) -> None:
    peer.start("--micro-batch=3", "--checkpoint-activations")
    peer.train(steps=12)
    np.testing.assert_allclose(peer.trained, twelve_steps, atol=1e-5)


@pytest.mark.slow
def test_a_new_life_goes_on_where_the_last_one_was(peer: Peer, twelve_steps: Floats) -> None:
    peer.start()
    peer.train(steps=5)
    peer.close()
    peer.trained.tofile(peer.folder / "parameters")
    peer.start()
    peer.train(steps=7, changed=True)
    np.testing.assert_allclose(peer.trained, twelve_steps, atol=1e-6)
    peer.close()

    kept = peer.folder / "own" / "optimizer"
    kept.write_bytes(kept.read_bytes()[:-4])
    peer.start()
    peer.train(steps=1)
    assert "is damaged, so the optimizer is reset" in peer.close()


@pytest.mark.slow
def test_it_asks_for_samples_that_are_no_windows_of_the_text(peer: Peer) -> None:
    """As conversations are."""
    peer.run["text"]["samples"] = "given"
    assert peer.start()["samples"] == "given"
    values = np.random.default_rng(2).integers(0, tiny_text.VOCABULARY, (3, 2, 4, CONTEXT))
    assert peer.train(steps=3, samples=peer.give({"tokens": values, "targets": values}))["steps"] == 3


@pytest.mark.slow
def test_it_takes_given_samples_and_tells_their_gradient(peer: Peer) -> None:
    """Of a run without text."""
    del peer.run["text"]
    assert peer.start()["samples"] == "given"
    random = np.random.default_rng(2)
    values = random.integers(0, tiny_text.VOCABULARY, (3, 2, 4, CONTEXT))
    samples = {"tokens": values, "targets": values}
    trained = peer.train(steps=3, samples=peer.give(samples))
    assert (trained["steps"], trained["tokens"]) == (3, 3 * 8)

    peer.order(
        "gradient", changed=True, samples=peer.give({name: given[:1, :1] for name, given in samples.items()})
    )
    answer = peer.answer()
    module = tiny_text.TinyText()
    for slot, parameter in zip(peer.run["parameters"]["tensors"], module.parameters(), strict=True):
        part = peer.initial[slot["offset"] : slot["offset"] + parameter.numel()]
        parameter.data = from_numpy(part.copy()).view(parameter.shape)
    loss = tiny_text.loss(module, {name: from_numpy(given[0, 0]) for name, given in samples.items()})
    loss.backward()  # type: ignore[no-untyped-call]
    assert answer["loss"] == pytest.approx(loss.item())
    gradient = np.concatenate([_gradient(parameter) for parameter in module.parameters()])
    np.testing.assert_allclose(peer.trained, gradient, atol=1e-6)


@pytest.mark.slow
def test_processes_that_share_the_layers_of_a_graph_have_the_gradient_of_onnxruntime(peer: Peer) -> None:
    known = engine_run("gpt")
    peer.adopt(known.message)
    peer.start("--parallel=fsdp", "--checkpoint-activations", processes=2, model="graph")
    samples = {name: values[None, None].numpy() for name, values in known.batch.items()}
    peer.order("gradient", samples=peer.give(samples))
    assert peer.answer()["loss"] == pytest.approx(known.loss, rel=1e-5)
    expected = np.concatenate([part.flatten() for part in known.gradient.values()])
    np.testing.assert_allclose(peer.trained, expected, atol=1e-6)


def _gradient(parameter: Tensor) -> Floats:
    gradient = np.zeros(parameter.shape, np.float32) if parameter.grad is None else parameter.grad.numpy()
    return gradient.flatten()


@pytest.mark.slow
def test_it_ends_when_the_peer_is_gone(peer: Peer) -> None:
    peer.start()
    peer.order(steps=100_000)
    peer.hear()
    peer.hang_up()
    assert peer.program.wait(timeout=PATIENCE_SECONDS) != 0


@pytest.mark.slow
def test_it_says_what_cannot_be_trained(peer: Peer) -> None:
    peer.run["parameters"]["tensors"][0]["shape"] = [2]
    failed = peer.start()
    assert failed["kind"] == "failed"
    assert failed["message"] == "The run needs unused of shape [2], the model has [3]."


def _output_of(*command: str) -> str:
    environment = {"PYTHONPATH": str(PACKAGE)}
    ended = subprocess.run(
        [sys.executable, *command], capture_output=True, text=True, env=environment, check=False
    )
    assert ended.returncode != 0
    return ended.stderr


def test_people_are_told_what_is_missing() -> None:
    """Without site packages there is no PyTorch."""
    assert "torch is not installed. " in _output_of("-S", "-m", "murmuration_trainer")
    assert "murmur start --trainer torch" in _output_of("-m", "murmuration_trainer")
    assert "argument --samples: expected a positive integer, got 0" in _output_of(
        "-m", "murmuration_trainer", "--samples=0"
    )
