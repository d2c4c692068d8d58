import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import type { Picture } from "../api";
import { Prose } from "../parts/Prose";
import { download } from "../util/download";
import { reveal } from "../util/scroll";
import { capitalized } from "../util/words";
import { reflow } from "./reflow";
import { keysOf, mark, paint, parse, pinHeads, serialize, smallestText, type Marks, type Paint } from "./svg";

/** A picture asks for enough room for text of this size. It shrinks further only to fit the width of its frame. */
const MIN_TEXT_PX = 10;

interface Props {
  picture: Picture;
  marks?: Marks;
  paints?: Paint[];
  /** Receives the keys of the clicked element. The caller must also provide a keyboard alternative. */
  onPick?: (keys: string[]) => void;
}

/** A picture that can be highlighted, clicked, zoomed and downloaded. */
export function Figure({ picture, marks = {}, paints = [], onPick }: Props) {
  const box = useRef<HTMLDivElement>(null);
  const [isZoomed, setZoomed] = useState(false);
  const svg = useMemo(() => (picture.svg ? parse(picture.svg) : null), [picture.svg]);
  // The layout of the page uses the original size, which `reflow` changes.
  const size = useMemo(
    () => svg && { width: svg.viewBox.baseVal.width, height: svg.viewBox.baseVal.height },
    [svg],
  );
  const minScale = useMemo(() => (svg ? MIN_TEXT_PX / smallestText(svg) : 0), [svg]);
  useLayoutEffect(() => {
    const paper = box.current;
    if (!svg || !paper) return;
    paper.replaceChildren(svg);
    const fit = () => paper.offsetWidth > 0 && reflow(svg, paper.offsetWidth);
    fit();
    // An observer must not resize its own target before the next frame.
    const observer = new ResizeObserver(() => requestAnimationFrame(fit));
    observer.observe(paper);
    return () => observer.disconnect();
  }, [svg]);
  useLayoutEffect(() => {
    if (!svg) return;
    paint(svg, paints);
    mark(svg, marks);
  });
  useLayoutEffect(() => reveal(box.current, ".is-lit"), [svg, marks.lit?.join()]);
  useLayoutEffect(() => {
    const paper = box.current;
    if (!svg || !paper || picture.kind !== "chart") return;
    const pin = () => pinHeads(svg, paper);
    pin();
    // Scroll events do not bubble, and those of every ancestor matter.
    addEventListener("scroll", pin, { capture: true });
    return () => removeEventListener("scroll", pin, { capture: true });
  }, [svg, isZoomed]);

  const title = capitalized(picture.title);
  if (!svg || !size)
    return (
      <p class="notice">
        <Prose text={`${title}: ${picture.missing ?? "no picture"}`} />
      </p>
    );
  return (
    <figure
      class={`figure of-${picture.kind}`}
      style={{
        "--width": `${size.width}px`,
        "--height": `${size.height}px`,
        "--min-scale": minScale,
      }}
    >
      <div
        ref={box}
        class={isZoomed ? "paper zoomed" : "paper"}
        role="img"
        aria-label={title}
        tabIndex={0}
        onClick={(event) => onPick?.(keysOf((event.target as Element).closest("[data-key]")))}
      />
      <figcaption>
        <span>
          <Prose text={title} />
        </span>
        <button class="link controls" aria-pressed={isZoomed} onClick={() => setZoomed(!isZoomed)}>
          Zoom
        </button>
        <button
          class="link controls"
          onClick={() => download(`${picture.title.slice(0, 80)}.svg`, serialize(svg))}
        >
          Download picture
        </button>
      </figcaption>
    </figure>
  );
}

export function Figures({ pictures, ...rest }: Omit<Props, "picture"> & { pictures: Picture[] }) {
  return (
    <>
      {pictures.map((picture) => (
        <Figure picture={picture} {...rest} />
      ))}
    </>
  );
}
