"""Describes the `scope` of a result in words, with everything that restricts the verdict."""

from __future__ import annotations

from typing import Any

_ASSUMPTIONS = {
    "no-overflow": "assuming that no `int` overflows 64 bits",
    "initial-state": "except for instances without an initial state",
}


def describe_scope(scope: dict[str, Any]) -> str:
    """Returns a phrase such as "all sizes, under weak fairness". Default settings are omitted."""
    parts = [scope.get("components") or scope["kind"].replace("-", " ")]
    parts += [f"{name}=any" for name in scope.get("replicated", [])]
    parts += [f"{name}={value}" for name, value in scope["parameters"].items()]
    parts += _symbolic(scope.get("symbolic", {}))
    parts += [_bound(bound) for bound in scope.get("bounds", []) if bound["max"] is not None]

    if scope["schedule"] != "any":
        parts.append(f"scheduled {scope['schedule']}")
    if scope["fairness"] == "none":
        parts.append("without fairness")
    elif scope["fairness"] is not None:
        parts.append(f"under {scope['fairness']} fairness")
    for name, value in scope["options"].items():
        parts.append(f"--{name}" if value == "true" else f"--{name} {value}")
    if scope["max_steps"] is not None:
        parts.append(f"runs up to length {scope['max_steps']}")
    if "assumption" in scope:
        parts.append(_ASSUMPTIONS.get(scope["assumption"], f"assuming {scope['assumption']}"))
    return ", ".join(parts)


def _symbolic(symbolic: dict[str, Any]) -> list[str]:
    parts = [f"{name}={value}" for name, value in symbolic.get("values", {}).items()]
    parts += [f"all {name}" for name in symbolic.get("names", [])]
    if symbolic.get("assumptions"):
        parts.append("with " + " & ".join(symbolic["assumptions"]))
    return parts


def _bound(bound: dict[str, Any]) -> str:
    name, limit = bound["name"], bound["max"]
    if bound["is_natural"]:
        return f"{name} up to {limit}"
    if bound["is_integer"]:
        return f"{name} from {-limit} to {limit}"
    return f"1 value of {name}" if limit == 1 else f"{limit} values of {name}"
