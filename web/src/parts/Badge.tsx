/** Badges show a verdict by word, symbol and color, never by color alone. */
import type { Verdict } from "../api";

const SIGNS: Record<Verdict, string> = { proved: "✓", violated: "✗", unknown: "?" };

export function Badge({ verdict, text = verdict }: { verdict: Verdict; text?: string }) {
  return (
    <span class={`badge ${verdict}`}>
      <span aria-hidden="true">{SIGNS[verdict]}</span> {text}
    </span>
  );
}

export function Tally({ verdicts }: { verdicts: Verdict[] }) {
  return (
    <span class="row tight">
      {(["proved", "violated", "unknown"] as const).map((verdict) => {
        const number = verdicts.filter((other) => other === verdict).length;
        return number > 0 && <Badge verdict={verdict} text={`${number} ${verdict}`} />;
      })}
    </span>
  );
}
