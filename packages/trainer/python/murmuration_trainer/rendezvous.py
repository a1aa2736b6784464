"""Connects the ranks: a roll call through the rendezvous store, then gloo on the right interface."""

import json
import os
import socket
from dataclasses import asdict, dataclass, replace
from datetime import timedelta
from hashlib import sha256
from pathlib import Path

import torch.distributed as dist

from .errors import TrainerError, summary_of
from .failures import Failures
from .interfaces import address_toward, interface_toward
from .ranks import SILENCE

INTERFACE = "GLOO_SOCKET_IFNAME"

STORE_TIMEOUT = timedelta(minutes=2)
"""A store that is silent for so long is gone with its machine."""

CONNECT_SECONDS = 30
"""All ranks are running by then, and only open TCP connections. Each rank adds a little."""

CONNECT_SECONDS_PER_RANK = 0.25


@dataclass(frozen=True)
class _Member:
    """A rank's answer to the roll call."""

    host: str
    is_on_first_machine: bool
    source: str
    """The hash of its code."""
    address: str | None
    """Of its connections to the first machine."""
    configured: str | None
    """The interface that the user has set."""
    routed: str | None = None
    """The interface that leads to the other machines."""


def connect_ranks(failures: Failures, timeout: timedelta) -> None:
    """Creates the default process group, if there are several ranks. All must start within `timeout`."""
    if int(os.environ.get("WORLD_SIZE", "1")) == 1:
        return
    try:
        shared, rank, count = next(dist.rendezvous("env://", timeout=timeout))
    except dist.DistStoreError as error:
        raise TrainerError(f"Some ranks did not start. Check the launcher. {summary_of(error)}") from error
    master = os.environ["MASTER_ADDR"]
    prefix = f"murmuration/{os.environ.get('TORCHELASTIC_RESTART_COUNT', '0')}"
    client = dist.TCPStore(master, int(os.environ["MASTER_PORT"]), timeout=STORE_TIMEOUT)
    failures.watch(dist.PrefixStore(prefix, client))
    store = dist.PrefixStore(prefix, shared)

    own = _Member(
        host=socket.gethostname(),
        is_on_first_machine=rank == int(os.environ.get("LOCAL_RANK", "0")),
        source=_source_hash(),
        address=address_toward(master),
        configured=os.environ.get(INTERFACE) or None,
    )
    members = _roll_call(dist.PrefixStore("started", store), own, rank, count, timeout)
    _check_sources(members)
    # gloo would take the address of the host's name, which is loopback on Debian and Ubuntu. So is
    # MASTER_ADDR on the first machine, which therefore takes its route to another one.
    other = next((each.address for each in members if not each.is_on_first_machine), "127.0.0.1")
    own = replace(own, routed=interface_toward(other if own.is_on_first_machine else master))
    members = _roll_call(dist.PrefixStore("routed", store), own, rank, count, timeout)
    if interface := own.configured or own.routed:
        os.environ[INTERFACE] = interface

    problem = _connection_problem(members)
    seconds = CONNECT_SECONDS + CONNECT_SECONDS_PER_RANK * count
    shared.set_timeout(SILENCE)
    try:
        with failures.deadline(seconds, TrainerError(f"{problem} No connection after {seconds:.0f} s.")):
            dist.init_process_group("gloo", store=store, rank=rank, world_size=count, timeout=SILENCE)
            dist.barrier()
    except RuntimeError as error:
        raise TrainerError(f"{problem} {summary_of(error)}") from error


def _roll_call(store: dist.Store, own: _Member, rank: int, count: int, timeout: timedelta) -> list[_Member]:
    keys = [str(each) for each in range(count)]
    store.set(str(rank), json.dumps(asdict(own)))
    try:
        store.wait(keys, timeout)
    except dist.DistStoreError:
        missing = [key for key in keys if not store.check([key])]
        if missing:
            raise TrainerError(
                f"{len(missing)} of {count} ranks did not start within {timeout.total_seconds():.0f} s "
                f"(rank {', '.join(missing[:8])}{', …' if missing[8:] else ''}). See the output on their nodes."
            ) from None
    return [_Member(**json.loads(value)) for value in store.multi_get(keys)]


def _source_hash() -> str:
    files = sorted(Path(__file__).parent.rglob("*.py"))
    return sha256(b"".join(file.read_bytes() for file in files)).hexdigest()


def _check_sources(members: list[_Member]) -> None:
    for each in members:
        if each.source != members[0].source:
            raise TrainerError(
                f"{each.host} has another version of the trainer than {members[0].host}. "
                "Install the package that `murmur trainer` prints on every node."
            )


def _connection_problem(members: list[_Member]) -> str:
    """The likeliest cause and its remedy, should gloo fail to connect."""
    for each in members:
        if each.configured and each.routed and each.routed not in each.configured.split(","):
            return (
                f"The ranks cannot connect: {INTERFACE} is {each.configured} on {each.host}, but the route "
                f"to the other ranks uses {each.routed}. Unset it there."
            )
    return (
        f"The ranks cannot connect. Allow all TCP ports between the nodes, or set {INTERFACE} "
        "to another interface on each."
    )
