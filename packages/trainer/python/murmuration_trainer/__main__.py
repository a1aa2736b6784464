"""The program that a peer starts: `python -m murmuration_trainer`, or `torchrun … -m murmuration_trainer`."""

import gc
import os
import signal
import sys

from .errors import TrainerError, not_installed
from .options import parse_options


def main() -> None:
    """Trains for the peer whose socket is in MURMURATION_TRAINER until it has no more orders."""
    signal.signal(signal.SIGUSR1, signal.SIG_IGN)  # Until there is something to save.
    options = parse_options()
    # Threads that spin while they wait make steps on a busy processor five times as long.
    os.environ.setdefault("OMP_WAIT_POLICY", "PASSIVE")
    gc.disable()  # Until `start` has loaded PyTorch: collections would take a quarter of that time.
    try:
        from .start import start

        start(options)
    except ModuleNotFoundError as error:
        sys.exit(f"murmuration_trainer: {not_installed(error)}")
    except TrainerError as error:
        sys.exit(f"murmuration_trainer: {error}")


if __name__ == "__main__":
    main()
