/** The errors and warnings of a model. */
import type { Overview } from "../api";
import { Prose } from "./Prose";

export const diagnosticsOf = (about: Overview | undefined) => about?.diagnostics ?? [];

export function Diagnostics({
  about,
  onPosition,
}: {
  about: Overview | undefined;
  onPosition?: (line: number, column: number) => void;
}) {
  const all = diagnosticsOf(about);
  if (all.length === 0) return null;
  return (
    <ul class="diagnostics" aria-label="Diagnostics" tabIndex={0}>
      {all.map(({ severity, code, message, help, line, column }) => (
        <li class={severity}>
          <b>
            {severity} {code}
          </b>{" "}
          {line !== undefined &&
            (onPosition ? (
              <button class="link" onClick={() => onPosition(line, column ?? 1)}>
                line {line}
              </button>
            ) : (
              `line ${line}:`
            ))}{" "}
          <Prose text={message} />
          {help && (
            <p class="faint">
              <Prose text={help} />
            </p>
          )}
        </li>
      ))}
    </ul>
  );
}
