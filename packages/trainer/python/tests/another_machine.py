"""Two processes, of which the second has none of the first one's files: `torchrun … another_machine.py FOLDER`."""

import os
import sys
from dataclasses import replace
from pathlib import Path

import numpy as np

from murmuration_trainer.copies import files_everywhere
from murmuration_trainer.ranks import Ranks
from murmuration_trainer.run import Run, TensorSlot, Vector, parse_run

from .peer import Peer

WEIGHTS = np.arange(5, dtype=np.float32)


def _run_of(folder: Path) -> Run:
    (folder / "checkpoint").mkdir()
    (folder / "checkpoint" / "config.json").write_text("{}")
    WEIGHTS.tofile(folder / "frozen")
    run = parse_run(Peer(folder).run)
    frozen = Vector(folder / "frozen", len(WEIGHTS), (TensorSlot("weights", WEIGHTS.shape, 0),))
    return replace(run, checkpoint=folder / "checkpoint", frozen=frozen)


def main() -> None:
    os.environ["LOCAL_RANK"] = "0"
    ranks = Ranks()
    run = ranks.share(_run_of(Path(sys.argv[1])) if ranks.is_first else None)
    graph = run.graph.read_bytes()
    if not ranks.is_first:
        run = replace(run, directory=Path("/nowhere"), graph=Path("/nowhere"), checkpoint=Path("/nowhere"))
    with files_everywhere(run, ranks) as local:
        assert (local.graph == run.graph) == ranks.is_first
        assert local.graph.read_bytes() == graph
        assert local.checkpoint and (local.checkpoint / "config.json").read_text() == "{}"
        assert local.frozen and np.fromfile(local.frozen.file, np.float32).tolist() == WEIGHTS.tolist()
    assert local.graph.exists() == ranks.is_first
    ranks.close()


main()
