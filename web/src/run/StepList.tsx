import { useLayoutEffect, useRef } from "preact/hooks";
import type { Effect, Step, Trace } from "../api";
import { Breakable } from "../parts/Breakable";
import { reveal } from "../util/scroll";
import { describeEffects, isInLoop } from "./snapshot";
import type { Positioned } from "./Player";

/** The maximum number of steps listed before and after the current one. */
const MAX_NEARBY_STEPS = 500;

/** The list of steps. A click or an arrow key selects a step. */
export function StepList({ run, position, onPosition }: Positioned) {
  const list = useRef<HTMLOListElement>(null);
  useLayoutEffect(() => {
    const current = "[aria-current=step]";
    reveal(list.current, current);
    if (list.current?.contains(document.activeElement))
      list.current.querySelector<HTMLElement>(current)?.focus();
  }, [position, run]);
  function onKeyDown(event: KeyboardEvent) {
    const to = { ArrowUp: position - 1, ArrowDown: position + 1 }[event.key];
    if (to === undefined || to < 0 || to > run.trace.steps.length) return;
    event.preventDefault();
    onPosition(to);
  }
  const steps = [undefined, ...run.trace.steps];
  return (
    <ol class="steps" aria-label="Steps" ref={list} onKeyDown={onKeyDown}>
      {[...steps.entries()]
        .slice(Math.max(0, position - MAX_NEARBY_STEPS), position + MAX_NEARBY_STEPS)
        .map(([index, step]) => (
          <li key={index} class={isInLoop(run, index) ? "in-loop" : ""}>
            <button
              aria-current={index === position && "step"}
              tabIndex={index === position ? 0 : -1}
              onClick={() => onPosition(index)}
            >
              <span class="faint">{index}</span>{" "}
              {step ? (
                <StepText step={step} effects={run.frames[index]!.effects} trace={run.trace} />
              ) : (
                "start"
              )}
            </button>
          </li>
        ))}
    </ol>
  );
}

interface StepTextProps {
  step: Step;
  effects: Effect[];
  trace: Trace | undefined;
}

export function StepText({ step, effects, trace }: StepTextProps) {
  const phrases = describeEffects(effects, trace?.variables ?? []);
  return (
    <span>
      {step.label}{" "}
      <span class="faint effect">
        {phrases.map((phrase, index) => (
          <>
            <span class="phrase">
              <Breakable text={index + 1 < phrases.length ? `${phrase},` : phrase} />
            </span>{" "}
          </>
        ))}
      </span>
    </span>
  );
}
