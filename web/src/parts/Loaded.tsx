/** Loading indicators and error messages. */
import type { ComponentChildren } from "preact";
import type { Loading } from "../util/hooks";
import { capitalized } from "../util/words";
import { Prose } from "./Prose";

export function Failure({ error }: { error: Error | undefined }) {
  return error ? (
    <p class="notice failure" role="alert">
      <Prose text={capitalized(error.message)} />
    </p>
  ) : null;
}

export function Waiting({ text }: { text: string }) {
  return (
    <p class="waiting" role="status" aria-busy="true">
      {text}…
    </p>
  );
}

/** Shows a loaded value. The previous value stays visible, faded, until the next one arrives. */
export function Loaded<T>({
  from,
  doing,
  children,
}: {
  from: Loading<T>;
  doing: string;
  children: (value: T) => ComponentChildren;
}) {
  if (from.error) return <Failure error={from.error} />;
  if (from.value === undefined) return from.isPending ? <Waiting text={doing} /> : null;
  return (
    <div class="stack loaded" aria-busy={from.isPending}>
      {children(from.value)}
    </div>
  );
}
