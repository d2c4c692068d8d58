/** The API client. A rejection is thrown as an error. Aborting a call stops its work. */
import type { StreamEvent, Calls, Rejection } from "../api";
import { respond, throwUnreachable, toError } from "./transport";

async function* responses<T>(name: keyof Calls, request: unknown, signal: AbortSignal): AsyncGenerator<T> {
  for await (const line of respond(name, JSON.stringify(request), signal)) {
    signal.throwIfAborted();
    const response = JSON.parse(line) as { event?: string };
    if (response.event === "rejection") throw toError(response as Rejection);
    yield response as T;
  }
}

export async function call<Name extends Exclude<keyof Calls, "check">>(
  name: Name,
  request: Calls[Name]["request"],
  signal: AbortSignal,
): Promise<Calls[Name]["response"]> {
  let found;
  for await (const response of responses<Calls[Name]["response"]>(name, request, signal)) found = response;
  return found ?? throwUnreachable();
}

export type Update = Exclude<StreamEvent, { event: "done" }>;

/** Yields the events of `check` until aborted. A stream that ends before `done` is an error. */
export async function* check(
  request: Calls["check"]["request"],
  signal: AbortSignal,
): AsyncGenerator<Update> {
  let isDone = false;
  for await (const event of responses<StreamEvent>("check", request, signal)) {
    if (event.event === "done") isDone = true;
    else yield event;
  }
  if (!isDone) throwUnreachable();
}
