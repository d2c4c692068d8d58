import { Prose } from "../parts/Prose";
import type { Positioned } from "./Player";

/** Names the conjunct of an invariant that is false in the last state, and the witnesses. */
export function Violation({ run: { trace } }: Positioned) {
  const { property, false_conjunct: conjunct, witnesses = [] } = trace;
  if (property?.kind !== "invariant" || (!conjunct && witnesses.length === 0)) return null;
  const place = conjunct?.definition ? ` in \`${conjunct.definition}\`` : "";
  const subject = `\`${conjunct?.condition ?? property.property}\`${place}`;
  return (
    <p class="violation">
      <Prose text={`In the last state, ${subject} is false.`} />
      {witnesses.length > 0 && ` Witnesses: ${witnesses.join(", ")}.`}
    </p>
  );
}
