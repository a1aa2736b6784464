"""ONNX's operators in PyTorch, in their forms since operator set 18: one table, a file for each family."""

from .activations import activations
from .arithmetic import arithmetic
from .attention import attentions
from .constants import constants
from .fused import fused
from .indexing import indexing
from .layout import layout
from .losses import losses
from .microsoft_attention import microsoft_attentions
from .normalizations import normalizations
from .operator import Operator
from .products import products
from .recurrent import recurrent
from .reductions import reductions
from .resizing import resizing
from .windows import windows

_entries = {
    **activations,
    **arithmetic,
    **attentions,
    **constants,
    **fused,
    **indexing,
    **layout,
    **losses,
    **microsoft_attentions,
    **normalizations,
    **products,
    **recurrent,
    **reductions,
    **resizing,
    **windows,
}
operators = {name: each if isinstance(each, Operator) else Operator(each) for name, each in _entries.items()}
