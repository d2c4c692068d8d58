/** The tabs beside the editor. Their state is kept here, so that it survives switching tabs. */
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { ModelText } from "../api";
import { call } from "../live/client";
import { missingParameters } from "../live/Settings";
import type { Results } from "../live/useResults";
import { Failure, Loaded } from "../parts/Loaded";
import { Tabs } from "../parts/Tabs";
import { Figures } from "../picture/Figure";
import { useLoad } from "../util/hooks";
import { Crosscheck } from "./Crosscheck";
import { Formula } from "./Formula";
import { Pictures } from "./Pictures";
import { Simulator } from "./Simulator";
import { Status } from "./Status";
import { useResumed } from "./useResumed";
import type { Simulation } from "./useSimulation";
import { Verdicts } from "./Verdicts";

const NAMES = ["Verdicts", "Pictures", "Simulate", "Formula", "Cross-check"] as const;

/** After an edit, pictures are delayed so that the verdicts come first. */
const PICTURES_DELAY_MS = 250;

export function Screens({ model, results }: { model: ModelText; results: Results }) {
  const [screen, setScreen] = useState<(typeof NAMES)[number]>("Verdicts");
  const [open, setOpen] = useState<string | null>(null);
  const { about } = results;
  const drawn = useLoad(
    (signal) => call("model", { model }, signal),
    [model],
    about ? PICTURES_DELAY_MS : 30,
  );
  const sizes = drawn.value?.sizes ?? [];
  const defaultBounds = drawn.value?.bounds ?? [];
  const hasErrors = about?.title === null;
  const session = useResumed(model, screen === "Simulate" && !hasErrors);
  const missing = about ? missingParameters(model, about) : [];

  // A button that switches screens is unmounted with its screen, so the focus must be moved.
  const box = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    if (screen === "Simulate") box.current?.querySelector<HTMLElement>("[aria-selected=true]")?.focus();
  }, [screen]);
  function simulate(simulation: Simulation) {
    session.choose(simulation);
    setScreen("Simulate");
  }

  const safety = about?.properties.filter(({ kind }) => kind === "error" || kind === "invariant") ?? [];
  const views = {
    Verdicts: (
      <>
        <Verdicts
          model={model}
          results={results}
          sizes={sizes}
          open={open}
          onOpen={setOpen}
          onSimulate={simulate}
        />
        {!results.error && !results.rows.some((row) => row.listed.property === open) && (
          <Loaded from={drawn} doing="Drawing">
            {({ pictures }) => <Figures pictures={pictures.slice(0, 1)} />}
          </Loaded>
        )}
      </>
    ),
    Pictures: <Pictures model={model} sizes={sizes} defaultBounds={defaultBounds} />,
    Simulate: (
      <div class="stack loaded" aria-busy={session.isPending} inert={session.isPending}>
        {session.isRestarted && (
          <p class="notice" role="status">
            Your run does not fit the edited model. It returns if you undo the edit before you take a step.
          </p>
        )}
        <Simulator
          model={session.model}
          sizes={sizes}
          defaultBounds={defaultBounds}
          simulation={session.simulation}
          onSimulation={session.choose}
        />
      </div>
    ),
    Formula: <Formula model={model} properties={safety.map(({ property }) => property)} sizes={sizes} />,
    "Cross-check": <Crosscheck model={model} sizes={sizes} />,
  };
  const names = NAMES.filter((name) => name !== "Formula" || about?.language === "rewriting");
  return (
    <div ref={box}>
      <Status results={results} />
      <Tabs label="Screens" names={names} chosen={screen} onChoose={setScreen}>
        <Failure error={results.error} />
        {hasErrors && (
          <p class="notice">
            {missing.length > 0
              ? `Enter a value for ${missing.join(" and ")} above the editor.`
              : "The model has errors. They are listed below the editor."}
          </p>
        )}
        {(!hasErrors || screen === "Verdicts") && views[screen]}
      </Tabs>
    </div>
  );
}
