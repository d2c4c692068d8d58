/** User actions and locators for the tests. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import axe from "axe-core";
import type { Page } from "playwright-core";
import type { Verdict } from "../../src/api.ts";
import { ROOT, SCRATCH } from "./program.ts";

/** A timeout that only serves to end a hanging test. */
export const TIMEOUT_MS = 120_000;

export const button = (page: Page, name: string) => page.getByRole("button", { name, exact: true }).first();
export const slider = (page: Page, name: string) => page.getByRole("slider", { name });
export const editor = (page: Page) => page.getByRole("textbox", { name: "Model", exact: true });
export const see = (page: Page, selector: string, hasText?: string | RegExp) =>
  page.locator(selector, { hasText }).first().waitFor();
export const count = (page: Page, selector: string) => page.locator(selector).count();
export const shoot = (page: Page, name: string) =>
  page.screenshot({ path: join(ROOT, "target/screenshots", `${name}.png`) });

/** Locates the button of a property with this verdict. */
export const property = (page: Page, name: string, verdict: Verdict) =>
  page.locator(`[data-verdict=${verdict}] h2 button:has(b:text-is("${name}"))`);

/** Waits until nothing is loading, and asserts that nothing has failed. */
export async function settled(page: Page) {
  await see(page, "h1");
  await until(async () => (await count(page, "[aria-busy=true]")) === 0);
  assert.deepEqual(await page.locator(".failure").allTextContents(), []);
}

export async function until(holds: () => boolean | Promise<boolean>) {
  const end = Date.now() + TIMEOUT_MS;
  while (!(await holds())) {
    assert.ok(Date.now() < end, `timed out waiting for: ${holds}`);
    await sleep(25);
  }
}

export async function press(page: Page, name: string) {
  await button(page, name).click();
  await settled(page);
}

export async function show(page: Page, name: string) {
  await page.getByRole("tab", { name }).first().click();
  await settled(page);
}

export async function open(page: Page, name: string, verdict: Verdict) {
  await property(page, name, verdict).click();
  await settled(page);
}

export async function append(page: Page, text: string) {
  await editor(page).press("Control+End");
  await page.keyboard.insertText(text);
}

export const upload = (page: Page, label: string, name: string, text: string) =>
  page.getByLabel(label).setInputFiles({ name, mimeType: "text/plain", buffer: Buffer.from(text) });

/** Presses a download button and returns the path of the saved file. */
export async function saved(page: Page, name: string): Promise<string> {
  const [download] = await Promise.all([page.waitForEvent("download"), button(page, name).click()]);
  const path = join(SCRATCH, download.suggestedFilename());
  await download.saveAs(path);
  return path;
}

/** Checks WCAG 2 AA in both themes, and that the page fits in 320 px. Takes a screenshot of each. */
export async function audit(page: Page, name: string) {
  if (!(await page.evaluate("'axe' in window"))) await page.evaluate(axe.source);
  const rules = { dark: ["color-contrast"], light: ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa"] };
  for (const colorScheme of ["dark", "light"] as const) {
    await page.emulateMedia({ colorScheme });
    await shoot(page, `${name}-${colorScheme}`);
    const options: axe.RunOptions = {
      runOnly: rules[colorScheme],
      resultTypes: ["violations"],
      preload: false,
    };
    const violations = await page.evaluate<axe.Result[]>(
      `axe.run(${JSON.stringify(options)}).then((all) => all.violations)`,
    );
    assert.deepEqual(
      violations.map(
        ({ id, nodes: [first] }) => `${name}, ${colorScheme}: ${id}: ${first?.html} ${first?.failureSummary}`,
      ),
      [],
    );
  }
  const wide = page.viewportSize()!;
  await page.setViewportSize({ width: 320, height: 1600 });
  for (const colorScheme of ["dark", "light"] as const) {
    await page.emulateMedia({ colorScheme });
    await shoot(page, `${name}-narrow-${colorScheme}`);
  }
  assert.equal(await page.evaluate("document.documentElement.scrollWidth"), 320, `${name} is too wide`);
  await page.setViewportSize(wide);
}
