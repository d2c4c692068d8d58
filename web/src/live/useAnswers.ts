/** The results about a model, recomputed whenever it changes. */
import { useMemo, useState } from "preact/hooks";
import type { Evidence, ModelText, Outcome, Overview, Property } from "../api";
import { asError, useStateOf, useWork } from "../util/hooks";
import { ask, type News } from "./client";

/** Short, for the verdict should follow the key; yet a burst of changes is asked once. */
const REST_MS = 15;

interface Row {
  listed: Property;
  /** The model that `outcome` and `evidence` are about. */
  of?: ModelText;
  outcome?: Outcome;
  evidence?: Evidence;
  progress?: string;
}

interface Known {
  about?: Overview;
  /** Of the last text that had no errors. */
  rows: Row[];
}

export interface Answers extends Known {
  rows: (Row & { isStale: boolean })[];
  status: "asking" | "done" | "stopped" | "failed";
  error?: Error;
  stop(): void;
  again(): void;
}

export function useAnswers(model: ModelText, { evidence }: { evidence: boolean }): Answers {
  const [known, setKnown] = useState<Known>({ rows: [] });
  const [round, setRound] = useState(0);
  const ticket = useMemo(() => ({}), [model, round]);
  const [state, setState] = useStateOf<Pick<Answers, "status" | "error">>(ticket, { status: "asking" });
  const isStopped = state.status === "stopped";

  async function listen(signal: AbortSignal) {
    if (isStopped) return;
    try {
      for await (const news of ask({ model, evidence }, signal))
        setKnown((known) => learn(known, news, model));
      if (!signal.aborted) setState({ status: "done" });
    } catch (thrown) {
      if (!signal.aborted) setState({ status: "failed", error: asError(thrown) });
    }
  }
  useWork(listen, [ticket, isStopped], REST_MS);

  return {
    ...state,
    about: known.about,
    rows: known.rows.map((row) => ({ ...row, isStale: row.outcome !== undefined && row.of !== model })),
    stop: () => setState({ status: "stopped" }),
    again: () => setRound(round + 1),
  };
}

function learn(known: Known, news: News, model: ModelText): Known {
  const change = (name: string, to: Partial<Row>, rows = known.rows) => ({
    ...known,
    rows: rows.map((row) => (row.listed.property === name ? { ...row, ...to } : row)),
  });
  switch (news.event) {
    case "model": {
      if (news.model.title === null) return { ...known, about: news.model };
      const earlier = new Map(known.rows.map((row) => [row.listed.property, row]));
      const rows = news.model.properties.map((listed) => ({
        ...earlier.get(listed.property),
        listed,
        progress: undefined,
      }));
      return { about: news.model, rows };
    }
    case "progress":
      return change(news.property, { progress: news.text });
    case "verdict": {
      const { answer } = news.outcome;
      // A runtime error is reported although it was not listed.
      const isListed = known.rows.some((row) => row.listed.property === answer.property);
      const rows = isListed ? known.rows : [...known.rows, { listed: answer }];
      return change(answer.property, { of: model, outcome: news.outcome, evidence: undefined }, rows);
    }
    case "advice":
      return change(news.outcome.answer.property, { outcome: news.outcome });
    case "evidence":
      return change(news.property, { evidence: news.evidence });
  }
}
