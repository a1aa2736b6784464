"""Compares a study's results with statsmodels and scikit-learn on the sites' pooled CSV files."""

import json
import sys
from pathlib import Path

import numpy as np
import pandas as pd
import statsmodels.api as sm
from sklearn.metrics import roc_auc_score

LEVEL_ROWS_MIN = 5


def design_of(frame: pd.DataFrame, columns: list[dict]) -> np.ndarray:
    """Builds the design matrix by the study's rules."""
    terms = [np.ones(len(frame))]
    for column in columns:
        cells = frame[column["name"]]
        if column["type"] == "number":
            terms.append(cells.astype(float).fillna(cells.astype(float).mean()))
        else:
            terms += [
                cells == name for name in column["categories"] if (cells == name).sum() >= LEVEL_ROWS_MIN
            ][1:]
        if cells.isna().sum() >= LEVEL_ROWS_MIN:
            terms.append(cells.isna())
    return np.column_stack(terms)


def auc_of(folder: Path, validation: dict[str, list[int]], outcome: pd.Series, positive: str) -> float:
    """Scores the sites' predictions for their validation rows."""
    predicted = pd.concat(
        {site: pd.read_csv(folder / f"{site}-predicted.csv").iloc[rows] for site, rows in validation.items()}
    )
    return roc_auc_score(outcome[predicted.index], predicted[f"probability_{positive}"])


def main(folder: Path) -> dict:
    """Returns the errors of the study in a folder."""
    study = json.loads((folder / "study.json").read_text())
    frame = pd.concat({site: pd.read_csv(folder / f"{site}.csv", dtype=str) for site in study["validation"]})
    label, design = study["schema"]["label"], design_of(frame, study["schema"]["columns"])
    figures = {"rows": len(frame), "coefficients": design.shape[1]}
    if "classes" in label:
        outcome = frame[label["name"]] == label["classes"][1]
        fit = sm.Logit(outcome, design).fit(disp=False)
        auc = auc_of(folder, study["validation"], outcome, label["classes"][1])
        figures["aucError"] = abs(auc - study["metrics"]["classification"]["auc"])
    else:
        fit = sm.OLS(frame[label["name"]].astype(float), design).fit()
    terms = [term for term in study["regression"]["coefficients"] if "omitted" not in term]
    ours = [[term["estimate"], term["standardError"], *term["interval"]] for term in terms]
    return figures | {
        "coefficientError": np.abs(np.column_stack([fit.params, fit.bse, fit.conf_int()]) - ours).max()
    }


if __name__ == "__main__":
    print(json.dumps(main(Path(sys.argv[1]))))
