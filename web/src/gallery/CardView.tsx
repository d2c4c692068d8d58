import type { Ref } from "preact";
import { useMemo } from "preact/hooks";
import type { Example, Picture, Property, Verdict } from "../api";
import { Badge, Tally } from "../parts/Badge";
import { Prose } from "../parts/Prose";
import { fileName } from "../util/words";

/** The summary of a model in a gallery. */
export interface Card extends Omit<Example, "model"> {
  href: string;
  picture: Picture | null;
  verdicts: { property: string; kind: Property["kind"]; verdict: Verdict }[];
}

/** The maximum number of verdicts listed by name. Above it, only counts are shown. */
const MAX_NAMED = 5;

/** The verdicts for an error condition. "deadlock: proved" would suggest that there is a deadlock. */
const REACHABILITY = { proved: "unreachable", violated: "reachable", unknown: "unknown" };

/** A model in a gallery. The picture is an `<img>`, so no script in it can run. */
export function CardView({
  card,
  note,
  element,
}: {
  card: Card;
  note?: string;
  element?: Ref<HTMLLIElement>;
}) {
  const svg = card.picture?.svg;
  const image = useMemo(() => svg && `data:image/svg+xml,${encodeURIComponent(svg)}`, [svg]);
  return (
    <li class="card" ref={element}>
      <div class="thumbnail">{image && <img src={image} alt="" loading="lazy" />}</div>
      <h3>
        <a href={card.href}>{card.title ?? fileName(card.path)}</a>
      </h3>
      {card.title && <code class="faint">{fileName(card.path)}</code>}
      <p class="faint">
        <Prose text={card.description} />
      </p>
      <div class="row tight">
        {card.verdicts.length > MAX_NAMED ? (
          <Tally verdicts={card.verdicts.map((entry) => entry.verdict)} />
        ) : (
          card.verdicts.map(({ property, kind, verdict }) => (
            <Badge
              verdict={verdict}
              text={`${property}: ${kind === "error" ? REACHABILITY[verdict] : verdict}`}
            />
          ))
        )}
        {note && <span class="badge stale">{note}</span>}
      </div>
    </li>
  );
}
