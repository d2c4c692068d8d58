"""Turns the Informal Trace Format, which the command writes, into Python data."""

from __future__ import annotations

import json
from dataclasses import dataclass
from pathlib import Path
from typing import Any, NamedTuple

_ACTION = "mbt::actionTaken"
_PICKS = "mbt::nondetPicks"


class Record(dict[Any, Any]):
    """A record or an array. It is hashable, so that it can be a member of a set. Do not change it."""

    def __hash__(self) -> int:  # type: ignore[override]
        return hash(frozenset(self.items()))


class Variant(NamedTuple):
    """A value of a type with variants, such as `ack {client: Client#1}`."""

    tag: str
    fields: Record


@dataclass(frozen=True)
class State:
    """A state of a run, with the step that has led to it. The action of the first state is "init"."""

    action: str
    arguments: dict[str, Any]
    #: The shared variables by name, and the components by type and name, as in `["Node"]["Node#1"]["x"]`.
    values: dict[str, Any]


def read_states(path: Path) -> list[State]:
    """Returns the states of a file."""
    states = []
    for state in json.loads(path.read_text(encoding="utf-8"))["states"]:
        del state["#meta"]
        action, picks = state.pop(_ACTION), state.pop(_PICKS)
        arguments = {name: _decode(pick["value"]) for name, pick in picks.items() if pick["tag"] == "Some"}
        states.append(State(action, arguments, {name: _decode(value) for name, value in state.items()}))
    return states


def _decode(value: Any) -> Any:
    if isinstance(value, list):
        return tuple(map(_decode, value))
    if not isinstance(value, dict):
        return value
    if "#bigint" in value:
        return int(value["#bigint"])
    if "#set" in value:
        return frozenset(map(_decode, value["#set"]))
    if "#map" in value:
        return Record((_decode(key), _decode(entry)) for key, entry in value["#map"])
    if "#tup" in value:
        # The command writes only the empty tuple, for a variant without fields.
        return Record()

    record = Record((name, _decode(field)) for name, field in value.items())
    if record.keys() != {"tag", "value"} or not isinstance(record["tag"], str):
        return record
    if record["tag"] in ("None", "Some"):
        return record["value"] if record["tag"] == "Some" else None
    return Variant(record["tag"], record["value"]) if isinstance(record["value"], Record) else record
