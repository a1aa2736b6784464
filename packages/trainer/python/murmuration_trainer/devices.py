"""The device of a rank, and what the ranks must know about each other's."""

import os
import socket
from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass

import torch

from .errors import TrainerError

APPLE_GPU = "Apple GPU (MPS)"


@dataclass(frozen=True)
class DeviceFacts:
    """One rank's device."""

    host: str
    type: str
    name: str
    memory: int
    """Bytes. Ranks on a CPU divide their machine's memory."""
    has_bf16: bool
    gpu: str | None = None
    """Tells apart the GPUs of a host, whichever of them a rank sees."""


def find_gpus() -> tuple[str, int]:
    """The type and number of this machine's GPUs; `cpu` and 0 without any."""
    accelerator = torch.accelerator.current_accelerator() if torch.accelerator.is_available() else None
    return (accelerator.type, torch.accelerator.device_count()) if accelerator else ("cpu", 0)


def choose_device(wish: str, gpus: tuple[str, int], *, local_rank: int, ranks: int) -> torch.device:
    """The device for `--device`. `auto` leaves MPS to a single rank: it has no collectives."""
    found, count = gpus
    if wish == "cpu" or (wish == "auto" and (found == "cpu" or (found == "mps" and ranks > 1))):
        return torch.device("cpu")
    if wish not in ("auto", found):
        raise TrainerError(
            f"--device {wish}: PyTorch {torch.__version__} finds no such device. "
            "Check the driver and the build of PyTorch, or pass --device cpu."
        )
    if found == "mps" and ranks > 1:
        raise TrainerError("--device mps supports a single process. Omit --launch, or pass --device cpu.")
    if found == "cuda" and count == 1:
        return torch.device(found, 0)  # As under `srun --gpus-per-task 1`. `check_alike` finds a shared GPU.
    if local_rank >= count:
        raise _too_many_ranks(socket.gethostname(), count)
    return torch.device(found, local_rank)


def _too_many_ranks(host: str, gpus: int) -> TrainerError:
    return TrainerError(f"{host} has more ranks than GPUs. Pass --nproc-per-node {gpus} to torchrun there.")


def facts_of(device: torch.device) -> DeviceFacts:
    """Describes the current device."""
    host = socket.gethostname()
    if device.type == "cuda":
        gpu = torch.cuda.get_device_properties(device)
        has_bf16 = torch.cuda.is_bf16_supported(including_emulation=False)
        return DeviceFacts(host, device.type, gpu.name, gpu.total_memory, has_bf16, str(gpu.uuid))
    memory = os.sysconf("SC_PAGE_SIZE") * os.sysconf("SC_PHYS_PAGES")
    name = APPLE_GPU if device.type == "mps" else device.type.upper()
    return DeviceFacts(host, device.type, name, memory // int(os.environ.get("LOCAL_WORLD_SIZE", "1")), False)


def check_alike(devices: Sequence[DeviceFacts]) -> None:
    """Raises `TrainerError` unless all ranks have the same type of device, and no two share a GPU."""
    first = devices[0]
    for each in devices:
        if each.type != first.type:
            raise TrainerError(
                f"{first.host} would train on {first.name}, but {each.host} on {each.name}. "
                "Check the driver and the build of PyTorch on both."
            )
    gpus = Counter((each.host, each.gpu) for each in devices if each.gpu)
    for (host, _), ranks in gpus.items():
        if ranks > 1:
            raise _too_many_ranks(host, sum(other == host for other, _ in gpus))


def uses_bf16(precision: str, devices: Sequence[DeviceFacts]) -> bool:
    """Resolves `--precision`, alike for all ranks."""
    return precision == "bf16" or (precision == "auto" and all(each.has_bf16 for each in devices))
