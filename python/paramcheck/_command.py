"""Runs the bundled command on a copy of a model, so that later pictures show the model that was checked."""

from __future__ import annotations

import functools
import importlib.metadata
import json
import os
import subprocess
import tempfile
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

#: The exit codes for proved, violated and unknown.
_VERDICTS = (0, 1, 3)


class Error(Exception):
    """The command has no result."""


class ModelError(Error):
    """The model or a property is invalid. `diagnostics` has the entries of `paramcheck --json`."""

    diagnostics: list[dict[str, Any]]


class ModelWarning(UserWarning):
    """A warning about the model or a property. `diagnostic` is the entry of `paramcheck --json`."""

    diagnostic: dict[str, Any]


def _diagnostics(document: dict[str, Any], severity: str) -> list[dict[str, Any]]:
    found = [entry for file in document["files"] for entry in file["diagnostics"]]
    return [entry for entry in found if entry["severity"] == severity]


@functools.cache
def _program() -> Path:
    """The scripts folder need not be on the PATH, as in a Jupyter kernel."""
    files = importlib.metadata.files("paramcheck") or []
    return Path(next(file for file in files if file.name in ("paramcheck", "paramcheck.exe")).locate())


@dataclass(frozen=True)
class Model:
    """A source text, with the arguments that every command needs for it."""

    name: str
    source: bytes
    arguments: list[str]

    @staticmethod
    def of(model: str | os.PathLike[str], parameters: Mapping[str, int], language: str | None) -> Model:
        if isinstance(model, str) and ("\n" in model or ";" in model):
            name, source, language = "model", model.encode(), language or "rewriting"
        else:
            name, source = Path(model).name, Path(model).read_bytes()
        arguments = [f"{key}={value}" for key, value in parameters.items()]
        return Model(name, source, arguments + ([f"--language={language}"] if language else []))

    def _run(self, command: str, options: list[str], stdin: str = "") -> tuple[int, str, str]:
        """Runs the command in the caller's folder, where the relative paths in `options` start."""
        with tempfile.TemporaryDirectory(prefix="paramcheck-") as folder:
            copy = Path(folder, self.name)
            copy.write_bytes(self.source)
            words = [str(_program()), command, str(copy), *self.arguments, *options]
            pipe = subprocess.PIPE
            with subprocess.Popen(words, stdin=pipe, stdout=pipe, stderr=pipe, encoding="utf-8") as process:
                try:
                    output, errors = process.communicate(stdin)
                except BaseException:
                    # Unlike `kill`, this lets the command stop the verifiers that it has started.
                    process.terminate()
                    process.communicate()
                    raise

        # The temporary folder means nothing to the caller. JSON escapes the backslashes of Windows.
        prefix = folder + os.sep
        output = output.replace(json.dumps(prefix, ensure_ascii=False)[1:-1], "./")
        return process.returncode, output, errors.replace(prefix, "./")

    def text(self, command: str, options: list[str], stdin: str = "") -> str:
        """Returns the output of a command, which may read `stdin`."""
        code, output, errors = self._run(command, options, stdin)
        if code != 0:
            raise Error(errors.strip())
        return output

    def json(self, command: str, options: list[str]) -> dict[str, Any]:
        """Returns the document that a command prints with `--json`."""
        code, output, errors = self._run(command, [*options, "--json"])
        if not output or code not in (2, *_VERDICTS):
            raise Error(errors.strip() or f"paramcheck ended with the code {code}")
        document: dict[str, Any] = json.loads(output)
        found = _diagnostics(document, "error")
        message = "\n".join(map(self._describe, found)) or errors.strip()
        if code == 2:
            error = ModelError(message)
            error.diagnostics = found
            raise error
        if found and not document["results"] and "state_spaces" not in document:
            raise Error(message)
        return document

    def warnings(self, document: dict[str, Any]) -> list[ModelWarning]:
        """Returns the warnings in a document about this model."""
        found = []
        for diagnostic in _diagnostics(document, "warning"):
            warning = ModelWarning(self._describe(diagnostic))
            warning.diagnostic = diagnostic
            found.append(warning)
        return found

    def _describe(self, diagnostic: dict[str, Any]) -> str:
        lines = [f"{diagnostic['severity']}[{diagnostic['code']}]: {diagnostic['message']}"]
        if diagnostic["source"] == f"./{self.name}":
            line, column = diagnostic["line"], diagnostic["column"]
            text = self.source.decode(errors="replace").split("\n")[line - 1 : line]
            lines += [f" --> {self.name}:{line}:{column}", *text, " " * (column - 1) + "^"]
        return "\n".join(lines + ([f"help: {diagnostic['help']}"] if diagnostic["help"] else []))
