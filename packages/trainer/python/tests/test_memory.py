"""Peak resident memory of each rank, in bytes per parameter, beyond that for a model of a few layers."""

import re
from collections.abc import Iterable, Sequence
from pathlib import Path

import numpy as np
import onnx
import pytest

from . import deep_text
from .peer import PATIENCE_SECONDS, Machine, Peer, tensors_of

pytestmark = pytest.mark.slow

LAYERS = 64

MODEL = """
import ctypes, multiprocessing.util, sys
from murmuration_trainer.place import return_freed_tensors
from tests.deep_text import blocks, build, loss, parameters

return_freed_tensors()
MCL_CURRENT, MCL_ONFAULT = 1, 4
ctypes.CDLL(None).mlockall(MCL_CURRENT | MCL_ONFAULT)
multiprocessing.util.Finalize(None, lambda: sys.stderr.write(open("/proc/self/status").read()), exitpriority=0)
"""
"""Prints its own peak at its exit, where a fork of Python 3.12 ignores `atexit`.

The peak includes 300 MB of libraries, which the kernel may reclaim unless they are locked. Only root may lock so much.
A lone rank leaves freed tensors in glibc's heap, where they would add up to 2 bytes per parameter by chance.
"""


def largest_peak(statuses: Iterable[str]) -> int:
    return 1024 * max(int(re.findall(r"VmHWM:\s*(\d+)", status)[0]) for status in statuses)


def peaks_of(folder: Path, layers: int, machines: Sequence[Machine]) -> np.ndarray:
    """The largest peak of any rank: when the trainer is ready, and after two orders and a saved optimizer."""
    folder.mkdir()
    peer = Peer(folder)
    shapes = deep_text.shapes(layers)
    length = sum(rows * columns for rows, columns in shapes.values())
    values = (np.random.default_rng(1).random(length, np.float32) - 0.5) / 10
    for name in ("parameters", "trained", "moments"):
        values.tofile(folder / name)
    onnx.save(deep_text.graph(layers), str(folder / "graph.onnx"))
    peer.run["parameters"].update(length=length, tensors=tensors_of(shapes))
    peer.run["run"]["inner"]["accumulate"] = 1
    (model := folder / "model.py").write_text(MODEL)
    try:
        assert peer.start_machines("--parallel=fsdp", machines=machines, model=model)["kind"] == "ready"
        ranks = [peer.program, *peer.others]
        ready = largest_peak(Path(f"/proc/{rank.pid}/status").read_text() for rank in ranks)
        assert peer.train(steps=1)["steps"] == peer.train(steps=1, changed=True, moments=True)["steps"] == 1
        peer.say({"kind": "close"})
        ended = largest_peak(rank.communicate(timeout=PATIENCE_SECONDS)[1] for rank in ranks)
        assert (folder / "own" / "optimizer").stat().st_size > 8 * length
        return np.array([ready, ended])
    finally:
        peer.end()


def bytes_per_parameter(folder: Path, machines: Sequence[Machine]) -> list[float]:
    small, large = (peaks_of(folder / str(layers), layers, machines) for layers in (8, 8 + LAYERS))
    return list((large - small) / (LAYERS * deep_text.WIDTH**2))


def test_one_rank_holds_weights_gradients_and_two_moments(tmp_path: Path) -> None:
    ready, ended = bytes_per_parameter(tmp_path, [Machine()])
    print(f"{ready=:.1f} {ended=:.1f}")
    assert ready < 9 and 15 < ended < 17


def test_no_rank_holds_the_whole_of_a_sharded_model(tmp_path: Path) -> None:
    """A whole model has 4 bytes per parameter. A rank's quarter has 2 with gradients, and 4 with moments."""
    ready, ended = bytes_per_parameter(tmp_path, [Machine(2), Machine(2)])
    print(f"{ready=:.1f} {ended=:.1f}")
    assert ready < 3 and 3.5 < ended < 5.5
