/** Hooks that tie state to its inputs, so that stale values are never mistaken for current ones. */
import { useLayoutEffect, useMemo, useState } from "preact/hooks";

export interface Loading<T> {
  /** The most recent value. While `isPending`, it belongs to earlier inputs. */
  value: T | undefined;
  error: Error | undefined;
  isPending: boolean;
}

export const asError = (thrown: unknown) => (thrown instanceof Error ? thrown : new Error(String(thrown)));

/** Starts `work` once the inputs are stable for `delay` ms. Aborts it on a change or on unmount. */
export function useWork(work: (signal: AbortSignal) => unknown, inputs: unknown[], delay = 0): void {
  useLayoutEffect(() => {
    const controller = new AbortController();
    const timer = setTimeout(() => work(controller.signal), delay);
    return () => {
      clearTimeout(timer);
      controller.abort();
    };
  }, inputs);
}

/** Returns the result of `load` for these inputs. Loads nothing while `load` is null. */
export function useLoad<T>(
  load: ((signal: AbortSignal) => Promise<T>) | null,
  inputs: unknown[],
  delay = 0,
): Loading<T> {
  const ticket = useMemo(() => ({}), [...inputs, load === null]);
  const [got, setGot] = useState<{ ticket?: object; value?: T; error?: Error }>({});
  const work = async (signal: AbortSignal) => {
    const result = await load?.(signal).then(
      (value) => ({ value }),
      (thrown) => ({ error: asError(thrown) }),
    );
    if (!signal.aborted) setGot({ ticket, ...result });
  };
  useWork(work, [ticket], delay);
  if (!load) return { value: undefined, error: undefined, isPending: false };
  const isPending = got.ticket !== ticket;
  return { value: got.value, error: isPending ? undefined : got.error, isPending };
}

/** State that resets to `initial` whenever `owner` changes. */
export function useStateOf<T>(owner: unknown, initial: T): [T, (value: T) => void] {
  const [held, setHeld] = useState<{ owner: unknown; value: T }>();
  return [held && held.owner === owner ? held.value : initial, (value) => setHeld({ owner, value })];
}
