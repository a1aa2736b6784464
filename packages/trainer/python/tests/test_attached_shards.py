"""Whatever a model's wrappers and layout, its ranks read the run's values, and write each value of a change once."""

import json
from functools import partial
from itertools import accumulate

import pytest
import torch
import torch.distributed as dist
import transformers
from peft import LoraConfig, get_peft_model
from safetensors.torch import load_file
from torch import nn
from torch.distributed.device_mesh import init_device_mesh
from torch.distributed.fsdp import fully_shard
from torch.distributed.tensor import DTensor, Shard, distribute_tensor
from torch.distributed.tensor.parallel import ColwiseParallel, RowwiseParallel, parallelize_module

from murmuration_trainer.attached import shard
from murmuration_trainer.attached.folder import RunTensor
from murmuration_trainer.attached.names import find_places
from murmuration_trainer.errors import TrainerError

SIZES = {
    "vocab_size": 50,
    "hidden_size": 16,
    "intermediate_size": 24,
    "num_hidden_layers": 1,
    "num_attention_heads": 2,
}
KINDS = {
    "qwen3_moe": {
        "num_experts": 3,
        "num_experts_per_tok": 2,
        "moe_intermediate_size": 6,
        "num_key_value_heads": 2,
    },
    "mixtral": {"num_local_experts": 3, "num_key_value_heads": 2},
    "gpt_oss": {"num_local_experts": 3, "num_experts_per_tok": 2, "head_dim": 8, "num_key_value_heads": 2},
    "llama": {"tie_word_embeddings": True},
}


def model_of(kind, seed=0):
    torch.manual_seed(seed)
    return transformers.AutoModelForCausalLM.from_config(
        transformers.AutoConfig.for_model(kind, **SIZES, **KINDS[kind])
    )


def saved(model, folder):
    model.save_pretrained(folder)
    return load_file(next(folder.glob("*.safetensors")))


def tensors_of(weights, scale=None):
    offsets = list(accumulate((each.numel() for each in weights.values()), initial=0))[:-1]
    return [
        RunTensor(name, tuple(each.shape), at, scale)
        for (name, each), at in zip(weights.items(), offsets, strict=True)
    ]


def flat(weights):
    return torch.cat([each.flatten().float() for each in weights.values()])


def shard_of(model, tensors, rename=None):
    trained = [each for each in model.parameters() if each.requires_grad]
    places, optional = find_places(model, trained, tensors, rename)
    return shard.Shard(places, tensors), optional


def pull(own, values, folder, **how):
    values.numpy().tofile(folder / "parameters")
    own.read(folder / "parameters")
    own.adopt(**how)


def added(file, tensors):
    """A file of a change, as a flat vector."""
    length = int.from_bytes(file[:4], "little")
    values = torch.frombuffer(bytearray(file[4 + length :] + bytes(4)), dtype=torch.float32)
    whole = [torch.zeros(each.shape or (1,)) for each in tensors]
    for index, start, size in json.loads(file[4 : 4 + length])["boxes"]:
        box = whole[index][tuple(slice(at, at + count) for at, count in zip(start, size, strict=True))]
        box += values[: box.numel()].view(size)
        values = values[box.numel() :]
    assert len(values) == 1
    return torch.cat([each.flatten() for each in whole])


def push(own, tensors, boxes=None):
    own.capture()
    return added(b"".join(own.change({}, set(own.boxes) if boxes is None else boxes)), tensors)


@pytest.mark.parametrize("kind", KINDS)
def test_a_model_gets_the_weights_that_transformers_saved(kind, tmp_path):
    origin, model = model_of(kind), model_of(kind, seed=1)
    weights = saved(origin, tmp_path)
    wrapped = nn.ModuleDict(
        {"reference": model_of(kind).requires_grad_(False), "policy": torch.compile(model)}
    )
    own, _ = shard_of(wrapped, tensors_of(weights))
    pull(own, flat(weights), tmp_path, keeps_progress=False)
    torch.testing.assert_close(model.state_dict(), origin.state_dict(), rtol=0, atol=0)


@pytest.mark.parametrize("dtype", [torch.float32, torch.bfloat16])
def test_a_pull_keeps_the_progress_and_sends_no_rounding_error(dtype, tmp_path):
    model = nn.Linear(4, 3, bias=False, dtype=dtype)
    tensors = tensors_of(model.state_dict())
    own, _ = shard_of(model, tensors)
    pull(own, torch.rand(12), tmp_path, keeps_progress=False)
    pull(own, torch.rand(12), tmp_path)
    assert not push(own, tensors).any()
    pull(own, torch.full([12], 2.0), tmp_path)
    model.weight.data += 1
    pull(own, torch.full([12], 8.0), tmp_path)
    assert (model.weight == 9).all()
    assert (push(own, tensors) == 1).all()
    model.weight.data[0, 0] = torch.nan
    with pytest.raises(TrainerError, match="weight is not finite"):
        push(own, tensors)


def test_peft_trains_a_folder_of_adapters_and_the_adapters_of_a_graph(tmp_path):
    config = partial(LoraConfig, r=2, lora_alpha=4, target_modules=["q_proj"], init_lora_weights=False)
    origin = get_peft_model(model_of("llama"), config())
    weights = saved(origin, tmp_path)
    module = "model.layers.0.self_attn.q_proj"
    ours = {
        f"lora.{module}.weight.{side}": weights[f"base_model.model.{module}.lora_{side.upper()}.weight"].T
        for side in "ab"
    }
    for run in (weights, ours):
        model = model_of("llama")
        torch.manual_seed(1)
        model = get_peft_model(model, config())
        pull(shard_of(model, tensors_of(run, scale=2))[0], flat(run), tmp_path, keeps_progress=False)
        torch.testing.assert_close(model.state_dict(), origin.state_dict(), rtol=0, atol=0)
    with pytest.raises(TrainerError, match=r"q_proj scales its LoRA adapter by 2, but the run by 3"):
        shard_of(model, tensors_of(ours, scale=3))
    with pytest.raises(TrainerError, match=r"lora_A.weight has the shape \[4, .* and r=2"):
        shard_of(get_peft_model(model_of("llama"), config(r=4)), tensors_of(ours, scale=2))


def test_a_wrong_name_or_shape_is_refused_by_name():
    model = nn.Linear(4, 3)
    weight, bias = model.state_dict().values()

    def check(weights, rename=None):
        own, optional = shard_of(model, tensors_of(weights), rename)
        shard.deal_boxes([own.boxes], tensors_of(weights), optional)

    with pytest.raises(
        TrainerError, match=r"weight has the shape \[3, 4\], but the run's weight has \[4, 3\]"
    ):
        check({"weight": weight.T, "bias": bias})
    with pytest.raises(TrainerError, match="trains bias, which the run does not have"):
        check({"weight": weight})
    with pytest.raises(TrainerError, match="The run has extra, which the model lacks"):
        check({"weight": weight, "bias": bias, "extra": bias})
    check({"w": weight, "b": bias, "extra": bias}, {"w": "weight", "b": "bias"}.get)
    with pytest.raises(TrainerError, match="master weights"):
        find_places(model, [weight.clone()], tensors_of(model.state_dict()), None)


def tensor_parallel(model):
    mesh = init_device_mesh("cpu", (2, 2), mesh_dim_names=("dp", "tp"))
    plan = {"self_attn.q_proj": ColwiseParallel(), "self_attn.o_proj": RowwiseParallel()}
    parallelize_module(model.model.layers[0], mesh["tp"], plan)
    experts = model.model.layers[0].mlp.experts
    for name, dimension in (("gate_up_proj", 1), ("down_proj", 2)):
        setattr(
            experts,
            name,
            nn.Parameter(distribute_tensor(getattr(experts, name), mesh["tp"], [Shard(dimension)])),
        )
    return fully_shard(model, mesh=mesh["dp"])


def pipeline_stage(model):
    for part, name in [(model, "lm_head")] if dist.get_rank() % 2 else [(model.model, "layers")]:
        setattr(part, name, None)
    return model


LAYOUTS = [
    nn.parallel.DistributedDataParallel,
    fully_shard,
    lambda model: fully_shard(model, mesh=init_device_mesh("cpu", (2, 2), mesh_dim_names=("copy", "shard"))),
    tensor_parallel,
    pipeline_stage,
]


def check_layouts(rank, folder):
    dist.init_process_group("gloo", f"file://{folder}/store", rank=rank, world_size=4)
    shard.PIECE_VALUES = 20
    weights = load_file(folder / "model.safetensors")
    tensors, values = tensors_of(weights), flat(weights)
    (folder := folder / str(rank)).mkdir()
    for layout in LAYOUTS:
        model, origin = layout(model_of("qwen3_moe", seed=1)), model_of("qwen3_moe")
        own, optional = shard_of(model, tensors)
        pull(own, values, folder, keeps_progress=False)
        for name, weight in model.named_parameters():
            whole = weight.full_tensor() if isinstance(weight, DTensor) else weight
            assert torch.equal(whole, origin.get_parameter(name.removeprefix("module."))), name
            weight.detach().mul_(2)
        dist.all_gather_object(held := [None] * 4, own.boxes)
        change = push(own, tensors, shard.deal_boxes(held, tensors, optional)[rank])
        assert 0.15 < change.count_nonzero() / len(values) < 0.35
        dist.all_reduce(change)
        assert torch.equal(change, values)


@pytest.mark.slow
def test_four_ranks_share_the_writing_in_any_layout(tmp_path):
    saved(model_of("qwen3_moe"), tmp_path)
    torch.multiprocessing.start_processes(check_layouts, (tmp_path,), 4, start_method="forkserver")
