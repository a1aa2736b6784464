"""The life of one rank: connect to the peer and the other ranks, serve orders, and exit."""

import atexit
import gc
import os
import re
from contextlib import nullcontext
from datetime import timedelta

from .connection import Connection
from .errors import TrainerError, summary_of
from .failures import Failures
from .options import Options
from .ranks import Ranks
from .rendezvous import connect_ranks
from .run import parse_run

START_TIMEOUT = timedelta(minutes=10)
"""For all ranks to start: Python may load from a slow network drive."""

SELF_TEST_TIMEOUT = timedelta(seconds=60)
"""The same for a user who waits at a terminal, and the limit of the first collective."""

SLURM_PORTS = range(20_000, 30_000)
"""Below Linux's ephemeral ports. Jobs that share a node take different ones."""

DEVICE_REMEDY = (
    "Set NCCL_DEBUG=INFO for details. Check NCCL_SOCKET_IFNAME, and the size of /dev/shm in containers."
)


def _adopt_slurm() -> None:
    """Gives a task of `srun` the variables of `torchrun`. A batch script has SLURM_PROCID too, but is no step."""
    environment = os.environ
    if "RANK" in environment or "SLURM_STEP_NUM_TASKS" not in environment:
        return
    environment.update(
        RANK=environment["SLURM_PROCID"],
        LOCAL_RANK=environment["SLURM_LOCALID"],
        WORLD_SIZE=environment["SLURM_STEP_NUM_TASKS"],
        LOCAL_WORLD_SIZE=re.split(r"\D", environment["SLURM_STEP_TASKS_PER_NODE"])[0],
    )
    environment.setdefault("MASTER_ADDR", environment["SLURM_LAUNCH_NODE_IPADDR"])
    environment.setdefault(
        "MASTER_PORT", str(SLURM_PORTS[int(environment["SLURM_JOB_ID"]) % len(SLURM_PORTS)])
    )


def start(options: Options) -> None:
    """Trains until the peer closes the trainer. Any failure ends the process, with a report."""
    _adopt_slurm()
    # Custom models and FSDP take frozen weights as float32.
    reads_quantized = options.model in ("auto", "graph") and options.parallel in ("auto", "ddp")
    connection = Connection(reads_quantized=reads_quantized) if os.environ.get("RANK", "0") == "0" else None
    failures = Failures(connection)
    try:
        received = parse_run(connection.next()) if connection else None
        is_self_test = bool(received and received.is_self_test)
        connect_ranks(failures, SELF_TEST_TIMEOUT if is_self_test else START_TIMEOUT)
        ranks = Ranks(options.device)
        _connect_devices(ranks, failures, is_self_test)
        # Imported here, so that a package which another node lacks is reported to the peer.
        from .serve import serve

        gc.freeze()
        atexit.register(gc.unfreeze)  # Otherwise Triton reports its frozen objects as leaks.
        gc.enable()
        serve(ranks.share(received), ranks.share(options), ranks, connection)
        failures.finish()
        ranks.close()
    except Exception as error:
        failures.exit(error)


def _connect_devices(ranks: Ranks, failures: Failures, is_self_test: bool) -> None:
    """NCCL connects during its first collective."""
    hangs = TrainerError(f"The first all-reduce between the devices hangs. {DEVICE_REMEDY}")
    try:
        with failures.deadline(SELF_TEST_TIMEOUT.total_seconds(), hangs) if is_self_test else nullcontext():
            ranks.connect_devices()
    except RuntimeError as error:
        if ranks.device.type != "cuda":
            raise
        raise TrainerError(f"The first all-reduce failed: {summary_of(error)}. {DEVICE_REMEDY}") from error
