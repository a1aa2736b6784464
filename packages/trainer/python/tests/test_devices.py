"""What depends on GPUs, as far as a CPU can show it."""

from collections.abc import Callable
from dataclasses import replace
from shutil import copy
from typing import Any

import numpy as np
import pytest
import torch
from torch.overrides import TorchFunctionMode

from murmuration_trainer.choose_model import choose_model
from murmuration_trainer.devices import DeviceFacts, check_alike, choose_device, uses_bf16
from murmuration_trainer.errors import TrainerError
from murmuration_trainer.operators import operators
from murmuration_trainer.operators.attention import attend
from murmuration_trainer.options import parse_options
from murmuration_trainer.orders import Evaluate, Gradient, parse_order
from murmuration_trainer.ranks import Ranks
from murmuration_trainer.run import TensorSlot, parse_run
from murmuration_trainer.sharding import is_sharded
from murmuration_trainer.trainer import Trainer

from .engine_runs import engine_run
from .peer import CONTEXT, MODEL, Peer

H100 = DeviceFacts("one", "cuda", "H100", 80 * 2**30, has_bf16=True)
T4 = DeviceFacts("two", "cuda", "T4", 16 * 2**30, has_bf16=False)


def test_frozen_weights_and_the_smallest_gpu_decide_on_sharding(peer: Peer) -> None:
    run = parse_run(peer.run)
    adapters = replace(run, frozen=replace(run.parameters, tensors=(TensorSlot("base", (3 * 10**9,), 0),)))
    assert not is_sharded("auto", run, [H100, T4])
    assert not is_sharded("auto", adapters, [H100, H100])
    assert is_sharded("auto", adapters, [H100, T4])


def test_bf16_needs_all_gpus() -> None:
    assert uses_bf16("auto", [H100, H100])
    assert not uses_bf16("auto", [H100, T4])


def test_a_node_without_a_gpu_is_named() -> None:
    with pytest.raises(TrainerError, match="one would train on H100, but two on CPU"):
        check_alike([H100, replace(T4, type="cpu", name="CPU")])


def test_ranks_may_not_share_a_gpu() -> None:
    first, second = replace(H100, gpu="first"), replace(H100, gpu="second")
    check_alike([first, second])
    with pytest.raises(TrainerError, match=r"one has more ranks than GPUs\. Pass --nproc-per-node 2"):
        check_alike([first, second, second])


@pytest.mark.parametrize(
    ("wish", "gpus", "ranks", "device"),
    [
        ("auto", ("cuda", 2), 2, "cuda:1"),
        ("auto", ("cuda", 1), 2, "cuda:0"),
        ("cpu", ("cuda", 2), 2, "cpu"),
        ("auto", ("mps", 1), 1, "mps:0"),
        ("auto", ("mps", 1), 2, "cpu"),
        ("cpu", ("mps", 1), 1, "cpu"),
    ],
)
def test_choose_device(wish: str, gpus: tuple[str, int], ranks: int, device: str) -> None:
    assert str(choose_device(wish, gpus, local_rank=ranks - 1, ranks=ranks)) == device


def test_choose_device_refuses_what_is_missing() -> None:
    with pytest.raises(TrainerError, match="finds no such device"):
        choose_device("cuda", ("cpu", 0), local_rank=0, ranks=1)
    with pytest.raises(TrainerError, match="Pass --nproc-per-node 4"):
        choose_device("auto", ("cuda", 4), local_rank=4, ranks=8)


class Calls(TorchFunctionMode):
    """Records the arguments of one of PyTorch's functions."""

    def __init__(self, name: str) -> None:
        super().__init__()
        self.name = name
        self.seen: list[tuple[Any, Any]] = []

    def __torch_function__(
        self, function: Callable[..., Any], types: object, given: Any = (), named: Any = None
    ) -> Any:
        if function.__name__ == self.name:
            self.seen.append((given, named))
        return function(*given, **named or {})


def test_recurrent_layers_run_in_the_mode_that_cudnn_differentiates() -> None:
    with Calls("lstm") as calls:
        operators["LSTM"].compute(torch.ones(3, 1, 2), torch.ones(1, 8, 2), torch.ones(1, 8, 2))
    [((*_, dropout, train, _, _), _)] = calls.seen
    assert (dropout, train) == (0, True)


def test_attention_never_combines_a_mask_with_grouped_heads() -> None:
    query, key = torch.randn(1, 4, 3, 2), torch.randn(1, 2, 3, 2)
    with Calls("scaled_dot_product_attention") as calls:
        masked = attend(query, key, key, mask=torch.ones(3, 3, dtype=torch.bool).tril())
        causal = attend(query, key, key, causal=True)
    assert [named["enable_gqa"] for _, named in calls.seen] == [False, True]
    torch.testing.assert_close(masked, causal)


def test_float32_passes_use_no_grouped_heads(peer: Peer) -> None:
    known = engine_run("qwen3")
    peer.adopt(known.message)
    peer.run["text"] = {**peer.run["text"], "samples": "given"}
    run, options = parse_run(peer.run), parse_options(["--model=transformers"])
    trainer = Trainer(run, options, Ranks())
    copy(run.parameters.file, run.trained)
    samples = peer.give({name: values[None, None].numpy() for name, values in known.batch.items()})
    fields = {"id": 1, "changed": True, "samples": samples, "results": str(peer.folder / "results")}
    order = parse_order({"kind": "evaluate", "outputs": ["loss"], **fields})
    assert isinstance(order, Evaluate)
    with Calls("scaled_dot_product_attention") as calls:
        assert choose_model(run, options, Ranks()) == "transformers"
        trainer.evaluator.evaluate(order)
    assert {named["enable_gqa"] for (query, *_), named in calls.seen if not query.is_meta} == {False}
    assert np.fromfile(order.results, np.float32) == pytest.approx([known.loss], rel=1e-4)


@pytest.mark.parametrize("mode", ["nearest", "linear"])
def test_resize_puts_no_float64_on_the_device(mode: str) -> None:
    class LikeMps(TorchFunctionMode):
        def __torch_function__(
            self, function: Callable[..., Any], types: object, given: Any = (), named: Any = None
        ) -> Any:
            result = function(*given, **named or {})
            assert not (isinstance(result, torch.Tensor) and result.is_meta and result.dtype == torch.float64)
            return result

    with LikeMps():
        resized = operators["Resize"].compute(torch.ones(3, 4, device="meta"), sizes=[6, 2], mode=mode)
    assert resized.shape == (6, 2)


def test_a_gradient_keeps_to_the_micro_batch(peer: Peer) -> None:
    values = np.arange(4 * CONTEXT).reshape(1, 1, 4, CONTEXT)
    samples = peer.give({"tokens": values, "targets": values})
    order = parse_order({"kind": "gradient", "id": 1, "changed": True, "samples": samples})
    assert isinstance(order, Gradient)
    gradients = []
    for options, sizes in (([], [4]), (["--micro-batch=2"], [2, 2])):
        trainer = Trainer(parse_run(peer.run), parse_options([f"--model={MODEL}", *options]), Ranks())
        with Calls("embedding") as calls:
            trainer.gradient(order)
        assert [len(given[0]) for given, _ in calls.seen] == sizes
        gradients.append(peer.trained)
    np.testing.assert_allclose(*gradients, atol=1e-6)
