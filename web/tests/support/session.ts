/** A server and a browser for the tests of one file. */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import type { BrowserContextOptions, Page } from "playwright-core";
import { TIMEOUT_MS, shoot } from "./actions.ts";
import { launch } from "./chromium.ts";
import { serve } from "./program.ts";

const browser = await launch();
export const server = await serve();
after(() => Promise.all([browser.close(), server.stop()]));

export const visit = (page: Page, path: string) => page.goto(`${server.address}#model=${path}`);

/** Defines a test in a fresh tab. It also fails on an exception, a dialog or a cross-origin request. */
export function scenario(
  name: string,
  body: (page: Page) => Promise<void>,
  options: BrowserContextOptions = {},
): void {
  test(name, async () => {
    const context = await browser.newContext({
      viewport: { width: 1440, height: 900 },
      reducedMotion: "reduce",
      ...options,
    });
    context.setDefaultTimeout(TIMEOUT_MS);
    const faults: string[] = [];
    context.on("weberror", (error) => faults.push(String(error.error().stack)));
    context.on(
      "console",
      (message) => /Content Security Policy/.test(message.text()) && faults.push(message.text()),
    );
    context.on("dialog", (dialog) => {
      faults.push(`a dialog: ${dialog.message()}`);
      void dialog.dismiss();
    });
    context.on("request", (request) => {
      const url = request.url();
      if (request.isNavigationRequest() || /^(data|blob):/.test(url)) return;
      if (!url.startsWith(`${new URL(request.frame().url()).origin}/`)) faults.push(`a request for ${url}`);
    });
    const page = await context.newPage();
    try {
      await body(page);
    } catch (error) {
      if (!page.isClosed()) await shoot(page, `failed-${name.replace(/\W+/g, "-")}`);
      throw error;
    } finally {
      await context.close();
      assert.deepEqual(faults, []);
    }
  });
}
