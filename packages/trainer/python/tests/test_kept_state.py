"""What a new start of the trainer continues with."""

import json
import os
import signal
from pathlib import Path
from shutil import copy
from time import sleep, time
from typing import Any

import numpy as np
import pytest

from murmuration_trainer.options import parse_options
from murmuration_trainer.orders import Train, parse_order
from murmuration_trainer.ranks import Ranks
from murmuration_trainer.run import parse_run
from murmuration_trainer.trainer import Trainer

from .peer import MODEL, PATIENCE_SECONDS, Floats, Machine, Peer


def started(peer: Peer) -> Trainer:
    return Trainer(parse_run(peer.run), parse_options([f"--model={MODEL}"]), Ranks())


def train(peer: Peer, trainer: Trainer, steps: int, rate: float = 0.01) -> float | None:
    """Returns the loss, and leaves the result as the peer's parameters."""
    fields = {"kind": "train", "id": 1, "steps": steps, "learningRate": rate, "changed": True, "seconds": 60}
    order = parse_order(fields)
    assert isinstance(order, Train)
    loss = trainer.train(order, lambda _: True).loss
    peer.trained.tofile(peer.folder / "parameters")
    return loss


def saved_after(peer: Peer, steps: int) -> Path:
    trainer = started(peer)
    train(peer, trainer, steps)
    trainer.close()
    return peer.folder / "own" / "optimizer"


def facts_in(file: Path) -> Any:
    return json.loads(file.read_bytes()[:512])


def test_the_position_survives_without_a_save(peer: Peer) -> None:
    """At a rate of 0, the loss depends only on the batch."""
    killed = started(peer)
    train(peer, killed, 3, rate=0)
    assert not (peer.folder / "own" / "optimizer").exists()
    assert train(peer, started(peer), 1, rate=0) == train(peer, killed, 1, rate=0)


@pytest.mark.parametrize(("hours", "steps"), [(23, 2), (25, 3)])
def test_the_write_budget_counts_from_the_last_save(peer: Peer, hours: int, steps: int) -> None:
    file = saved_after(peer, 2)
    peer.run["dailyWrites"] = file.stat().st_size
    os.utime(file, (time() - 3600 * hours,) * 2)
    trainer = started(peer)
    train(peer, trainer, 1)
    trainer.keep(if_due=True)
    trainer._kept.wait()
    assert facts_in(file)["steps"] == steps


def test_the_state_of_version_0_8_0_is_restored(peer: Peer, twelve_steps: Floats) -> None:
    """The file is from `peer.start(); peer.train(steps=5); peer.close()` in that version's tests."""
    file = saved_after(peer, 5)
    file.with_name("position").unlink()
    copy(Path(__file__).with_name("optimizer-0.8.0.bin"), file)
    train(peer, started(peer), 7)
    np.testing.assert_allclose(peer.trained, twelve_steps, atol=1e-6)


def amend(peer: Peer, **follows: object) -> None:
    peer.run["run"]["follows"] = {"run": "first", **follows}
    peer.run.update(runId="second", seed="another seed")


def test_r606_an_amendment_keeps_the_optimizer_and_the_order(peer: Peer, twelve_steps: Floats) -> None:
    peer.run["runId"] = "first"
    saved_after(peer, 5)
    amend(peer)
    train(peer, started(peer), 7)
    np.testing.assert_allclose(peer.trained, twelve_steps, atol=1e-6)


@pytest.mark.parametrize("change", ["roll-back", "missed amendment", "optimizer", "layout"])
def test_r606_other_changes_reset_only_the_optimizer(
    peer: Peer, change: str, capsys: pytest.CaptureFixture[str]
) -> None:
    peer.run["runId"] = "earlier" if change == "missed amendment" else "first"
    saved_after(peer, 5)
    amend(peer, back=0 if change == "roll-back" else None)
    if change == "optimizer":
        peer.run["run"]["inner"]["optimizer"] = {"kind": "sgd", "momentum": 0.9, "nesterov": False}
    if change == "layout":
        peer.run["parameters"]["tensors"].reverse()
    facts = facts_in(saved_after(peer, 2))
    assert (facts["steps"], facts["position"]) == (2, 7 * 8)
    assert "damaged" not in capsys.readouterr().err


def signal_all_in_an_order(peer: Peer, number: signal.Signals) -> int:
    """Returns the steps of the order."""
    peer.order(steps=100_000, seconds=PATIENCE_SECONDS)
    assert peer.hear()["kind"] == "progress"
    for rank in (*peer.others, peer.program):
        assert rank.pid
        os.kill(rank.pid, number)
    steps: int = peer.answer()["steps"]
    return steps


@pytest.mark.slow
def test_sigusr1_saves_and_sigterm_saves_and_exits(peer: Peer) -> None:
    file = peer.folder / "own" / "optimizer"
    peer.start_machines("--parallel=fsdp", machines=[Machine(), Machine()])
    steps = signal_all_in_an_order(peer, signal.SIGUSR1)
    for _ in range(300):
        sleep(0 if file.exists() else 0.1)
    assert facts_in(file)["steps"] == steps

    steps += signal_all_in_an_order(peer, signal.SIGTERM)
    assert [rank.wait(PATIENCE_SECONDS) for rank in (peer.program, *peer.others)] == [0, 0]
    assert (facts_in(file)["steps"], facts_in(file)["position"]) == (steps, 8 * steps)


def test_a_state_is_written_once(peer: Peer) -> None:
    """A signal reaches the trainer both directly and through the peer."""
    trainer = started(peer)
    train(peer, trainer, 1)
    trainer.close()
    (file := peer.folder / "own" / "optimizer").unlink()
    trainer.close()
    assert not file.exists()
