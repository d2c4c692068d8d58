"""Checks models with paramcheck, a parameterized model checker.

Each call runs the bundled command and reads its JSON, so limits and Ctrl-C work as on the command line.
"""

from __future__ import annotations

import base64
import functools
import html
import json
import os
import tempfile
import warnings
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, Literal

from ._command import Error, Model, ModelError, ModelWarning
from ._scope import describe_scope
from ._states import Record, State, Variant, read_states

__all__ = [
    "Error",
    "ModelError",
    "ModelWarning",
    "Record",
    "Result",
    "Results",
    "State",
    "StateSpace",
    "Variant",
    "check",
    "explore",
    "simulate",
]

Verdict = Literal["proved", "violated", "unknown"]

_COLORS = {"proved": "#0c8a46", "violated": "#d21f1f", "unknown": "#b36b00"}

#: The options that are left out when a check is repeated with `--why`: they write files, or conflict with it.
_NOT_REPEATED = ("certificate", "trace", "why", "quiet")


@dataclass(frozen=True)
class _Check:
    """What the results of one call of `check` share."""

    model: Model
    #: The options that repeat the check.
    options: list[str]
    warnings: list[ModelWarning]

    @functools.cached_property
    def explanations(self) -> dict[str, dict[str, Any]]:
        """The explanation of each result, by property."""
        results = self.model.json("check", [*self.options, "--why"])["results"]
        return {entry["property"]: entry.get("explanation", {}) for entry in results}


@dataclass(frozen=True)
class Result:
    """The result for one property. The dictionaries have the shapes of `paramcheck --json`."""

    property: str
    verdict: Verdict
    #: The systems that the verdict covers. `scope["kind"]` is "all-sizes" for a parameterized proof.
    scope: dict[str, Any] = field(repr=False)
    #: The counterexample of a violated property.
    trace: dict[str, Any] | None = field(repr=False)
    #: The whole entry, with the proof method, the reason for "unknown" and the time.
    json: dict[str, Any] = field(repr=False)
    _check: _Check = field(repr=False)

    @functools.cached_property
    def invariants(self) -> list[str]:
        """The invariants of a proof for all sizes, as `--why` prints them.

        Without `why=True`, the first access checks the model again, once for all results of the call.
        """
        if self.verdict != "proved" or self.scope["kind"] != "all-sizes":
            return []
        why = self.json.get("explanation") or self._check.explanations.get(self.property, {})
        declared = [line for line in why.get("remarks", []) if line.startswith("invariant ")]
        return [invariant["summary"] for invariant in why.get("invariants", [])] + declared

    @functools.cached_property
    def states(self) -> list[State]:
        """The states of the counterexample, with their values as Python data. Empty if there is no run."""
        if self.trace is None or self.json["kind"] == "equivalence":
            return []
        with tempfile.TemporaryDirectory(prefix="paramcheck-") as folder:
            path = Path(folder, "run.itf.json")
            self._check.model.text("replay", ["-", f"--trace={path}"], json.dumps(self.trace))
            return read_states(path)

    def chart(self) -> str | None:
        """Returns the sequence chart of the counterexample as SVG, or None if there is no run."""
        if self.trace is None or self.json["kind"] == "equivalence":
            return None
        return self._check.model.text("draw", ["--trace=-"], json.dumps(self.trace))

    def _row(self) -> str:
        if self.verdict == "proved":
            evidence = self.json["proof"]["method"]
        elif self.trace is not None and self.json["kind"] != "equivalence":
            evidence = f"counterexample of length {len(self.trace['steps'])}"
        else:
            evidence = self.json.get("unknown", {}).get("text") or self.json["details"][0]["text"]
        scope = describe_scope(self.scope)
        name, scope, evidence = map(html.escape, [self.property, scope, evidence])
        verdict = f'<b style="color: {_COLORS[self.verdict]}">{self.verdict}</b>'
        return f"<tr><td><code>{name}</code></td><td>{verdict}</td><td>{scope}</td><td>{evidence}</td></tr>"

    def _repr_html_(self) -> str:
        return Results([self])._repr_html_()


class Results(list[Result]):
    """The results of one check, in order. Jupyter displays them as a table with pictures."""

    def named(self, name: str) -> Result:
        """Returns the result for the property `name`, or raises KeyError."""
        return {result.property: result for result in self}[name]

    def _repr_html_(self) -> str:
        head = "<tr><th>Property</th><th>Verdict</th><th>Scope</th><th>Evidence</th></tr>"
        parts = [f"<table>{head}{''.join(result._row() for result in self)}</table>"]
        for warning in dict.fromkeys(warning for result in self for warning in result._check.warnings):
            parts.append(f"<pre>{html.escape(str(warning))}</pre>")
        automata = [functools.partial(result._check.model.text, "draw", []) for result in self[:1]]
        for draw in [result.chart for result in self] + automata:
            try:
                svg = draw()
            except Error:
                # A picture that is too large does not hide the table.
                continue
            if svg:
                source = "data:image/svg+xml;base64," + base64.b64encode(svg.encode()).decode()
                parts.append(f'<p><img src="{source}" alt="a picture of the model or of a run"></p>')
        return "\n".join(parts)


@dataclass(frozen=True)
class StateSpace:
    """The size of one system. The counts are lower bounds unless it `is_complete`."""

    states: int
    is_complete: bool
    scope: dict[str, Any] = field(repr=False)
    #: The whole entry, with the numbers of transitions and deadlocks.
    json: dict[str, Any] = field(repr=False)


def check(
    model: str | os.PathLike[str],
    properties: str | Iterable[str] = (),
    *,
    parameters: Mapping[str, int] | None = None,
    language: str | None = None,
    **options: str | os.PathLike[str] | float | bool | None,
) -> Results:
    """Checks the properties of a model.

    Args:
        model: The path of a file, or the text of a model. A string with a line break or `;` is text.
        properties: Names or formulas, as for `--property`. By default, those that the model declares.
        parameters: The values of parameters and constants, such as `{"n": 3}`.
        language: The language, as for `--language`. Text is a rewriting system by default.
        options: Other options of the command, such as `size=4`, `fairness="weak"` or `time_limit=10`.
            A relative path starts at the current folder.

    Warns:
        ModelWarning: The command has a warning, for example that an action never fires.

    Raises:
        ModelError: The model or a property is invalid.
        Error: An option is invalid, or a limit was reached before there was any result.
        OSError: The file cannot be read.
    """
    _protect(model, options)
    loaded = Model.of(model, parameters or {}, language)
    texts = [properties] if isinstance(properties, str) else properties
    selected = [f"--property={text}" for text in texts]
    document = loaded.json("check", selected + _words(options))

    repeated = {name: value for name, value in options.items() if name not in _NOT_REPEATED}
    shared = _Check(loaded, selected + _words(repeated), loaded.warnings(document))
    _warn(shared.warnings)
    return Results(
        Result(entry["property"], entry["verdict"], entry["scope"], entry.get("trace"), entry, shared)
        for entry in document["results"]
    )


def explore(
    model: str | os.PathLike[str],
    *,
    parameters: Mapping[str, int] | None = None,
    language: str | None = None,
    **options: str | os.PathLike[str] | float | bool | None,
) -> list[StateSpace]:
    """Counts the states of a system, or of each instance of a `size`. The arguments are those of `check`."""
    loaded = Model.of(model, parameters or {}, language)
    document = loaded.json("explore", _words(options))
    _warn(loaded.warnings(document))
    return [
        StateSpace(int(entry["states"]), entry["incomplete"] is None, entry["scope"], entry)
        for entry in document.get("state_spaces", [])
    ]


def simulate(
    model: str | os.PathLike[str],
    runs: int = 1,
    *,
    parameters: Mapping[str, int] | None = None,
    language: str | None = None,
    **options: str | os.PathLike[str] | float | bool | None,
) -> list[list[State]]:
    """Returns random runs of one system, whether or not they violate a property.

    The other arguments are those of `check`. Useful options are `size`, `max_steps` and `seed`.

    Raises:
        Error: A limit was reached before the last run.
    """
    loaded = Model.of(model, parameters or {}, language)
    with tempfile.TemporaryDirectory(prefix="paramcheck-") as folder:
        pattern = Path(folder, "{seq}.itf.json")
        document = loaded.json("check", [*_words(options), f"--simulate={runs}", f"--trace={pattern}"])
        _warn(loaded.warnings(document))
        paths = [Path(folder, f"{number}.itf.json") for number in range(1, runs + 1)]
        written = [read_states(path) for path in paths if path.exists()]
    if len(written) < runs:
        raise Error(f"a limit was reached after {len(written)} of {runs} runs")
    return written


def _protect(model: str | os.PathLike[str], options: Mapping[str, object]) -> None:
    """Rejects an option that would overwrite the model. The command cannot, because it reads a copy."""
    for name in ("certificate", "trace"):
        path = options.get(name)
        if not isinstance(path, (str, os.PathLike)):
            continue
        if os.path.exists(path) and os.path.exists(model) and os.path.samefile(path, model):
            raise Error(f"cannot write the {name} to `{os.fspath(path)}`: it is the model")


def _warn(found: Iterable[ModelWarning]) -> None:
    """Attributes the warnings to the caller of `check`, `explore` or `simulate`."""
    for warning in found:
        warnings.warn(warning, stacklevel=3)


def _words(options: Mapping[str, object]) -> list[str]:
    return [
        f"--{name.replace('_', '-')}" + ("" if value is True else f"={value}")
        for name, value in options.items()
        if value is not None and value is not False
    ]
