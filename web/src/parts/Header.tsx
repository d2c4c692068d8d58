/** The bar at the top of every page, with the theme switch. */
import type { ComponentChildren } from "preact";
import { switchTheme } from "../util/theme";
import { Button } from "./controls";

export function Header({
  title,
  home,
  children,
}: {
  title: string;
  home?: string;
  children?: ComponentChildren;
}) {
  return (
    <header class="bar">
      <span class="brand">
        <svg viewBox="0 0 24 24" aria-hidden="true">
          <circle cx="12" cy="13" r="8" fill="none" stroke="currentColor" stroke-width="1.6" />
          <circle cx="12" cy="5" r="4" fill="#e9a93a" />
          <circle cx="5" cy="17" r="3" />
          <circle cx="19" cy="17" r="3" />
        </svg>
        paramcheck
      </span>
      {home && (
        <a class="controls" href={home}>
          All models
        </a>
      )}
      <h1>{title}</h1>
      <div class="row controls">
        {children}
        <Button label="Switch theme" onClick={switchTheme}>
          ◐
        </Button>
      </div>
    </header>
  );
}
