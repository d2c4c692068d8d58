/** The answers about a model, asked again whenever it changes. */
import { useMemo, useState } from "preact/hooks";
import type { Answer, Evidence, Model, ModelAnswer, Question } from "../api";
import { asError, useStateOf, useWork } from "../util/hooks";
import { ask, type News } from "./client";

/** Short, for the verdict should follow the key; yet a burst of changes is asked once. */
const REST_MS = 15;

interface Row {
  question: Question;
  /** The model that `answer` and `evidence` are about. */
  of?: Model;
  answer?: Answer;
  evidence?: Evidence;
  progress?: string;
}

interface Known {
  about?: ModelAnswer;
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

export function useAnswers(model: Model, { evidence }: { evidence: boolean }): Answers {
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
    rows: known.rows.map((row) => ({ ...row, isStale: row.answer !== undefined && row.of !== model })),
    stop: () => setState({ status: "stopped" }),
    again: () => setRound(round + 1),
  };
}

function learn(known: Known, news: News, model: Model): Known {
  const change = (id: string, to: Partial<Row>) => ({
    ...known,
    rows: known.rows.map((row) => (row.question.id === id ? { ...row, ...to } : row)),
  });
  switch (news.event) {
    case "model": {
      if (news.model.system === null) return { ...known, about: news.model };
      const earlier = new Map(known.rows.map((row) => [row.question.id, row]));
      const rows = news.model.questions.map((question) => ({
        ...earlier.get(question.id),
        question,
        progress: undefined,
      }));
      return { about: news.model, rows };
    }
    case "progress":
      return change(news.id, { progress: news.text });
    case "verdict":
      return change(news.answer.id, { of: model, answer: news.answer, evidence: undefined });
    case "candidate":
      return change(news.id, {
        evidence: { verdict: "unknown", candidate: news.candidate, pictures: [], advice: [] },
      });
    case "evidence":
      return change(news.id, { evidence: news.evidence });
  }
}
