/** Turns paramcheck's SVG into DOM elements. This is the only markup that the page accepts. */
import DOMPurify from "dompurify";

/** The number of characters for which a picture has room in the value of a set. */
const MAX_VALUE = 72;

/** The distance between the top of a frame and the heads that are pinned to it. */
const PIN_MARGIN_PX = 2;

/** The picture keys to highlight, by CSS class. */
export type Marks = Partial<Record<(typeof MARKS)[number], string[]>>;
const MARKS = ["lit", "here", "changed", "witness", "enabled", "pointed"] as const;

/** The content of the box or the row with this key. */
export interface Paint {
  key: string;
  owner: string;
  text: string;
  fill: string | null;
}

/** Keeps shapes and text, and drops anything that could run code, load a resource, link or change styles. */
export function parse(svg: string): SVGSVGElement | null {
  const fragment = DOMPurify.sanitize(svg, {
    ALLOWED_TAGS: "svg g title rect circle ellipse line path polygon polyline text tspan".split(" "),
    FORBID_ATTR: ["style", "id", "href", "xlink:href"],
    RETURN_DOM_FRAGMENT: true,
  });
  return fragment?.querySelector("svg") ?? null;
}

/** Returns the size of the smallest text, in the picture's own pixels. */
export function smallestText(svg: Element): number {
  const size = (text: Element) => Number(text.closest("[font-size]")?.getAttribute("font-size") ?? Infinity);
  return [...svg.querySelectorAll("text")].reduce((least, text) => Math.min(least, size(text)), Infinity);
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

/** Adds a wide, clickable line beneath each thin one. */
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
      state.textContent = text.length > MAX_VALUE ? `${text.slice(0, MAX_VALUE - 1)}…` : text;
      if (fill) group.querySelector("rect")?.setAttribute("fill", fill);
      group.querySelector("title")?.replaceChildren(`${owner}: ${text}`);
    }
  }
}

/** Keeps the heads of a chart's lifelines at the visible top of `frame`, as copies that are drawn above the rest. */
export function pinHeads(svg: SVGSVGElement, frame: Element): void {
  svg.querySelector(".pinned")?.remove();
  const heads = [...svg.querySelectorAll(".life > .head")];
  const scale = svg.getScreenCTM()?.d;
  if (!heads[0] || !scale) return;
  const head = heads[0].getBoundingClientRect();
  const { top, bottom } = frame.getBoundingClientRect();
  // The controls of a run stick to the top of the window, where they may cover the frame.
  const covers = [...document.querySelectorAll(".player")].map(
    (player) => player.getBoundingClientRect().bottom,
  );
  const visibleTop = Math.max(top, ...covers.filter((edge) => edge + 2 * head.height < bottom));
  const hidden = visibleTop + PIN_MARGIN_PX - head.top;
  if (hidden <= 0) return;

  const pinned = document.createElementNS(svg.namespaceURI, "g");
  pinned.setAttribute("class", "pinned");
  pinned.setAttribute("transform", `translate(0 ${hidden / scale})`);
  pinned.append(...heads.map((head) => head.cloneNode(true)));
  heads[0].parentElement?.parentElement?.append(pinned);
}

/** Serializes the picture as it currently looks, with the styles of its highlights inlined. */
export function serialize(svg: SVGSVGElement): string {
  const copy = svg.cloneNode(true) as SVGSVGElement;
  copy.style.fontSizeAdjust = getComputedStyle(svg).fontSizeAdjust;
  const marked = '[class*="is-"], [class*="is-"] > *';
  const copies = copy.querySelectorAll(marked);
  svg.querySelectorAll(marked).forEach((element, index) => {
    const style = getComputedStyle(element);
    for (const name of ["fill", "stroke", "stroke-width", "opacity"]) {
      copies[index]?.setAttribute(name, style.getPropertyValue(name));
    }
  });
  copy
    .querySelectorAll(".halo, .pinned, :is(.reference, .waits)[data-key]:not(.is-here)")
    .forEach((hidden) => hidden.remove());
  return new XMLSerializer().serializeToString(copy);
}
