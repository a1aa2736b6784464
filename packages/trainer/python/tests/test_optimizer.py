"""The same steps as `@murmuration/engine` takes, which is tested on the same file."""

import json
from pathlib import Path
from typing import Any

import pytest
import torch
from torch import Tensor

from murmuration_trainer.optimizer import Optimizer
from murmuration_trainer.run import Run, TensorSlot, parse_run

from .peer import tensors_of

FIXTURE = json.loads(
    (Path(__file__).parents[3] / "training" / "test" / "fixtures" / "optimizers.json").read_text()
)


def run_with(optimizer: dict[str, Any], tensors: list[dict[str, Any]]) -> Run:
    inner = {
        "optimizer": optimizer,
        "weightDecay": FIXTURE["weightDecay"],
        "clipNorm": FIXTURE["clipNorm"],
        "accumulate": FIXTURE["accumulate"],
    }
    length = tensors[-1]["offset"] + TensorSlot("", tuple(tensors[-1]["shape"]), 0).length
    return parse_run(
        {
            "version": 1,
            "directory": "/nowhere",
            "graph": "/nowhere",
            "seed": "",
            "run": {"batch": 1, "inner": inner},
            "parameters": {"file": "/nowhere", "length": length, "tensors": tensors},
            "trained": "/nowhere",
            "inputs": [],
        }
    )


def parameters_of(run: Run, values: list[float]) -> dict[str, Tensor]:
    return {
        slot.name: torch.tensor(values[slot.offset : slot.offset + slot.length], dtype=torch.float32)
        .view(slot.shape)
        .requires_grad_()
        for slot in run.parameters.tensors
    }


def flat(parameters: dict[str, Tensor]) -> Tensor:
    return torch.cat([tensor.detach().flatten() for tensor in parameters.values()])


@pytest.mark.parametrize("name", FIXTURE["cases"])
def test_optimizer_steps_as_the_engine(name: str) -> None:
    case = FIXTURE["cases"][name]
    declared = {entry["name"]: entry for entry in FIXTURE["parameters"]}
    shapes = {name: entry["shape"] for name, entry in declared.items()}
    run = run_with(case["optimizer"], tensors_of(shapes, **declared))
    parameters = parameters_of(run, FIXTURE["initial"])
    optimizer = Optimizer(run, parameters, torch.float32)
    micro_batches = torch.tensor(FIXTURE["gradients"]).view(-1, FIXTURE["accumulate"], run.parameters.length)
    for gradient in micro_batches.mean(dim=1):
        for slot in run.parameters.tensors:
            part = gradient[slot.offset : slot.offset + slot.length]
            parameters[slot.name].grad = part.view(slot.shape).clone()
        optimizer.step(case["learningRate"], float(optimizer.norm()))
    torch.testing.assert_close(flat(parameters), torch.tensor(case["final"]), rtol=1e-5, atol=1e-5)


def test_running_statistics_move_by_their_own_rule() -> None:
    tensors = tensors_of({"weight": [2], "mean": [2]}, mean={"momentum": 0.9})
    run = run_with({"kind": "sgd", "momentum": 0, "nesterov": False}, tensors)
    parameters = parameters_of(run, [1, 1, 1, 1])
    optimizer = Optimizer(run, parameters, torch.float32)
    parameters["weight"].grad = torch.tensor([0.3, 0.4])
    parameters["mean"].grad = torch.tensor([10.0, -10.0])
    norm = optimizer.norm()
    assert float(norm) == pytest.approx(0.5)
    optimizer.step(1, float(norm))
    assert flat(parameters).tolist() == pytest.approx([0.97, 0.96, 0, 2], abs=1e-6)


def test_second_moments_of_others_are_no_smaller_than_squared_means() -> None:
    run = run_with(
        {"kind": "adamw", "beta1": 0.9, "beta2": 0.95, "epsilon": 1e-8}, tensors_of({"weight": [2]})
    )
    parameters = parameters_of(run, [1, 1])
    optimizer = Optimizer(run, parameters, torch.float32)
    parameters["weight"].grad = torch.tensor([0.5, 0.5])
    optimizer.step(1, float(optimizer.norm()))

    def read(slot: TensorSlot, tensor: Tensor) -> None:
        tensor.copy_(torch.tensor([4.0, 0.0]))

    optimizer.replace_second_moments(read)
    [(_, moments)] = optimizer.second_moments()
    assert moments.tolist() == pytest.approx([4, 0.25])
