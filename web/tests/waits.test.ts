/** A deadlock lists who waits for whom, and the picture of its last state has the arrows. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Page } from "playwright-core";
import { audit, count, open, press, see, slider, upload } from "./support/actions";
import { LONG_TIME_LIMIT, read, run, SCRATCH } from "./support/program";
import { scenario, server } from "./support/session";

const LOCKS = "examples/deadlocks/ordered-locks.rws";

const arrows = (page: Page) => count(page, ".of-architecture .wait:visible");
const marked = (page: Page) => count(page, ".of-architecture .component.is-witness");

/** Checks that two threads and two locks wait in a cycle, but only in the last state. */
async function checkCycle(page: Page) {
  await see(page, ".stuck li", /Thread#1 waits for Lock#\d: .*wanted.owner == none/);
  await slider(page, "Step").press("Home");
  await see(page, ".player", "step 0 of 2");
  assert.deepEqual([await arrows(page), await marked(page)], [0, 0]);

  await press(page, "Show the last state");
  await see(page, ".player", "step 2 of 2");
  assert.deepEqual([await arrows(page), await marked(page)], [4, 4]);
}

scenario("the page and its simulator show the waits of a deadlock", async (page) => {
  await page.goto(server.address);
  await upload(page, "Open a file", "locks.rws", read(LOCKS).replace("BUG = 0", "BUG = 1"));
  await open(page, "deadlock", "violated");
  await checkCycle(page);
  await audit(page, "waits");

  await press(page, "Open in simulator");
  await see(page, ".stuck li");
  await press(page, "Undo");
  assert.deepEqual([await count(page, ".stuck:visible"), await arrows(page)], [0, 0]);
});

scenario("a report shows the waits of a deadlock", async (page) => {
  const report = join(SCRATCH, "locks.html");
  run("report", ...LONG_TIME_LIMIT, LOCKS, "BUG=1", "--output", report);
  await page.goto(pathToFileURL(report).href);
  await checkCycle(page);
});
