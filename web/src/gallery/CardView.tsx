import type { Ref } from "preact";
import { useMemo } from "preact/hooks";
import type { Card } from "../api";
import { Badge, Tally } from "../parts/Badge";
import { Prose } from "../parts/Prose";
import { fileName } from "../util/words";

/** More verdicts than this are counted, not named. */
const NAMED = 5;

/** A model in a gallery. Its picture is an image, in which nothing can run. */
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
        <a href={card.href}>{fileName(card.path)}</a>
      </h3>
      <p class="faint">
        <Prose text={card.description} />
      </p>
      <div class="row tight">
        {card.verdicts.length > NAMED ? (
          <Tally verdicts={card.verdicts.map((one) => one.verdict)} />
        ) : (
          card.verdicts.map(({ property, verdict }) => (
            <Badge verdict={verdict} text={`${property}: ${verdict}`} />
          ))
        )}
        {note && <span class="badge stale">{note}</span>}
      </div>
    </li>
  );
}
