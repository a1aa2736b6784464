"""Writes scikit-learn's and statsmodels' metrics of some predictions, for the tests of the evaluator.

    pip install scikit-learn statsmodels
    python scripts/make-fixtures/metrics-reference.py
"""

import json
import warnings
from pathlib import Path

import numpy as np
import sklearn
import statsmodels.api as sm
from scipy.special import expit, logit, softmax
from scipy.stats import norm
from sklearn import metrics
from sklearn.calibration import calibration_curve
from sklearn.inspection import permutation_importance
from sklearn.linear_model import LinearRegression
from statsmodels.stats.proportion import proportion_confint

TARGET = Path(__file__).parents[2] / "packages/engine/test/evaluator/metrics/fixtures/scikit-learn.json"
random = np.random.default_rng(0)
warnings.simplefilter("ignore")


def numbers(values):
    return [None if np.isnan(value) else float(value) for value in values]


def auc(targets, logits):
    present, classes = np.unique(targets), logits.shape[1]
    if len(present) < 2:
        return None
    if classes == 2:
        return metrics.roc_auc_score(targets, logits[:, 1] - logits[:, 0])
    scores = softmax(logits, axis=1)
    if len(present) == classes:
        return metrics.roc_auc_score(targets, scores, multi_class="ovr", average="macro")
    return np.mean([metrics.roc_auc_score(targets == each, scores[:, each]) for each in present])


def classification(name, loss, outputs, targets, mask=None):
    counts = (targets != loss.get("ignoreIndex")) & (True if mask is None else mask != 0)
    logits = (np.hstack([0 * outputs, outputs]) if loss["kind"] == "bce" else outputs)[counts]
    actual, predicted, labels = targets[counts], logits.argmax(axis=1), range(logits.shape[1])
    precision, recall, _, support = metrics.precision_recall_fscore_support(
        actual, predicted, labels=labels, zero_division=np.nan
    )
    expected = {
        "accuracy": metrics.accuracy_score(actual, predicted),
        "balancedAccuracy": metrics.balanced_accuracy_score(actual, predicted),
        "f1": metrics.f1_score(actual, predicted, average="binary" if len(labels) == 2 else "macro"),
        "auc": auc(actual, logits),
        "brier": metrics.brier_score_loss(actual, softmax(logits, axis=1), labels=labels),
        "precision": numbers(precision),
        "recall": numbers(recall),
        "support": support.tolist(),
        "confusion": metrics.confusion_matrix(actual, predicted, labels=labels).tolist(),
    }
    return case(name, loss, outputs, targets, mask, {"classification": expected})


def regression(name, outputs, targets):
    expected = {
        "rmse": metrics.root_mean_squared_error(targets, outputs),
        "mae": metrics.mean_absolute_error(targets, outputs),
        "r2": numbers([metrics.r2_score(targets, outputs)])[0],
    }
    return case(name, {"kind": "mse"}, outputs, targets, None, {"regression": expected})


def case(name, loss, outputs, targets, mask, expected):
    inputs = {"outputs": outputs.tolist(), "targets": targets.ravel().tolist()}
    return {"name": name, "loss": loss, **inputs, **({} if mask is None else {"mask": mask.tolist()}), "expected": expected}


def noise(*shape, step=1 / 64):
    """Multiples of a power of two, which float32 holds exactly."""
    return np.round(random.normal(size=shape) / step) * step


def drawn(shares, rows=60):
    targets = random.choice(len(shares), size=rows, p=shares)
    return noise(rows, len(shares)) + np.eye(len(shares))[targets], targets


SIDES = norm.ppf([0.025, 0.975])


def on_logit(value, error):
    return expit(logit(value) + SIDES * error / (value * (1 - value)))


def on_log(value, error):
    return value * np.exp(SIDES * error / value)


def robust(groups):
    return {"cov_type": "HC1"} if groups is None else {"cov_type": "cluster", "cov_kwds": {"groups": groups}}


def jackknife(metric, actual, predicted, groups, **options):
    """A metric and its standard error, from numerical derivatives by the weight of each cluster."""
    groups = np.arange(len(actual)) if groups is None else groups
    at = lambda change: metric(actual, predicted, sample_weight=1 + change, **options)
    slopes = [(at(1e-4 * (groups == each)) - at(-1e-4 * (groups == each))) / 2e-4 for each in np.unique(groups)]
    return at(0.0 * groups), np.sqrt(len(slopes) * np.var(slopes, ddof=1))


def delong(actual, scores):
    pairs = (np.sign(scores[actual == 1, None] - scores[actual == 0]) + 1) / 2
    return pairs.mean(), np.sqrt(sum(np.var(each, ddof=1) / len(each) for each in (pairs.mean(0), pairs.mean(1))))


def wilson(hits, groups):
    error = sm.OLS(1.0 * hits, np.ones(len(hits))).fit(**robust(groups)).bse[0]
    rows = len(hits) if groups is None else min(len(hits), hits.var() / error**2)
    return proportion_confint(hits.mean() * rows, rows, method="wilson")


def with_intervals(given, groups, fits, intervals, **more):
    """`fits` are regressions whose last coefficient is a metric."""
    (expected,) = given["expected"].values()
    intervals |= {name: fit.conf_int()[-1] for name, fit in fits.items()}
    expected |= {name: fit.params[-1] for name, fit in fits.items()} | more
    expected["intervals"] = {name: numbers(each) for name, each in intervals.items()}
    return given if groups is None else {**given, "groups": groups.tolist()}


def risk_study(name, logits, actual, groups=None):
    risks, predicted = expit(logits), 1 * (logits > 0)
    how = {"disp": 0, **({} if groups is None else robust(groups))}
    fits = {
        "calibrationSlope": sm.Logit(actual, sm.add_constant(logits)).fit(**how),
        "calibrationIntercept": sm.Logit(actual, np.ones(len(actual)), offset=logits).fit(**how),
    }
    area = delong(actual, logits) if groups is None else jackknife(metrics.roc_auc_score, actual, logits, groups)
    intervals = {
        "accuracy": wilson(actual == predicted, groups),
        "f1": on_logit(*jackknife(metrics.f1_score, actual, predicted, groups)),
        "auc": on_logit(*area),
        "brier": on_logit(*jackknife(metrics.brier_score_loss, actual, risks, groups)),
        "meanObserved": wilson(actual, groups),
    }
    more = {"meanPredicted": risks.mean(), "meanObserved": actual.mean()}
    given = classification(name, {"kind": "bce"}, logits[:, None], actual)
    if groups is None:
        deciles = zip(*calibration_curve(actual, risks, n_bins=10, strategy="quantile"))
        more["curves"] = [{"kind": "roc"}, {"points": [[float(f"{x:.6g}"), float(f"{y:.6g}")] for y, x in deciles]}]
        given["roc"] = np.transpose(metrics.roc_curve(actual, logits, drop_intermediate=False)[:2]).round(4).tolist()
    else:
        intervals["balancedAccuracy"] = on_logit(*jackknife(metrics.balanced_accuracy_score, actual, predicted, groups))
    return with_intervals(given, groups, fits, intervals, **more)


def class_study(name, logits, actual):
    scores = softmax(logits, axis=1)
    intervals = {
        "f1": on_logit(*jackknife(metrics.f1_score, actual, logits.argmax(1), None, average="macro")),
        "auc": on_logit(*jackknife(metrics.roc_auc_score, actual, scores, None, multi_class="ovr")),
        "brier": on_log(*jackknife(metrics.brier_score_loss, actual, scores, None)),
    }
    return with_intervals(classification(name, entropy, logits, actual), None, {}, intervals)


def value_study(name, predicted, actual, groups=None):
    means = {"calibrationIntercept": actual - predicted, "meanPredicted": predicted, "meanObserved": actual}
    fits = {name: sm.OLS(each, np.ones(len(each))).fit(**robust(groups)) for name, each in means.items()}
    fits["calibrationSlope"] = sm.OLS(actual, sm.add_constant(predicted)).fit(**robust(groups))
    r2, error = jackknife(metrics.r2_score, actual, predicted, groups)
    intervals = {
        "rmse": on_log(*jackknife(metrics.root_mean_squared_error, actual, predicted, groups)),
        "mae": on_log(*jackknife(metrics.mean_absolute_error, actual, predicted, groups)),
        "r2": 1 - on_log(1 - r2, error)[::-1],
    }
    return with_intervals(regression(name, predicted[:, None], actual[:, None]), groups, fits, intervals)


def importance(rows=30):
    """Of a number, a category and an unused row number, which shows the permutations that scikit-learn draws."""
    table = np.column_stack([noise(rows), random.integers(3, size=rows), np.arange(rows)])
    predict = lambda table: table[:, 0] + 2 * (table[:, 1] == 2)
    actual, orders = predict(table) + noise(rows), []

    def score(_, table, actual):
        orders.append(table[:, 2].astype(int).tolist())
        return -metrics.mean_squared_error(actual, predict(table))

    found = permutation_importance(LinearRegression(), table, actual, scoring=score, random_state=0)
    expected = {"means": numbers(found.importances_mean), "stds": numbers(found.importances_std)}
    return {"table": table.tolist(), "targets": actual.tolist(), "orders": orders[-5:], **expected}


entropy = {"kind": "cross-entropy"}
binary, rare = drawn([0.8, 0.2])
logits, targets = drawn([0.4, 0.3, 0.2, 0.1])
ignored = np.where(random.random(60) < 0.3, -100, targets)
values = noise(40, 3)
cases = [
    classification("a rare second class", entropy, binary, rare),
    classification("two classes with ties", entropy, np.round(binary), rare),
    classification("logits that saturate a sigmoid", entropy, 256 * binary, rare),
    classification("a constant prediction", entropy, 0 * binary, rare),
    classification("only the first class", entropy, binary, 0 * rare),
    classification("only the second class", entropy, binary, 0 * rare + 1),
    classification("one logit", {"kind": "bce"}, np.round(binary[:, 1:] - 0.5), rare),
    classification("four classes", entropy, logits, targets),
    classification("four classes with ties", entropy, logits[random.integers(6, size=60)], targets),
    classification("label smoothing", {**entropy, "labelSmoothing": 0.1}, logits, targets),
    classification("an absent class that is predicted", entropy, *drawn([0.5, 0, 0.3, 0.2])),
    classification("an absent class that is never predicted", entropy, np.hstack([logits, 0 * logits[:, :1] - 9]), targets),
    classification("ignored targets", {**entropy, "ignoreIndex": -100}, logits, ignored),
    classification("an ignored class", {**entropy, "ignoreIndex": 0}, logits, targets),
    classification("a mask", {**entropy, "mask": True}, logits, targets, (ignored >= 0).astype(int)),
    regression("one output", values[:, :1] + noise(40, 1) / 2, values[:, :1]),
    regression("three outputs", values + noise(40, 3), values * [1, 2, 4]),
    regression("targets far from zero", 65536 + noise(40, 1), 65536 + values[:, :1]),
    regression("constant targets", values[:, :1], 0 * values[:, :1] + 1),
    regression("one sample", values[:1, :1], values[1:2, :1]),
]
patients = random.integers(50, size=150)
severity = noise(50)[patients]
odds = severity + noise(150, step=1 / 16) / 4
died = 1 * (random.random(50)[patients] < expit(1.5 * severity - 1))
stay = 2 * severity + noise(50)[patients] + 1
cases += [
    risk_study("risks", odds, died),
    risk_study("risks of patients with several rows", odds, died, patients),
    class_study("the intervals of four classes", logits, targets),
    value_study("values", odds, stay),
    value_study("values of patients with several rows", odds, stay, patients),
]
permuted = json.dumps(importance(), separators=(",", ":"))
lines = ",\n".join(json.dumps(each, separators=(",", ":")) for each in cases)
TARGET.write_text(f'{{"version":"{sklearn.__version__}","importance":{permuted},"cases":[\n{lines}\n]}}\n')
