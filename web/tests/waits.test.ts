/** A deadlock lists who waits for whom, and the picture of its last state has the arrows. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Page } from "playwright-core";
import {
  audit,
  button,
  count,
  open,
  press,
  property,
  see,
  settled,
  shoot,
  slider,
  until,
  upload,
} from "./support/actions.ts";
import { LONG_TIME_LIMIT, read, run, SCRATCH } from "./support/program.ts";
import { scenario, server } from "./support/session.ts";

const LOCKS = "examples/deadlocks/ordered-locks.rws";
const READERS = "tests/cases/rewriting/local/readers.rws";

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

/** Checks that the last state shows two movers that wait for each other's rows. */
async function checkMovers(page: Page) {
  await see(page, ".stuck", "Stuck forever: Row#1, Row#2, Mover#1 and Mover#2");
  await see(page, ".stuck li", /Mover#1 waits for Row#\d/);
  const last = button(page, "Show the last state");
  if (await last.isEnabled()) await last.click();
  await until(async () => (await arrows(page)) === 4);
}

scenario("a warning leads to a local deadlock, which stays after a further step", async (page) => {
  await page.goto(server.address);
  await upload(page, "Open a file", "readers.rws", read(READERS).replace("BUG = 0", "BUG = 1"));
  await see(page, ".warnings", "Mover#1 can be stuck forever");
  await settled(page);
  await audit(page, "warning");

  await press(page, "Show local_deadlock");
  await checkMovers(page);
  await see(page, ".status", "1 violated");
  await shoot(page, "local-deadlock");

  await press(page, "Open in simulator");
  await press(page, "Random step");
  await see(page, ".player", "step 3 of 3");
  await checkMovers(page);
});

scenario("one click checks a property that is checked only on request", async (page) => {
  await page.goto(server.address);
  await upload(page, "Open a file", "gate.rws", read("tests/cases/rewriting/local/gate.rws"));
  await press(page, "Check local_deadlock");
  await property(page, "local_deadlock", "proved").waitFor();
  assert.equal(await button(page, "Check local_deadlock").count(), 0);
});

scenario("a report with the warning has the local deadlock", async (page) => {
  const report = join(SCRATCH, "readers.html");
  run("report", ...LONG_TIME_LIMIT, READERS, "BUG=1", "--output", report);
  await page.goto(pathToFileURL(report).href);
  await see(page, ".warnings", "Mover#1 can be stuck forever");
  await checkMovers(page);
  await shoot(page, "local-deadlock-report");
});
