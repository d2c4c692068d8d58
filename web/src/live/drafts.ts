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

export const draftOf = (path: string) => load<ModelText>(`draft:${path}`);

export const keepDraft = (path: string, model: ModelText | null) => store(`draft:${path}`, model);

export const ownModels = () => load<Example[]>("own") ?? [];

/** Adds a user's model and returns its path. The leading slash distinguishes it from served models. */
export function addOwn(model: ModelText, description: string): string {
  const own = ownModels();
  const path = `/${own.length + 1}/${model.name}`;
  store("own", [...own, { path, topic: "In this tab", title: null, description, model }]);
  return path;
}

/** The editor does not keep line endings. */
export const hasSameText = (a: ModelText, b: ModelText) =>
  a.text.replaceAll("\r\n", "\n") === b.text.replaceAll("\r\n", "\n");

export const isSame = (a: ModelText, b: ModelText) =>
  hasSameText(a, b) && formatSettings(a) === formatSettings(b);
