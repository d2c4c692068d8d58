"""Tests the installed wheel. packaging/test runs them."""

import os
import signal
import subprocess
import sys
import time
from pathlib import Path

import nbclient
import nbformat
import pytest

import paramcheck

ROOT = Path(__file__).parents[2]
RING = ROOT / "examples/ring.rs"
PHILOSOPHERS = ROOT / "examples/philosophers/alt-philo-sym.rws"
#: A system that explicit search cannot finish.
ENDLESS = ROOT / "tests/cases/rcheck/searches/counter.rcp"


def test_a_proof_has_a_scope_and_invariants():
    result = paramcheck.check(RING).named("two_tokens")
    assert (result.verdict, result.scope["kind"], result.trace) == ("proved", "all-sizes", None)
    assert result.invariants == ["exactly one Node is in `busy`"]


def test_a_violation_has_a_trace_and_a_picture():
    results = paramcheck.check(str(PHILOSOPHERS), "deadlock")
    assert [(result.verdict, len(result.trace["steps"])) for result in results] == [("violated", 3)]
    assert "Phil#3" in results[0].chart()
    assert results._repr_html_().count("<img") == 2


def test_text_parameters_and_options_reach_the_command():
    directory = ROOT / "examples/variables/directory.rws"
    assert "violated" in [result.verdict for result in paramcheck.check(directory, parameters={"BUG": 1}, size=2)]
    results = paramcheck.check("check same = a.(b.0 + c.0) ~ a.b.0 + a.c.0;", language="ccs")
    assert results.named("same").verdict == "violated"
    assert "&lt;a&gt;" in results._repr_html_()
    assert paramcheck.explore(RING.read_text(), size=5)[0].states == 5


def test_a_bad_model_raises_its_diagnostic():
    with pytest.raises(paramcheck.ModelError, match="model:2:1\nx y;\n\\^") as caught:
        paramcheck.check("\nx y;")
    assert caught.value.diagnostics[0]["code"] == "E0124"
    with pytest.raises(paramcheck.Error, match="--no-such-option"):
        paramcheck.check(RING, no_such_option=1)


def test_a_limit_gives_unknown():
    (result,) = paramcheck.check(PHILOSOPHERS, "deadlock", size=20, max_states=10)
    assert (result.verdict, result.json["unknown"]["reason"]) == ("unknown", "state-limit")


def test_ctrl_c_stops_the_command():
    script = f"import paramcheck; paramcheck.explore({str(ENDLESS)!r}, max_states=10**9)"
    with subprocess.Popen([sys.executable, "-c", script], stderr=subprocess.PIPE, text=True) as python:
        while not (child := subprocess.run(["pgrep", "-P", str(python.pid)], capture_output=True).stdout):
            assert python.poll() is None
            time.sleep(0.1)
        time.sleep(0.5)
        python.send_signal(signal.SIGINT)
        assert "KeyboardInterrupt" in python.communicate()[1]
    with pytest.raises(ProcessLookupError):
        os.kill(int(child), 0)


def test_the_notebook_runs():
    notebook = nbformat.read(ROOT / "python/sweep.ipynb", as_version=4)
    nbclient.NotebookClient(notebook).execute()
    shown = [output.get("data", {}) for cell in notebook.cells for output in cell.get("outputs", [])]
    assert any("image/png" in data for data in shown)
    assert any(all(word in data.get("text/html", "") for word in ["proved", "violated", "<img"]) for data in shown)
