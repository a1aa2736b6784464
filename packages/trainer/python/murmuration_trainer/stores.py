"""PyTorch's key-value stores. `torch.distributed` exports them at run time, but not to type checkers."""

from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from torch._C._distributed_c10d import PrefixStore, Store, TCPStore
else:
    from torch.distributed import PrefixStore, Store, TCPStore

__all__ = ["PrefixStore", "Store", "TCPStore"]
