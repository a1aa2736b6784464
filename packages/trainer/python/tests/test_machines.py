"""The whole program on several nodes, which are processes on loopback."""

import numpy as np
import pytest

from .peer import Floats, Machine, Peer

pytestmark = pytest.mark.slow


def test_uneven_shards_of_two_machines_reach_the_files(peer: Peer, twelve_steps: Floats) -> None:
    """Three ranks save an optimizer that two others restore."""
    peer.start_machines("--parallel=fsdp", machines=[Machine(2), Machine()])
    peer.train(steps=5)
    peer.close()
    peer.trained.tofile(peer.folder / "parameters")
    peer.start_machines("--parallel=fsdp", machines=[Machine(), Machine()])
    peer.train(steps=7, changed=True)
    np.testing.assert_allclose(peer.trained, twelve_steps, atol=1e-5)
