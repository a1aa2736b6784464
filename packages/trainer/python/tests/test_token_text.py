from itertools import pairwise
from pathlib import Path

import numpy as np
import pytest

from murmuration_trainer.errors import TrainerError
from murmuration_trainer.run import Text, TextPart
from murmuration_trainer.token_text import Permutation, Windows


def text_of(folder: Path, tokens: list[int], *parts: tuple[int, int], bits: int = 16) -> Text:
    np.array(tokens, dtype=f"<u{bits // 8}").tofile(folder / "training")
    return Text(folder / "training", bits, tuple(TextPart(*part) for part in parts), ignored=-100)


@pytest.mark.parametrize("size", [1, 2, 5, 64, 1_000])
def test_permutation_takes_each_place_once(size: int) -> None:
    order = Permutation(size, "seed")
    assert sorted(order.place(index) for index in range(size)) == list(range(size))


@pytest.mark.parametrize("bits", [16, 32])
def test_windows_show_each_token_of_a_pass_once(tmp_path: Path, bits: int) -> None:
    size = bits // 8
    text = text_of(tmp_path, list(range(1_000)), (0, 300), (size * 300, 100), (size * 600, 400), bits=bits)
    windows = Windows(text, 7, "seed")
    tokens, targets = windows.take(windows.count)
    stream = [*range(400), *range(600, 1_000)]
    assert len(set(tokens.flatten().tolist())) == tokens.size > 800 - 2 * 7
    following = dict(pairwise(stream))
    assert targets.flatten().tolist() == [following[token] for token in tokens.flatten().tolist()]


def test_windows_differ_between_passes_and_go_on_at_a_position(tmp_path: Path) -> None:
    text = text_of(tmp_path, list(range(200)), (0, 200))
    windows = Windows(text, 8, "seed")
    first, _ = windows.take(windows.count)
    position = windows.position
    second, _ = windows.take(windows.count)
    assert (np.sort(first[:, 0]) != np.sort(second[:, 0])).any()
    again, _ = Windows(text, 8, "seed", position).take(windows.count)
    assert (again == second).all()


def test_windows_ignore_what_is_only_read(tmp_path: Path) -> None:
    flag = 1 << 15
    text = text_of(tmp_path, [token | (flag if token % 30 < 20 else 0) for token in range(300)], (0, 300))
    tokens, targets = Windows(text, 5, "seed").take(100)
    assert tokens.max() < 300
    assert set(targets[targets != -100] % 30) == set(range(20, 30))
    assert (targets != -100).any(axis=1).all()


def test_windows_need_one_window(tmp_path: Path) -> None:
    with pytest.raises(TrainerError, match="training needs more than 8"):
        Windows(text_of(tmp_path, [1] * 8, (0, 8)), 8, "seed")
