"""Finds the run's tensors in a model, through wrappers, PEFT, and the renaming and fusing of `transformers`."""

import re
import sys
from bisect import bisect_right
from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from itertools import accumulate
from math import isclose
from typing import Any

import torch
from torch import Tensor, nn
from torch.overrides import TorchFunctionMode

from ..errors import TrainerError
from .folder import RunTensor

_WRAPPERS = re.compile(r"(?<![^.])(_orig_mod|_checkpoint_wrapped_module|base_layer)\.")
_ADAPTER = re.compile(r"(\.lora_\w+)\.\w+(?=\.|$)|\.modules_to_save\.\w+")
_OUR_ADAPTER = re.compile(r"lora\.(.+)\.weight\.([ab])")

Rename = Callable[[str], str | None]


@dataclass(frozen=True)
class Place:
    """A tensor of the run, as a box in a tensor of the model."""

    index: int
    weight: Tensor
    start: tuple[int, ...]
    """In each dimension of `weight`."""
    dimensions: tuple[int | None, ...]
    """That of `weight` for each dimension of the run's tensor; none for a size of 1."""


class _KeepViews(TorchFunctionMode):
    def __torch_function__(self, function: Any, _: Any, args: Any = (), kwargs: Any = None) -> Any:
        return args[0] if function in (Tensor.contiguous, Tensor.clone) else function(*args, **kwargs or {})


def _plain(name: str) -> str:
    return _ADAPTER.sub(lambda found: found[1] or "", _WRAPPERS.sub("", name))


def _pretrained_in(model: nn.Module) -> dict[str, Any]:
    """The outermost models of `transformers`, by the prefix of their weights' names."""
    found: dict[str, Any] = {}
    if "transformers.modeling_utils" in sys.modules:
        for name, module in model.named_modules():
            prefix = _plain(f"{name}.").lstrip(".")
            is_pretrained = isinstance(module, sys.modules["transformers.modeling_utils"].PreTrainedModel)
            if is_pretrained and not prefix.startswith(tuple(found)):
                found[prefix] = module
    return found


def _as_saved(pretrained: Mapping[str, Any], views: Mapping[str, Tensor]) -> dict[str, Tensor]:
    """The same views as `save_pretrained` would name and cut them: it saves fused experts one by one."""
    conversions = sys.modules.get("transformers.core_model_loading")
    saved: dict[str, Tensor] = {}
    for prefix, module in pretrained.items() if conversions else ():
        own = {name.removeprefix(prefix): view for name, view in views.items() if name.startswith(prefix)}
        with _KeepViews():
            reverted = conversions.revert_weight_conversion(module, own)  # type: ignore[union-attr]
        saved |= {prefix + name: view for name, view in reverted.items()}
    return saved


def _prefix_of(wanted: set[str], names: Sequence[str], trained: set[str]) -> str:
    """What wrappers have put before the names. A frozen copy of the model, as in DPO, loses to the trained one."""
    votes: Counter[str] = Counter()
    for name in names:
        for cut in (0, *(dot.end() for dot in re.finditer(r"\.", name))):
            if name[cut:] in wanted:
                votes[name[:cut]] += 3 if name in trained else 2
    return max(votes, key=lambda prefix: (votes[prefix], -len(prefix)), default="")


def _place(index: int, view: Tensor, offset: int, weight: Tensor) -> Place | None:
    """None unless the view, which begins `offset` values into the weight, is a box of it."""
    shape = tuple(weight.shape) or (1,)
    strides = torch.empty(shape, device="meta").stride()
    by_stride = {stride: at for at, stride in enumerate(strides) if shape[at] > 1}
    start = tuple(offset // stride % size for stride, size in zip(strides, shape, strict=True))
    dimensions = []
    for size, stride in zip(view.shape, view.stride(), strict=True):
        at = by_stride.get(stride) if size > 1 else None
        if size > 1 and (at is None or start[at] + size > shape[at]):
            return None
        dimensions.append(at)
    return Place(index, weight, start, tuple(dimensions))


def _check_scale(model: nn.Module, tensors: Sequence[RunTensor]) -> None:
    wanted = {tensor.scale for tensor in tensors if tensor.scale}
    for name, module in model.named_modules() if wanted else ():
        for scale in module.scaling.values() if hasattr(module, "lora_B") else ():
            if not any(isclose(scale, each, rel_tol=1e-4) for each in wanted):
                raise TrainerError(
                    f"{name} scales its LoRA adapter by {scale:g}, but the run by {max(wanted):g}. "
                    f"Set lora_alpha to {max(wanted):g} times r."
                )


def find_places(
    model: nn.Module, updated: Sequence[Tensor], tensors: Sequence[RunTensor], rename: Rename | None
) -> tuple[list[Place], set[int]]:
    """The run's tensors that this rank's model has, and the indices of those that it may lack.

    Raises `TrainerError` for a wrong shape, and for a trained parameter that the run lacks.
    """
    named = [*model.named_parameters(remove_duplicate=False), *model.named_buffers(remove_duplicate=False)]
    weights = {_plain(name): weight for name, weight in named}
    trained_ids = {id(each) for each in updated if each.requires_grad}
    if not set(map(id, updated)) <= set(map(id, weights.values())):
        raise TrainerError(
            "The optimizer updates tensors that are not the model's parameters, such as master weights. "
            "Pass the whole model, and an optimizer of its own parameters (DDP or FSDP2)."
        )
    # Stand-ins without memory. All are views of one tensor, so any view of them shows where it lies.
    owners = list(weights.values())
    starts = [0, *accumulate(weight.numel() for weight in owners)]
    whole = torch.empty(starts[-1], device="meta")
    views = {
        name: whole[starts[at] : starts[at + 1]].view(owners[at].shape) for at, name in enumerate(weights)
    }
    pretrained = _pretrained_in(model)
    views |= {name: view for name, view in _as_saved(pretrained, views).items() if view._base is whole}
    owner_of = {name: bisect_right(starts, view.storage_offset()) - 1 for name, view in views.items()}

    def own_name(name: str) -> str | None:
        adapter = _OUR_ADAPTER.fullmatch(name)
        return (
            rename(name) if rename else f"{adapter[1]}.lora_{adapter[2].upper()}.weight" if adapter else name
        )

    wanted = [own_name(tensor.name) for tensor in tensors]
    is_trained = {name for name, at in owner_of.items() if at < len(owners) and id(owners[at]) in trained_ids}
    prefix = _prefix_of({name for name in wanted if name}, list(views), is_trained)
    unused = [
        each for model in pretrained.values() for each in model._keys_to_ignore_on_load_unexpected or ()
    ]
    places, optional, covered = [], set(), Counter[int]()
    for index, (tensor, name) in enumerate(zip(tensors, wanted, strict=True)):
        if name is None or (name := prefix + name) not in views:
            if name is None or any(re.search(pattern, name) for pattern in unused):
                optional.add(index)
            continue
        view, owner = views[name], owner_of[name]
        view = view.T if _OUR_ADAPTER.fullmatch(tensor.name) else view
        place = _place(index, view, int(view.storage_offset()) - starts[owner], owners[owner])
        if tuple(view.shape) != tensor.shape and _OUR_ADAPTER.fullmatch(tensor.name):
            raise TrainerError(
                f"{name} has the shape {list(view.T.shape)}, but the run's adapter has {list(tensor.shape[::-1])}. "
                f"Use the run's base model, and r={min(tensor.shape)}."
            )
        if tuple(view.shape) != tensor.shape or not place:
            raise TrainerError(
                f"{name} has the shape {list(view.shape)}, but the run's {tensor.name} has {list(tensor.shape)}. "
                "Load the run's model: `murmur export FOLDER` writes it."
            )
        places.append(place)
        covered[id(place.weight)] += view.numel()
    for name, weight in weights.items():
        if id(weight) in trained_ids and covered[id(weight)] < weight.numel():
            raise TrainerError(
                f"The optimizer trains {name}, which the run does not have. Its first tensor is {tensors[0].name}. "
                "Load the run's model, freeze this parameter, or pass `rename` to `attach`."
            )
    _check_scale(model, tensors)
    return places, optional
