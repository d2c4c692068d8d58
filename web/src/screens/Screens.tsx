/** The tabs beside the editor. What the user chose on a screen is kept here, to outlast a look at another. */
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { Example, ModelText } from "../api";
import { call } from "../live/client";
import type { Answers } from "../live/useAnswers";
import { Failure, Loaded } from "../parts/Loaded";
import { Tabs } from "../parts/Tabs";
import { Figures } from "../picture/Figure";
import { useLoad, useStateOf } from "../util/hooks";
import { Compare, type Version } from "./Compare";
import { Crosscheck } from "./Crosscheck";
import { Grow, OPEN } from "./Grow";
import { Pictures } from "./Pictures";
import { Simulator } from "./Simulator";
import { Status } from "./Status";
import { START, type Walk } from "./useWalk";
import { Verdicts } from "./Verdicts";

const NAMES = ["Verdicts", "Pictures", "Simulate", "Grow", "Cross-check", "Compare"] as const;

/** After a key, pictures let the verdicts go first. */
const PICTURES_REST_MS = 250;

export function Screens({
  model,
  answers,
  example,
  models,
}: {
  model: ModelText;
  answers: Answers;
  example: Example;
  models: Example[];
}) {
  const [screen, setScreen] = useState<(typeof NAMES)[number]>("Verdicts");
  const [open, setOpen] = useState<string | null>(null);
  const [walk, setWalk] = useStateOf(model, START);
  const [tree, setTree] = useStateOf(model, OPEN);
  const [before, setBefore] = useState<Version>({
    label: "the model as it was opened",
    model: example.model,
  });
  const { about } = answers;
  const drawn = useLoad((signal) => call("model", { model }, signal), [model], about ? PICTURES_REST_MS : 30);
  const sizes = drawn.value?.sizes ?? [];
  const hasErrors = about?.title === null;

  // A button that leads to another screen goes with its own, and the focus would be lost.
  const box = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    if (screen === "Simulate") box.current?.querySelector<HTMLElement>("[aria-selected=true]")?.focus();
  }, [screen]);
  function simulate(walk: Walk) {
    setWalk(walk);
    setScreen("Simulate");
  }

  const views = {
    Verdicts: (
      <>
        <Verdicts
          model={model}
          answers={answers}
          sizes={sizes}
          open={open}
          onOpen={setOpen}
          onSimulate={simulate}
        />
        {!answers.error && !answers.rows.some((row) => row.listed.property === open) && (
          <Loaded from={drawn} doing="Drawing">
            {({ pictures }) => <Figures pictures={pictures.slice(0, 1)} />}
          </Loaded>
        )}
      </>
    ),
    Pictures: <Pictures model={model} sizes={sizes} />,
    Simulate: <Simulator model={model} sizes={sizes} walk={walk} onWalk={setWalk} />,
    Grow: <Grow model={model} tree={tree} onTree={setTree} onSimulate={simulate} />,
    "Cross-check": <Crosscheck model={model} sizes={sizes} />,
    Compare: <Compare model={model} answers={answers} models={models} before={before} onBefore={setBefore} />,
  };
  const names = NAMES.filter((name) => name !== "Grow" || about?.is_parameterized);
  return (
    <div ref={box}>
      <Status answers={answers} />
      <Tabs label="Screens" names={names} chosen={screen} onChoose={setScreen}>
        <Failure error={answers.error} />
        {hasErrors && <p class="notice">The model has errors: they are listed below its text.</p>}
        {(!hasErrors || screen === "Verdicts") && views[screen]}
      </Tabs>
    </div>
  );
}
