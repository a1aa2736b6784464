"""Writes a table's sites, and scores the rivals and murmur's predictions on its test set. Prints JSON.

rivals.py write NAMES FOLDER · rivals.py score NAME FOLDER
"""

import json
import sys
from pathlib import Path

import numpy as np
import pandas as pd
import xgboost
from lifelines import CoxPHFitter
from lifelines.utils import concordance_index
from public_tables import REPORTED, TUNING, Table, split
from sklearn.compose import make_column_selector, make_column_transformer
from sklearn.impute import SimpleImputer
from sklearn.linear_model import LogisticRegression, Ridge
from sklearn.metrics import log_loss, root_mean_squared_error
from sklearn.pipeline import make_pipeline
from sklearn.preprocessing import OneHotEncoder, StandardScaler


def features(table: Table, train: pd.DataFrame, test: pd.DataFrame) -> tuple[np.ndarray, np.ndarray]:
    """Imputed, standardized and one-hot, as fitted on the training rows."""
    numbers = make_pipeline(SimpleImputer(strategy="median", add_indicator=True), StandardScaler())
    encoder = make_column_transformer(
        (numbers, make_column_selector(dtype_include="number")),
        remainder=OneHotEncoder(handle_unknown="ignore", sparse_output=False),
    )
    columns = train.columns.drop([table.label, "time"], errors="ignore")
    return encoder.fit_transform(train[columns]), encoder.transform(test[columns])


def linear(table: Table, train: pd.DataFrame, test: pd.DataFrame) -> np.ndarray:
    """Predictions of ridge, logistic or Cox regression."""
    known, new = features(table, train, test)
    if table.kind == "number":
        return Ridge().fit(known, train[table.label]).predict(new)
    if table.kind == "classes":
        return LogisticRegression(max_iter=2_000).fit(known, train[table.label]).predict_proba(new)
    frame = pd.DataFrame(known).assign(time=train.time.to_numpy(), event=train.event.to_numpy())
    cox = CoxPHFitter(penalizer=0.01).fit(frame, "time", "event")
    return cox.predict_partial_hazard(pd.DataFrame(new)).to_numpy()


def boosted(table: Table, train: pd.DataFrame, test: pd.DataFrame) -> np.ndarray:
    """Predictions of XGBoost, which stops early on a tenth of the rows."""
    known, new = features(table, train, test)
    is_number = table.kind == "number"
    target = train[table.label].to_numpy() if is_number else pd.factorize(train[table.label], sort=True)[0]
    held = np.arange(len(train)) % 10 == 0
    model = (xgboost.XGBRegressor if is_number else xgboost.XGBClassifier)(
        n_estimators=2_000, learning_rate=0.05, max_depth=4, early_stopping_rounds=50, n_jobs=1
    )
    model.fit(known[~held], target[~held], eval_set=[(known[held], target[held])], verbose=False)
    return model.predict(new) if is_number else model.predict_proba(new)


def figure(table: Table, test: pd.DataFrame, predicted: np.ndarray) -> float:
    """The concordance index, RMSE or log loss."""
    if table.kind == "survival":
        return concordance_index(test.time, -predicted, test.event)
    if table.kind == "number":
        return root_mean_squared_error(test[table.label], predicted)
    return log_loss(test[table.label], predicted / predicted.sum(axis=1, keepdims=True))


def ours(table: Table, test: pd.DataFrame, folder: Path) -> np.ndarray:
    """What `murmur predict` wrote."""
    predicted = pd.read_csv(folder / "predicted.csv")
    if table.kind == "classes":
        names = [f"probability_{name}" for name in sorted(test[table.label].unique())]
        return predicted[names].to_numpy()
    return predicted.prediction.to_numpy()


def score(table: Table, folder: Path) -> dict[str, float]:
    """Each model's figure on the test set."""
    *sites, test = split(table).values()
    pooled = pd.concat(sites)
    predicted = {
        "ours": ours(table, test, folder),
        "linear": linear(table, pooled, test),
        "largestSite": linear(table, sites[0], test),
    }
    if table.kind != "survival":
        predicted["xgboost"] = boosted(table, pooled, test)
    figures = {name: float(figure(table, test, values)) for name, values in predicted.items()}
    if predicted["linear"].shape[1:] == (2,):
        risks, pooled_risks = predicted["ours"].mean(axis=0), predicted["linear"].mean(axis=0)
        figures["riskErrorPercent"] = float(100 * (risks / pooled_risks - 1)[pooled_risks.argmin()])
    return figures


def write(table: Table, folder: Path) -> list[str]:
    """Returns the options of `murmur train` that name the outcome."""
    folder.mkdir(parents=True)
    for part, frame in split(table).items():
        frame.to_csv(folder / f"{part}.csv", index=False)
    return ["--label", table.label, *(["--duration", "time"] if table.kind == "survival" else [])]


def main(verb: str, names: str, folder: str) -> object:
    """NAMES is `reported`, `tuning`, or names with commas."""
    tables = REPORTED | TUNING
    if verb == "score":
        metric = {"number": "RMSE", "survival": "concordance"}.get(tables[names].kind, "log loss")
        return {"metric": metric, **score(tables[names], Path(folder))}
    wanted = {"reported": REPORTED, "tuning": TUNING}.get(names, names.split(","))
    return {name: write(tables[name], Path(folder) / name) for name in wanted}


if __name__ == "__main__":
    print(json.dumps(main(*sys.argv[1:])))
