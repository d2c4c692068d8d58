/** The results for a model, recomputed whenever it changes. */
import { useMemo, useState } from "preact/hooks";
import type { Detail, Evidence, ModelText, Outcome, Overview, Property } from "../api";
import { asError, useStateOf, useWork } from "../util/hooks";
import { check, type Update } from "./client";

/** Short enough for verdicts to keep up with typing, but merges a burst of changes into one request. */
const DEBOUNCE_MS = 15;

interface Row {
  listed: Property;
  /** The version of the model to which `outcome` and `evidence` refer. */
  of?: ModelText;
  outcome?: Outcome;
  evidence?: Evidence;
  progress?: string;
  /** The findings about the current version, until it has a verdict. */
  interim?: Detail[];
}

interface Received {
  about?: Overview;
  /** The properties of the last version that had no errors. */
  rows: Row[];
}

export interface Results extends Received {
  rows: (Row & { isStale: boolean })[];
  status: "checking" | "done" | "stopped" | "failed";
  error?: Error;
  stop(): void;
  again(): void;
  /** Adds a property that is checked only on request, for this and all later versions of the model. */
  request(property: string): void;
}

/** The instances to check; by default, all sizes are checked. */
export interface Sizes {
  /** The number of components. */
  size?: number;
  /** The number of components of each type. */
  counts?: Record<string, number>;
  /** The bound of each infinite type. */
  bounds?: Record<string, number>;
}

interface Wanted extends Sizes {
  evidence: boolean;
  /** The only property to check. */
  property?: string;
}

export function useResults(model: ModelText, { evidence, property, size, counts, bounds }: Wanted): Results {
  const [received, setReceived] = useState<Received>({ rows: [] });
  const [round, setRound] = useState(0);
  const [also, setAlso] = useState<string[]>([]);
  const ticket = useMemo(() => ({}), [model, property, also, size, counts, bounds, round]);
  const [state, setState] = useStateOf<Pick<Results, "status" | "error">>(ticket, { status: "checking" });
  const isStopped = state.status === "stopped";

  async function listen(signal: AbortSignal) {
    if (isStopped) return;
    try {
      const properties = property === undefined ? undefined : [property];
      for await (const update of check({ model, evidence, properties, also, size, counts, bounds }, signal))
        setReceived((received) => applyUpdate(received, update, model));
      if (!signal.aborted) setState({ status: "done" });
    } catch (thrown) {
      if (!signal.aborted) setState({ status: "failed", error: asError(thrown) });
    }
  }
  useWork(listen, [ticket, isStopped], DEBOUNCE_MS);

  return {
    ...state,
    about: received.about,
    rows: received.rows.map((row) => ({ ...row, isStale: row.outcome !== undefined && row.of !== model })),
    stop: () => setState({ status: "stopped" }),
    again: () => setRound(round + 1),
    request: (name) => setAlso(also.includes(name) ? also : [...also, name]),
  };
}

function applyUpdate(received: Received, update: Update, model: ModelText): Received {
  const change = (name: string, to: Partial<Row>, rows = received.rows) => ({
    ...received,
    rows: rows.map((row) => (row.listed.property === name ? { ...row, ...to } : row)),
  });
  switch (update.event) {
    case "model": {
      if (update.model.title === null) return { ...received, about: update.model };
      const earlier = new Map(received.rows.map((row) => [row.listed.property, row]));
      const rows = update.model.properties.map((listed) => ({
        ...earlier.get(listed.property),
        listed,
        progress: undefined,
        interim: undefined,
      }));
      return { about: update.model, rows };
    }
    case "progress":
      return change(update.property, { progress: update.text });
    case "interim":
      return change(update.property, { interim: update.details });
    case "verdict": {
      const { result } = update.outcome;
      // A runtime error is reported even though it is not a listed property.
      const isListed = received.rows.some((row) => row.listed.property === result.property);
      const rows = isListed ? received.rows : [...received.rows, { listed: result }];
      return change(result.property, { of: model, outcome: update.outcome, evidence: undefined }, rows);
    }
    case "advice":
      return change(update.outcome.result.property, { outcome: update.outcome });
    case "evidence":
      return change(update.property, { evidence: update.evidence });
  }
}
