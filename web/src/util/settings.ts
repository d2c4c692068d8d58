import type { ModelText } from "../api";

/** The settings of a model that differ from the defaults, spelled as on the command line. */
export function spelled({ settings = {} }: ModelText): string {
  const { parameters = {}, options = {}, schedule = "any", fairness } = settings;
  const words = [
    ...Object.entries(parameters).map(([name, value]) => `${name}=${value}`),
    ...Object.entries(options).map(([name, value]) => `--${name}${value === "true" ? "" : ` ${value}`}`),
    ...(schedule === "any" ? [] : [`--schedule ${schedule}`]),
    ...(fairness ? [`--fairness ${fairness}`] : []),
  ];
  return words.sort().reverse().join(" ");
}
