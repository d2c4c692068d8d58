/** The SVG of the program as elements of the page. No markup comes into the page by any other way. */
import DOMPurify from "dompurify";

/** The keys that get each class. */
export type Marks = Partial<Record<(typeof MARKS)[number], string[]>>;
const MARKS = ["lit", "here", "culprit", "pending", "enabled", "pointed"] as const;

/** What the box with this key shows. */
export interface Paint {
  key: string;
  owner: string;
  text: string;
  fill: string | null;
}

/** Keeps shapes and texts; drops whatever could run, load, link or restyle. */
export function parse(svg: string): SVGSVGElement | null {
  const fragment = DOMPurify.sanitize(svg, {
    ALLOWED_TAGS: "svg g title rect circle ellipse line path polygon polyline text tspan".split(" "),
    FORBID_ATTR: ["style", "id", "href", "xlink:href"],
    RETURN_DOM_FRAGMENT: true,
  });
  return fragment?.querySelector("svg") ?? null;
}

export const keysOf = (group: Element | null) => group?.getAttribute("data-key")?.split(" ") ?? [];

export function mark(svg: Element, marks: Marks): void {
  const sets = MARKS.map((name) => [name, new Set(marks[name])] as const);
  for (const group of svg.querySelectorAll("[data-key]")) {
    const keys = keysOf(group);
    for (const [name, set] of sets)
      group.classList.toggle(
        `is-${name}`,
        keys.some((key) => set.has(key)),
      );
    if (group.classList.contains("is-enabled")) widen(group);
  }
}

/** A thin line is hard to hit: it gets a broad one beneath it. */
function widen(group: Element): void {
  if (group.querySelector(".halo")) return;
  for (const path of group.querySelectorAll(":scope > path")) {
    const halo = path.cloneNode() as Element;
    halo.setAttribute("class", "halo");
    group.prepend(halo);
  }
}

export function paint(svg: Element, paints: Paint[]): void {
  for (const { key, owner, text, fill } of paints) {
    for (const group of svg.querySelectorAll(`[data-key~="${CSS.escape(key)}"]`)) {
      const state = group.querySelector("text.state");
      if (!state) continue;
      state.textContent = text;
      if (fill) group.querySelector("rect")?.setAttribute("fill", fill);
      group.querySelector("title")?.replaceChildren(`${owner}: ${text}`);
    }
  }
}

/** The picture as it looks now, as a file: what the style sheet adds is written into it. */
export function serialize(svg: SVGSVGElement): string {
  const copy = svg.cloneNode(true) as SVGSVGElement;
  const marked = '[class*="is-"], [class*="is-"] > *';
  const copies = copy.querySelectorAll(marked);
  svg.querySelectorAll(marked).forEach((element, index) => {
    const style = getComputedStyle(element);
    for (const name of ["fill", "stroke", "stroke-width", "opacity"]) {
      copies[index]?.setAttribute(name, style.getPropertyValue(name));
    }
  });
  copy.querySelectorAll(".halo").forEach((halo) => halo.remove());
  return new XMLSerializer().serializeToString(copy);
}
