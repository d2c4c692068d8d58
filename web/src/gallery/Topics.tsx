import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import type { Example } from "../api";
import { capitalized, count } from "../util/words";

type Entry = Pick<Example, "path" | "topic" | "title" | "description">;

const topicsOf = (entries: Entry[]) => [...new Set(entries.map((entry) => entry.topic))];
/** A larger gallery opens with its first topic, not counting the models of this tab. */
const MAX_AT_FIRST = 40;
const isServed = (entry: Entry) => !entry.path.startsWith("/");
const heading = (topic: string) => capitalized(topic) || "Models";

interface Filter {
  query: string;
  /** The topic, or null for all. */
  only: string | null;
}

/** The user's last choice. It outlives the gallery's view, so that Back from a model restores it. */
let lastFilter: Filter | undefined;

/** Models grouped by topic, with a search box. `children` renders the card of a model. */
export function Topics<T extends Entry>({
  entries,
  children,
}: {
  entries: T[];
  children: (entry: T) => ComponentChildren;
}) {
  const firstTopic = entries.length > MAX_AT_FIRST ? (entries.find(isServed)?.topic ?? null) : null;
  const [{ query, only }, setFilter] = useState(lastFilter ?? { query: "", only: firstTopic });
  function choose(filter: Filter) {
    lastFilter = filter;
    setFilter(filter);
  }
  const setOnly = (only: string | null) => choose({ query, only });
  const search = (query: string) => choose({ query, only: null });
  const words = query.toLowerCase().split(/\s+/);
  const found = entries.filter(({ path, topic, title, description }) => {
    const text = `${path} ${topic} ${title ?? ""} ${description}`.toLowerCase();
    return ((only ?? topic) === topic || path.startsWith("/")) && words.every((word) => text.includes(word));
  });
  return (
    <>
      <div class="stack controls" role="search">
        <div class="row">
          <input
            type="search"
            aria-label="Search"
            placeholder="Search: ring, philosophers, election…"
            value={query}
            onInput={(event) => search(event.currentTarget.value)}
          />
          <span class="faint" role="status">
            {count(found.length, "model")}
          </span>
        </div>
        <div class="row tight chips" role="group" aria-label="Topics" hidden={topicsOf(entries).length < 2}>
          <button aria-pressed={only === null} onClick={() => setOnly(null)}>
            All {entries.length}
          </button>
          {topicsOf(entries.filter(isServed)).map((topic) => (
            <button aria-pressed={topic === only} onClick={() => setOnly(topic === only ? null : topic)}>
              {heading(topic)}
            </button>
          ))}
        </div>
      </div>
      {topicsOf(found).map((topic) => (
        <section key={topic} class="topic">
          <h2>{heading(topic)}</h2>
          <ul class="cards">{found.filter((entry) => entry.topic === topic).map(children)}</ul>
        </section>
      ))}
    </>
  );
}
