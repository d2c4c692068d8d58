/** Rearranges a picture that consists of independent parts, such as automata, for the width of its frame. */

/** The distance between two parts, and the blank space around all of them, in the picture's own pixels. */
const GAP = 36;
const MARGIN = 12;

/** Places the parts in rows of at most `maxWidth`. A wider part gets a row of its own. Other pictures stay as they are. */
export function reflow(svg: SVGSVGElement, maxWidth: number): void {
  const parts = [...svg.querySelectorAll<SVGGElement>(":scope > g[transform]")];
  if (parts.length < 2 || svg.querySelector(":scope > :not(title, rect, g[transform])")) return;

  const boxes = parts.map((part) => part.getBBox());
  const limit = Math.max(maxWidth, ...boxes.map((box) => box.width));
  const corner = { x: 0, y: 0 };
  const size = { width: 0, height: 0 };
  for (const [index, box] of boxes.entries()) {
    if (corner.x + box.width > limit) Object.assign(corner, { x: 0, y: size.height + GAP });
    parts[index]!.setAttribute("transform", `translate(${corner.x - box.x} ${corner.y - box.y})`);
    size.width = Math.max(size.width, corner.x + box.width);
    size.height = Math.max(size.height, corner.y + box.height);
    corner.x += box.width + GAP;
  }

  const frame = { x: -MARGIN, y: -MARGIN, width: size.width + 2 * MARGIN, height: size.height + 2 * MARGIN };
  const background = svg.querySelector(":scope > rect");
  for (const [name, value] of Object.entries(frame)) background?.setAttribute(name, String(value));
  svg.setAttribute("viewBox", Object.values(frame).join(" "));
  svg.setAttribute("width", String(frame.width));
  svg.setAttribute("height", String(frame.height));
  svg.style.setProperty("--width", `${frame.width}px`);
  svg.style.setProperty("--height", `${frame.height}px`);
}
