/** Helpers for formatting text and file names. */
import type { Property } from "../api";

/** Removes the name and the formula from the summary of a result, for a place that already shows them. */
export function finding({ property, formula }: Property, summary: string) {
  const rest = summary.startsWith(property) ? summary.slice(property.length) : summary;
  return capitalized(rest.replace(/^(, | is | )/, "").replace(`: ${formula}`, ""));
}

export const count = (number: number | string, noun: string) =>
  `${number} ${noun}${Number(number) === 1 ? "" : "s"}`;

export const capitalized = (text: string) => text.charAt(0).toUpperCase() + text.slice(1);

export const sentence = (text: string) => capitalized(text).replace(/(?<![.:?])$/, ".");

export const duration = (ms: number) =>
  ms < 1 ? "< 1 ms" : ms < 1000 ? `${Math.round(ms)} ms` : `${(ms / 1000).toFixed(1)} s`;

export const fileName = (path: string) => path.slice(path.lastIndexOf("/") + 1);

export const stem = (path: string) => fileName(path).replace(/\.[^.]*$/, "");
