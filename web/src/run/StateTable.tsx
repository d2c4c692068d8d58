/** The state of a run, with one row for each variable, array element or record. */
import { useState } from "preact/hooks";
import type { Value } from "../api";
import { Breakable } from "../parts/Breakable";
import { Table } from "../parts/Table";
import { count } from "../util/words";
import { nameOf, type Snapshot } from "./snapshot";

/** The number of array elements with their initial value that are shown without a request. */
const MAX_UNCHANGED = 8;

/** The path of a field at the end of a name, as in `log[2].term`. */
const FIELD = /\.([^\]]+)$/;

interface Props {
  rows: Snapshot["rows"];
  initial: Value[];
}

export function StateTable(props: Props) {
  const [showsAll, setShowsAll] = useState(false);
  const entries = entriesOf(props);
  const unchanged = entries.filter((entry) => entry.isInitialElement).length;
  const isLong = unchanged > MAX_UNCHANGED;
  const shown = entries.filter((entry) => showsAll || !isLong || !entry.isInitialElement);
  return (
    <>
      <Table label="State" columns={["Variable", "Value"]}>
        {shown.map(({ name, text, isChanged }) => (
          <tr class={isChanged ? "changed" : ""}>
            <th scope="row">
              <Breakable text={name} />
            </th>
            <td>{text}</td>
          </tr>
        ))}
      </Table>
      {isLong && (
        <button class="link" onClick={() => setShowsAll(!showsAll)}>
          {showsAll ? "Hide" : "Show"} {count(unchanged, "unchanged array element")}
        </button>
      )}
    </>
  );
}

/** Joins the fields of each record. */
function entriesOf({ rows, initial }: Props) {
  const groups = new Map<
    string,
    { field?: string; value: Value; isChanged: boolean; isInitial: boolean }[]
  >();
  for (const [index, { variable, value, before }] of rows.entries()) {
    const name = nameOf({ ...variable, name: variable.name?.replace(FIELD, "") ?? null });
    const field = variable.name?.match(FIELD)?.[1];
    const part = { field, value, isChanged: before !== undefined, isInitial: value === initial[index] };
    groups.set(name, [...(groups.get(name) ?? []), part]);
  }

  return [...groups].map(([name, parts]) => {
    const text = parts.map(({ field, value }) => (field ? `${field}: ${value}` : value)).join(", ");
    const isChanged = parts.some((part) => part.isChanged);
    const isInitialElement = name.endsWith("]") && !isChanged && parts.every((part) => part.isInitial);
    return { name, text: parts[0]?.field ? `{${text}}` : text, isChanged, isInitialElement };
  });
}
