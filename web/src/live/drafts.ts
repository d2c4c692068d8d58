/** Edits and new models. They are in the tab's own storage: a reload keeps them, other tabs don't see them. */
import type { Example, ModelText } from "../api";
import { spelled } from "../util/settings";

/** Also holds what the storage has no room for. */
const memory = new Map<string, unknown>();

function load<T>(key: string): T | null {
  if (memory.has(key)) return memory.get(key) as T | null;
  try {
    return JSON.parse(sessionStorage.getItem(key) ?? "null") as T | null;
  } catch {
    return null;
  }
}

/** Says whether the value will outlast a reload. */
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

/** Adds a model that is not served, and gives its path. No served path begins with a slash. */
export function addOwn(model: ModelText, description: string): string {
  const own = ownModels();
  const path = `/${own.length + 1}/${model.name}`;
  store("own", [...own, { path, topic: "In this tab", description, model }]);
  return path;
}

export const isSame = (a: ModelText, b: ModelText) => a.text === b.text && spelled(a) === spelled(b);
