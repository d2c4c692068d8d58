import type { ModelText } from "../api";

/** Formats the non-default settings of a model as command-line arguments. */
export function formatSettings({ settings = {} }: ModelText): string {
  const { parameters = {}, options = {}, schedule = "any", fairness } = settings;
  const words = [
    ...Object.entries(parameters).map(([name, value]) => `${name}=${value}`),
    ...Object.entries(options).map(([name, value]) => `--${name}${value === "true" ? "" : ` ${value}`}`),
    ...(schedule === "any" ? [] : [`--schedule ${schedule}`]),
    ...(fairness ? [`--fairness ${fairness}`] : []),
  ];
  return words.sort().reverse().join(" ");
}
