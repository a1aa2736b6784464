"""What training with noise gives away, by the accountants of dp-accounting and Opacus.

    pip install dp-accounting && pip download --no-deps opacus
    python scripts/make-fixtures/privacy-reference.py opacus-*.whl

Of Opacus only the file with the formulas runs, so that PyTorch is not needed.
"""

import json
import sys
import types
import zipfile
from pathlib import Path

from dp_accounting import dp_event, gaussian_mechanism, pld, rdp

target = Path(__file__).resolve().parents[2] / "packages/privacy/test/fixtures/accountants.json"
with zipfile.ZipFile(sys.argv[1]) as wheel:
    opacus = types.ModuleType("opacus_rdp")
    exec(wheel.read("opacus/accountants/analysis/rdp.py"), opacus.__dict__)
orders = [1 + x / 10 for x in range(1, 100)] + list(range(12, 64)) + [128, 256, 512]

cases = []
for rate in [1e-4, 1e-3, 1e-2, 0.1, 0.5, 1]:
    for noise in [0.4, 0.7, 1, 2, 8]:
        for steps in [1, 100, 10_000]:
            for delta in [1e-5, 1e-8]:
                google = rdp.RdpAccountant()
                google.compose(dp_event.PoissonSampledDpEvent(rate, dp_event.GaussianDpEvent(noise)), steps)
                spent = opacus.compute_rdp(q=rate, noise_multiplier=noise, steps=steps, orders=orders)
                epsilon, _ = opacus.get_privacy_spent(orders=orders, rdp=spent, delta=delta)
                case = {"rate": rate, "noise": noise, "steps": steps, "delta": delta}
                cases.append({**case, "google": float(google.get_epsilon(delta)), "opacus": float(epsilon)})
target.parent.mkdir(parents=True, exist_ok=True)
target.write_text("[\n" + ",\n".join("  " + json.dumps(case) for case in cases) + "\n]\n")
print(f"{len(cases)} cases in {target}")


def pld_case(phases, delta):
    """Without subsampling the steps are one Gaussian mechanism, whose epsilon is known exactly."""
    case = {"phases": [dict(zip(["rate", "noise", "steps"], phase)) for phase in phases], "delta": delta}
    if all(rate == 1 for rate, _, _ in phases):
        noise = sum(steps / noise**2 for _, noise, steps in phases) ** -0.5
        return {**case, "exact": float(gaussian_mechanism.get_epsilon_gaussian(noise, delta))}
    google = pld.PLDAccountant(value_discretization_interval=5e-5)
    for rate, noise, steps in phases:
        google.compose(dp_event.PoissonSampledDpEvent(rate, dp_event.GaussianDpEvent(noise)), steps)
    return {**case, "google": float(google.get_epsilon(delta))}


schedules = [
    [(1e-3, 0.6, 100_000)],
    [(1e-3, 1, 1_000)],
    [(0.01, 0.7, 1)],
    [(0.01, 1, 10_000)],
    [(0.01, 8, 10_000)],
    [(0.0512, 6, 31_508)],
    [(0.25, 2.5, 175)],
    [(0.5, 1, 3)],
    [(0.99, 2, 30)],
    [(1, 20, 1), (0.02, 1.2, 3_000)],
    [(1, 10, 2), (0.05, 1, 300), (0.01, 2, 2_000), (0.3, 4, 7)],
    *([(1, noise, steps)] for noise, steps in [(0.3, 1), (1, 1), (50, 1), (5, 40), (100, 10_000)]),
    [(1, 2, 3), (1, 30, 500)],
]
cases = [pld_case(phases, delta) for phases in schedules for delta in [1e-3, 1e-6]]
target = target.with_name("pld.json")
target.write_text("[\n" + ",\n".join("  " + json.dumps(case) for case in cases) + "\n]\n")
print(f"{len(cases)} cases in {target}")
