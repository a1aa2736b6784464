"""What is no training is noticed, and training is not mistaken for it."""

import pytest
import torch
from torch import nn

from murmuration_trainer.attached.folder import RunTensor
from murmuration_trainer.attached.guard import Guard
from murmuration_trainer.attached.names import find_places
from murmuration_trainer.errors import TrainerError


def model_of(dtype=torch.float32):
    torch.manual_seed(0)
    return nn.Sequential(nn.Linear(40, 40), nn.Tanh(), nn.Linear(40, 4)).to(dtype)


def learn(model, optimizer):
    optimizer.zero_grad()
    inputs = torch.randn(16, 40, dtype=model[0].weight.dtype)
    (model(inputs) - inputs[:, :4]).square().mean().backward()
    optimizer.step()


def pull(guard, model, scale):
    guard.pull(lambda: [each.data.add_(scale * torch.randn_like(each)) for each in model.parameters()])


@pytest.mark.parametrize("dtype", [torch.float32, torch.bfloat16])
@pytest.mark.parametrize("kind", [torch.optim.AdamW, torch.optim.SGD])
@pytest.mark.parametrize("rate", [0, 1e-4, 1e-2])
def test_ordinary_training_passes(dtype, kind, rate):
    model = model_of(dtype)
    optimizer = kind(model.parameters(), lr=rate)
    guard = Guard(list(model.parameters()), optimizer)
    for scale in (1, 0, 1e-6, 1e-3, 1e-1):
        pull(guard, model, scale)
        for _ in range(3):
            learn(model, optimizer)
            guard.step()
    assert not guard.is_overwritten


def test_a_pull_that_takes_back_a_step_may_be_undone_by_the_next():
    model = model_of()
    guard = Guard(list(model.parameters()), torch.optim.SGD(model.parameters()))

    def move(by):
        for each in model.parameters():
            each.data.add_(by)

    for _ in range(3):
        move(0.01)
        guard.step()
        guard.pull(lambda: move(-0.01))
    assert not guard.is_overwritten


def test_an_average_that_is_copied_through_data_is_noticed():
    model = model_of()
    optimizer = torch.optim.Adam(model.parameters())
    guard = Guard(list(model.parameters()), optimizer)
    average = [each.detach().clone() for each in model.parameters()]
    learn(model, optimizer)
    guard.step()
    for each, mean in zip(model.parameters(), average, strict=True):
        each.data.copy_(mean)
    assert guard.is_overwritten


@pytest.mark.parametrize("place", ["made in the first step", "hidden", "hidden and made late"])
def test_master_weights_are_refused_after_a_pull(place):
    model = model_of(torch.bfloat16)
    optimizer = torch.optim.SGD(model.parameters(), lr=0)
    guard = Guard(list(model.parameters()), optimizer)
    masters = [each.detach().float() for each in model.parameters()]
    pull(guard, model, 0.1)
    if place != "hidden":
        masters = [each.detach().float() for each in model.parameters()]

    def step():
        for each, master in zip(model.parameters(), masters, strict=True):
            each.data.copy_(master.add_(1e-3 * torch.randn_like(master)))
            if place == "made in the first step":
                optimizer.state[each]["copy"] = master
        guard.step()

    if place == "hidden and made late":
        step()
        pull(guard, model, 0.1)
    with pytest.raises(TrainerError, match="own copy of the weights"):
        step()


def test_detached_master_weights_in_the_groups_are_refused():
    model = nn.Linear(4, 3, bias=False)
    with pytest.raises(TrainerError, match="master weights"):
        find_places(model, [model.weight.detach().clone()], [RunTensor("weight", (3, 4), 0, None)], None)
