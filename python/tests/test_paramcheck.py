"""Tests the installed wheel. packaging/test runs them."""

import json
import os
import signal
import subprocess
import sys
import time
import warnings
from pathlib import Path

import nbclient
import nbformat
import pytest

import paramcheck

ROOT = Path(__file__).parents[2]
RING = ROOT / "examples/ring.rs"
PHILOSOPHERS = ROOT / "examples/philosophers/alt-philo-sym.rws"
NETWORK = ROOT / "examples/variables/network.rws"
#: A system that explicit search cannot finish.
ENDLESS = ROOT / "tests/cases/rcheck/searches/counter.rcp"
#: A model in which an action never fires.
IDLE = """
component P { var on: bool = false; }
system many P;
action set(p: P) when p.on { p.on := true; }
action reset(p: P) { p.on := false; }
invariant off = forall p in P: !p.on;
"""


def test_a_proof_has_a_scope_and_invariants():
    result = paramcheck.check(RING).named("two_tokens")
    assert (result.verdict, result.scope["kind"], result.trace) == ("proved", "all-sizes", None)
    assert result.invariants == ["exactly one Node is in `busy`"]


def test_the_states_of_a_counterexample_are_python_data():
    (once,) = paramcheck.check(NETWORK, "once", parameters={"BUG": 1}, size=1)
    request = paramcheck.Variant("request", paramcheck.Record(client="Client#1"))
    start, sent, served = once.states[:3]

    assert (start.action, start.arguments, start.values["net"]) == ("init", {}, set())
    assert (sent.action, sent.arguments, sent.values["net"]) == ("send", {"c": "Client#1"}, {request})
    assert served.arguments == {"m": request}
    assert once.states[-1].values["Client"] == {"Client#1": {"done": True, "executions": 2}}
    assert paramcheck.check(RING).named("two_tokens").states == []


def test_random_runs_depend_only_on_the_seed():
    model = """
        var queue: seq of bool = [];
        var last: P? = none;
        component P {}
        system many P;
        action push(p: P, b: bool) when #queue < 2 { queue += b; last := p; }
        action pop() when queue != [] { queue := tail(queue); }
        invariant pushed = queue != [] => last != none;
    """
    runs = paramcheck.simulate(model, 3, size=2, max_steps=5, seed=7)
    assert runs == paramcheck.simulate(model, 3, size=2, max_steps=5, seed=7)
    assert [len(run) for run in runs] == [6, 6, 6]
    for start, pushed, *_ in runs:
        assert (start.values["queue"], start.values["last"]) == ((), None)
        assert pushed.values["queue"] == (pushed.arguments["b"],)
        assert pushed.values["last"] == pushed.arguments["p"]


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


def test_the_warnings_of_a_check_are_issued_once_and_shown():
    with pytest.warns(paramcheck.ModelWarning, match="`set` never fires.*\n --> model:4:1") as caught:
        results = paramcheck.check(IDLE)
    assert [(warning.message.diagnostic["code"], warning.filename) for warning in caught] == [("W1104", __file__)]
    with warnings.catch_warnings():
        warnings.simplefilter("error")
        assert results.named("off").invariants == []
        assert results._repr_html_().count("W1104") == 1
    with pytest.raises(paramcheck.ModelError, match="W1104"):
        paramcheck.check(IDLE, deny="warnings")


def test_the_warnings_of_loading_are_issued():
    with pytest.warns(paramcheck.ModelWarning, match="`Unused`"):
        paramcheck.explore(RING.read_text() + "Unused() <- new x . Node(x);", size=2)


@pytest.mark.filterwarnings("ignore::paramcheck.ModelWarning")
@pytest.mark.parametrize(
    ("model", "options", "scope"),
    [
        (IDLE + "init #P >= 2;", {}, "all sizes, except for instances without an initial state"),
        (IDLE + "param T; assume #P > T;", {}, "all sizes, all T, with #P &gt; T"),
        (IDLE + "const N = 1;", {"parameters": {"N": 2}}, "all sizes, N=2"),
        (IDLE + "var n: nat = 0;", {"size": 2, "bound": 3}, "2 P, nat up to 3"),
        (IDLE, {"size": 2, "max_steps": 4}, "2 P, runs up to length 4"),
    ],
)
def test_the_table_shows_the_whole_scope(model, options, scope):
    assert f"<td>{scope}</td>" in paramcheck.check(model, "off", **options)._repr_html_()


def test_relative_paths_start_at_the_current_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    (proved,) = paramcheck.check(RING, "two_tokens", certificate="proof.json")
    paramcheck.check(PHILOSOPHERS, "deadlock", trace=Path("trace.json"))
    assert json.loads(Path("proof.json").read_text())
    assert len(json.loads(Path("trace.json").read_text())["steps"]) == 3
    assert proved.json["file"] == "./ring.rs"

    # Repeating the check writes nothing.
    Path("proof.json").unlink()
    assert proved.invariants
    assert os.listdir() == ["trace.json"]


def test_an_output_does_not_replace_the_model(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    Path("ring").write_text(RING.read_text())
    with pytest.raises(paramcheck.Error, match="it is the model"):
        paramcheck.check(tmp_path / "ring", "two_tokens", certificate="ring")
    assert Path("ring").read_text() == RING.read_text()


@pytest.mark.parametrize(("options", "runs"), [({}, 2), ({"quiet": True}, 2), ({"why": True}, 1)])
def test_one_run_explains_all_results(options, runs, monkeypatch):
    commands = []
    popen = subprocess.Popen

    def recording(words, **keywords):
        commands.append(words)
        return popen(words, **keywords)

    monkeypatch.setattr(subprocess, "Popen", recording)
    results = paramcheck.check(RING, **options)
    assert [bool(result.invariants) for result in results] == [True, True]
    assert len(commands) == runs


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
