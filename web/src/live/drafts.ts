/** Edits and new models, in session storage: they survive a reload, and other tabs do not see them. */
import type { Example, ModelText } from "../api";
import { formatSettings } from "../util/settings";

/** An in-memory copy, which also holds values that do not fit in session storage. */
const memory = new Map<string, unknown>();

function load<T>(key: string): T | null {
  if (memory.has(key)) return memory.get(key) as T | null;
  try {
    return JSON.parse(sessionStorage.getItem(key) ?? "null") as T | null;
  } catch {
    return null;
  }
}

/** Stores a value, and returns whether it will survive a reload. */
function store(key: string, value: unknown): boolean {
  memory.set(key, value);
  try {
    sessionStorage.setItem(key, JSON.stringify(value));
    return true;
  } catch {
    return false;
  }
}

/** An edited model. */
export interface Draft {
  model: ModelText;
  /** The text from which the edits started. If the file has another text, someone else has changed it. */
  base: string;
}

/** Returns the stored edits, if they differ from the example. */
export function draftOf({ path, model }: Example): Draft | null {
  const stored = load<Draft>(`edits:${path}`);
  const draft = stored && rebased(stored, model);
  return draft && !isSame(draft.model, model) ? draft : null;
}

export const keepDraft = (path: string, draft: Draft | null) => store(`edits:${path}`, draft);

export const discardedOf = (path: string) => load<Draft>(`discarded:${path}`);

export const keepDiscarded = (path: string, draft: Draft | null) => store(`discarded:${path}`, draft);

export const isBasedOn = (draft: Draft, original: ModelText) => isSameText(draft.base, original.text);

/** Moves a draft to the current text of its file, unless that would lose a change to either. */
export function rebased(draft: Draft, original: ModelText): Draft {
  const { text } = original;
  if (isBasedOn(draft, original)) return draft;
  if (hasSameText(draft.model, original)) return { model: draft.model, base: text };
  if (isSameText(draft.model.text, draft.base)) return { model: { ...draft.model, text }, base: text };
  return draft;
}

export const ownModels = () => load<Example[]>("own") ?? [];

/** Adds a user's model and returns its path. The leading slash distinguishes it from served models. */
export function addOwn(model: ModelText, description: string): string {
  const own = ownModels();
  const path = `/${own.length + 1}/${model.name}`;
  store("own", [...own, { path, topic: "In this tab", title: null, description, model }]);
  return path;
}

/** The editor does not keep line endings. */
const isSameText = (a: string, b: string) => a.replaceAll("\r\n", "\n") === b.replaceAll("\r\n", "\n");

export const hasSameText = (a: ModelText, b: ModelText) => isSameText(a.text, b.text);

export const isSame = (a: ModelText, b: ModelText) =>
  hasSameText(a, b) && formatSettings(a) === formatSettings(b);
