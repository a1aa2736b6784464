from dataclasses import replace
from pathlib import Path

import numpy as np
import pytest

from murmuration_trainer.choose_model import choose_model as choose
from murmuration_trainer.errors import TrainerError
from murmuration_trainer.model import load_model
from murmuration_trainer.options import parse_options
from murmuration_trainer.ranks import Ranks
from murmuration_trainer.run import Run, Text, TextPart

from .engine_runs import engine_run

OWN = """
from murmuration_trainer.graph_model import build, loss as graph_loss, parameters

def loss(module, inputs):
    return {factor} * graph_loss(module, inputs)
"""


def choose_model(choice: str, run: Run) -> str:
    return choose(run, parse_options([f"--model={choice}"]), Ranks())


def own_module(folder: Path, factor: float) -> str:
    path = folder / "mine.py"
    path.write_text(OWN.format(factor=factor))
    return str(path)


@pytest.mark.parametrize(
    ("name", "code"), [("gpt", "graph"), ("llama-adapters", "graph"), ("exported-vit", "graph")]
)
def test_auto_takes_the_graph(name: str, code: str) -> None:
    assert choose_model("auto", engine_run(name).run) == code


def test_auto_takes_transformers_where_it_computes_the_same() -> None:
    assert choose_model("auto", engine_run("qwen3").run) == "transformers"


def test_a_module_of_ones_own_is_taken(tmp_path: Path) -> None:
    path = own_module(tmp_path, 1.001)
    run = engine_run("gpt").run
    assert choose_model(path, run) == path
    assert callable(load_model(path, run).loss)


def test_a_module_imports_what_lies_beside_it(tmp_path: Path) -> None:
    own_module(tmp_path, 1)
    path = tmp_path / "entry.py"
    path.write_text("from mine import build, loss, parameters\n")
    assert choose_model(str(path), engine_run("gpt").run) == str(path)


def test_a_module_with_another_loss_is_refused_with_both_numbers(tmp_path: Path) -> None:
    with pytest.raises(TrainerError, match=r"on a test sample is \S+, but the run's graph gives \S+\. Use"):
        choose_model(own_module(tmp_path, 1.1), engine_run("gpt").run)


SHIFTED = """
from murmuration_trainer.graph_model import build, loss as graph_loss, parameters

def loss(module, inputs):
    return graph_loss(module, {"tokens": inputs["tokens"], "targets": inputs["targets"].roll(1, 1)})
"""


def test_a_module_with_shifted_targets_is_refused(tmp_path: Path) -> None:
    path, text = tmp_path / "mine.py", tmp_path / "text"
    path.write_text(SHIFTED)
    np.arange(50, dtype="<u2").tofile(text)
    known = engine_run("gpt").run
    run = replace(known, text=Text(text, bits=16, parts=(TextPart(0, 50),), ignored=None))
    with pytest.raises(TrainerError, match="on a test sample"):
        choose_model(str(path), run)
    assert choose_model(own_module(tmp_path, 1), run) == str(path)


def test_a_module_without_a_function_is_refused(tmp_path: Path) -> None:
    path = tmp_path / "mine.py"
    path.write_text("def build(run): ...\n")
    with pytest.raises(TrainerError, match="parameters is missing"):
        load_model(str(path), engine_run("gpt").run)


def test_a_missing_file_is_named() -> None:
    with pytest.raises(TrainerError, match=r"--model nothing\.py: no such file"):
        load_model("nothing.py", engine_run("gpt").run)
