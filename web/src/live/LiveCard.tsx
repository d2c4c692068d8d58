/** A card that asks for its picture and verdicts while it can be seen. */
import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import type { Card, Example, ModelText, Verdict } from "../api";
import { CardView } from "../gallery/CardView";
import { useWork } from "../util/hooks";
import { ask, call } from "./client";
import { draftOf } from "./drafts";
import { inTurn } from "./queue";
import { hrefOf } from "./route";

const SECONDS_FOR_EACH = 2;

type Filling = Pick<Card, "picture" | "verdicts"> & { note?: string };

const finished = new WeakMap<ModelText, Filling>();

export function LiveCard({ example }: { example: Example }) {
  const draft = useMemo(() => draftOf(example.path), [example.path]);
  const model = draft ?? example.model;
  const element = useRef<HTMLLIElement>(null);
  const [isSeen, setSeen] = useState(false);
  const [filling, setFilling] = useState(
    finished.get(model) ?? { picture: null, verdicts: [], note: "checking" },
  );
  useEffect(() => {
    const observer = new IntersectionObserver((entries) => setSeen(entries.at(-1)!.isIntersecting));
    observer.observe(element.current!);
    return () => observer.disconnect();
  }, []);
  useWork(
    async (signal) => {
      if (!isSeen || finished.has(model)) return;
      try {
        const whole = await fill(model, setFilling, signal);
        finished.set(model, whole);
        setFilling(whole);
      } catch {
        // The page of the model tells why.
        if (!signal.aborted) setFilling((filling) => ({ ...filling, note: "no result" }));
      }
    },
    [isSeen],
    60,
  );
  const card = { ...example, ...filling, href: hrefOf(example.path) };
  return <CardView card={card} note={filling.note ?? (draft ? "edited" : undefined)} element={element} />;
}

async function fill(
  model: ModelText,
  show: (filling: Filling) => void,
  signal: AbortSignal,
): Promise<Filling> {
  const about = await inTurn(() => call("model", { model }, signal));
  const picture = about.pictures.find((one) => one.svg) ?? null;
  if (about.title === null) {
    const isOpen = about.parameters.length > Object.keys(model.settings?.parameters ?? {}).length;
    return { picture, verdicts: [], note: isOpen ? "needs parameters" : "has errors" };
  }
  const found = new Map<string, Verdict>();
  const order = about.properties.map(({ property }) => property);
  const verdicts = () =>
    [...new Set([...order, ...found.keys()])]
      .filter((property) => found.has(property))
      .map((property) => ({ property, verdict: found.get(property)! }));
  show({ picture, verdicts: [], note: "checking" });
  await inTurn(async () => {
    for await (const news of ask({ model, evidence: false, time_limit: SECONDS_FOR_EACH }, signal)) {
      if (news.event === "verdict") found.set(news.outcome.answer.property, news.outcome.answer.verdict);
      show({ picture, verdicts: verdicts(), note: "checking" });
    }
  });
  const note = [...found.values()].includes("unknown")
    ? `with ${SECONDS_FOR_EACH} s per property`
    : undefined;
  return { picture, verdicts: verdicts(), note };
}
