"""Builds modules without memory for their parameters, and gives them memory on a device."""

import ctypes
import platform
from collections.abc import Iterator
from contextlib import contextmanager

import torch
from torch import Tensor, nn
from torch.nn.modules.module import register_module_parameter_registration_hook
from torch.utils import swap_tensors

META = torch.device("meta")

M_MMAP_THRESHOLD = -3
"""From glibc's malloc.h."""


def return_freed_tensors() -> None:
    """By default glibc keeps blocks of up to 32 MiB in its heap, and fails to reuse the layers that FSDP gathers.

    Four ranks on the CPU then held 15 bytes per parameter each. Mapped blocks return to the system.
    """
    if platform.libc_ver()[0] == "glibc":
        ctypes.CDLL(None).mallopt(M_MMAP_THRESHOLD, 2**17)


def reallocate(tensor: Tensor, device: torch.device) -> None:
    """Replaces a tensor's data with uninitialized memory. It stays the same object, so tied weights stay tied."""
    empty = torch.empty_like(tensor.detach(), device=device)
    if isinstance(tensor, nn.Parameter):
        empty = nn.Parameter(empty, tensor.requires_grad)
    swap_tensors(tensor, empty)  # type: ignore[no-untyped-call]


@contextmanager
def parameters_on_meta() -> Iterator[None]:
    """Modules built within get parameters on the meta device. Their buffers keep their values."""

    def release(module: nn.Module, name: str, parameter: nn.Parameter) -> None:
        if not parameter.is_meta:
            reallocate(parameter, META)

    with register_module_parameter_registration_hook(release):
        yield


def place(module: nn.Module, device: torch.device) -> None:
    """Moves a module; tensors on the meta device get memory there, with any values."""
    for tensor in (*module.parameters(), *module.buffers()):
        if tensor.is_meta:
            reallocate(tensor, device)
    module.to(device)
