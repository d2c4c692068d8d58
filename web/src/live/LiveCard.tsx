/** A card that requests its picture and verdicts while it is visible. */
import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import type { Example, ModelText } from "../api";
import { CardView, type Card } from "../gallery/CardView";
import { useWork } from "../util/hooks";
import { check, call } from "./client";
import { draftOf } from "./drafts";
import { enqueue } from "./queue";
import { hrefOf } from "./route";

const SECONDS_PER_PROPERTY = 2;

type CardContent = Pick<Card, "picture" | "verdicts"> & { note?: string };

const finished = new WeakMap<ModelText, CardContent>();

export function LiveCard({ example }: { example: Example }) {
  const draft = useMemo(() => draftOf(example), [example]);
  const model = draft?.model ?? example.model;
  const element = useRef<HTMLLIElement>(null);
  const [isVisible, setVisible] = useState(false);
  const [content, setContent] = useState(
    finished.get(model) ?? { picture: null, verdicts: [], note: "checking" },
  );
  useEffect(() => {
    const observer = new IntersectionObserver((entries) => setVisible(entries.at(-1)!.isIntersecting));
    observer.observe(element.current!);
    return () => observer.disconnect();
  }, []);
  useWork(
    async (signal) => {
      if (!isVisible || finished.has(model)) return;
      try {
        const whole = await fill(model, setContent, signal);
        finished.set(model, whole);
        setContent(whole);
      } catch {
        // The model's own page shows the error.
        if (!signal.aborted) setContent((content) => ({ ...content, note: "no result" }));
      }
    },
    [isVisible],
    60,
  );
  const card = { ...example, ...content, href: hrefOf(example.path) };
  return <CardView card={card} note={content.note ?? (draft ? "edited" : undefined)} element={element} />;
}

async function fill(
  model: ModelText,
  show: (content: CardContent) => void,
  signal: AbortSignal,
): Promise<CardContent> {
  const about = await enqueue(() => call("model", { model }, signal));
  const picture = about.pictures.find((candidate) => candidate.svg) ?? null;
  if (about.title === null) {
    const isOpen = about.parameters.length > Object.keys(model.settings?.parameters ?? {}).length;
    return { picture, verdicts: [], note: isOpen ? "needs parameters" : "has errors" };
  }
  const found = new Map<string, Card["verdicts"][number]>();
  const order = about.properties.map(({ property }) => property);
  const verdicts = () =>
    [...new Set([...order, ...found.keys()])]
      .filter((property) => found.has(property))
      .map((property) => found.get(property)!);
  show({ picture, verdicts: [], note: "checking" });
  await enqueue(async () => {
    for await (const update of check({ model, evidence: false, time_limit: SECONDS_PER_PROPERTY }, signal)) {
      if (update.event === "verdict") found.set(update.outcome.result.property, update.outcome.result);
      show({ picture, verdicts: verdicts(), note: "checking" });
    }
  });
  const note = verdicts().some(({ verdict }) => verdict === "unknown")
    ? `with ${SECONDS_PER_PROPERTY} s per property`
    : undefined;
  return { picture, verdicts: verdicts(), note };
}
