// Text helpers that do not depend on VS Code.

/** Whether the first line of a `.rs` file marks it as a model. */
export function isMarkedAsModel(firstLine: string): boolean {
  return /^\/\/.*\bparamcheck model\b/.test(firstLine);
}

/** Prefixes each step with its number. */
export function numbered(steps: string[]): string[] {
  return steps.map((step, position) => `${position + 1}. ${step}`);
}
