/** Reports, opened as files and without a network. */
import assert from "node:assert/strict";
import { statSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Page } from "playwright-core";
import { audit, count, open, property, saved, see, settled, shoot, show, slider } from "./support/actions.ts";
import { MODELS } from "./support/models.ts";
import { read, run, SCRATCH, LONG_TIME_LIMIT } from "./support/program.ts";
import { scenario } from "./support/session.ts";

async function openReport(page: Page, paths: string[], output: string) {
  run(
    "report",
    ...LONG_TIME_LIMIT,
    ...paths.map((path) => `examples/${path}`),
    "--output",
    join(SCRATCH, output),
  );
  const file = join(SCRATCH, output);
  assert.ok(statSync(file).size < 1e6);
  await page.context().setOffline(true);
  await page.goto(pathToFileURL(file).href);
}

scenario("a report has all steps of a run in each language", async (page) => {
  await openReport(
    page,
    MODELS.map(({ path }) => path),
    "all.html",
  );
  for (const { violated } of MODELS) {
    // The first violation of each model is open from the start.
    const article = page.locator("article", { has: property(page, violated, "violated") }).first();
    assert.equal(await article.locator("h2 button[aria-expanded=true]").count(), 1);
  }
  while (await count(page, "h2 button[aria-expanded=true]"))
    await page.locator("h2 button[aria-expanded=true]").first().click();
  for (const { language, violated } of MODELS) {
    await open(page, violated, "violated");
    await slider(page, "Step").press("End");
    await see(page, ".player", /step ([1-9]\d*) of \1$/);
    assert.ok(await count(page, ".of-chart .is-lit"));
    await shoot(page, `report-${language}`);
    await property(page, violated, "violated").click();
  }
});

scenario("a report shows larger proofs and the source, and prints all evidence", async (page) => {
  await openReport(page, ["ring.rs"], "ring.html");
  await open(page, "two_tokens", "proved");
  await slider(page, "Size").press("End");
  await settled(page);
  assert.ok((await page.locator(".set").first().locator(".component").count()) >= 12);
  await audit(page, "report");
  await show(page, "Cross-check");
  await see(page, "tr:has(.proved)", "two_tokens");
  await show(page, "Source");
  await see(page, ".listing .tok-keyword", "component");
  assert.equal(read(await saved(page, "Download model")), read("examples/ring.rs"));
  await page.evaluate("dispatchEvent(new Event('beforeprint'))");
  assert.equal(await count(page, ".evidence:has(svg)"), 2);
});
