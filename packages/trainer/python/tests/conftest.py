"""Fixtures of the tests that start the whole program."""

from collections.abc import Iterator
from pathlib import Path

import pytest
import torch

from .peer import Floats, Peer


@pytest.fixture(autouse=True)
def seeded() -> None:
    torch.manual_seed(1)


@pytest.fixture
def peer(tmp_path: Path) -> Iterator[Peer]:
    """A peer whose trainer ends with the test."""
    peer = Peer(tmp_path)
    yield peer
    if hasattr(peer, "program"):
        peer.end()


@pytest.fixture(scope="session")
def twelve_steps(tmp_path_factory: pytest.TempPathFactory) -> Floats:
    """What they lead to in one process."""
    peer = Peer(tmp_path_factory.mktemp("one"))
    peer.forks = False
    peer.start()
    peer.train(steps=12)
    peer.close()
    return peer.trained


def pytest_sessionfinish(session: pytest.Session) -> None:
    """A skipped test fails the run: everything that these tests need is installed for them."""
    reporter = session.config.pluginmanager.get_plugin("terminalreporter")
    if reporter and reporter.stats.get("skipped"):
        session.exitstatus = pytest.ExitCode.TESTS_FAILED
