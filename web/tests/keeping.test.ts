/** No action of the page loses a text or a run. */
import assert from "node:assert/strict";
import { appendFileSync, mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Page } from "playwright-core";
import {
  append,
  audit,
  button,
  count,
  editor,
  press,
  property,
  saved,
  see,
  settled,
  show,
  slider,
  until,
  upload,
} from "./support/actions.ts";
import { SCRATCH, read, serve } from "./support/program.ts";
import { scenario, server, visit } from "./support/session.ts";

const RING = read("examples/ring.rs");
const MINE = "error mine = #busy >= 3;\n";
const THEIRS = "error theirs = #busy >= 1;\n";

/** Defines a test on a served folder, whose only model is open. */
function withFile(name: string, text: string, body: (page: Page, path: string) => Promise<void>) {
  scenario(name, async (page) => {
    const folder = mkdtempSync(join(SCRATCH, "served-"));
    const path = join(folder, "m.rws");
    writeFileSync(path, text);
    const own = await serve([folder]);
    try {
      await page.goto(`${own.address}#model=m.rws`);
      await settled(page);
      await body(page, path);
    } finally {
      await own.stop();
    }
  });
}

async function save(page: Page) {
  await button(page, "Save").click();
  await see(page, "button[aria-disabled=true]", "Save");
}

const shownText = async (page: Page) => read(await saved(page, "Download model"));
const conflict = (page: Page) => see(page, "[role=alert]", "changed by another program");

withFile("Save, an outside edit, a reload and another Save lose nothing", RING, async (page, path) => {
  await append(page, MINE);
  await save(page);
  appendFileSync(path, THEIRS);

  await page.reload();
  await property(page, "theirs", "violated").waitFor();
  await settled(page);
  await append(page, "// last");
  await save(page);
  assert.equal(read(path), `${RING}${MINE}${THEIRS}// last`);

  await page.evaluate("location.hash = '#gallery'");
  await see(page, ".cards .badge");
  await until(async () => (await count(page, ".cards :text('checking')")) === 0);
  assert.equal(await count(page, ".cards :text('edited')"), 0);
});

withFile("the value of a constant does not hide a new text", `const N = 1;\n${RING}`, async (page, path) => {
  await page.getByLabel("Parameter N").fill("2");
  await settled(page);
  appendFileSync(path, THEIRS);

  await page.reload();
  await property(page, "theirs", "violated").waitFor();
  await settled(page);
  assert.equal(await page.getByLabel("Parameter N").inputValue(), "2");
});

for (const [when, discover] of Object.entries({
  "on a reload": (page: Page) => page.reload(),
  "on Save": (page: Page) => button(page, "Save").click(),
})) {
  withFile(`a conflict is shown ${when}, and Save waits for a choice`, RING, async (page, path) => {
    await append(page, MINE);
    appendFileSync(path, THEIRS);
    await discover(page);
    await conflict(page);
    assert.equal(await page.getByLabel("Text of the file").inputValue(), RING + THEIRS);
    await see(page, "button[aria-disabled=true]", "Save");

    // Neither typing nor a reload counts as a choice.
    await append(page, "// more");
    await page.reload();
    await conflict(page);
    await press(page, "Use the file's version");
    assert.equal(await shownText(page), RING + THEIRS);

    await button(page, "Restore them").click();
    await conflict(page);
    await press(page, "Keep my version");
    assert.equal(read(path), RING + THEIRS);

    // The choice covers only the text that the user has seen.
    appendFileSync(path, "// again");
    await button(page, "Save").click();
    await conflict(page);
    assert.equal(read(path), `${RING}${THEIRS}// again`);
    await press(page, "Keep my version");
    await save(page);
    assert.equal(read(path), `${RING}${MINE}// more`);
  });
}

withFile("the notices about edits are accessible", RING, async (page, path) => {
  await append(page, MINE);
  await press(page, "Revert");
  await append(page, "// other");
  appendFileSync(path, THEIRS);
  await page.reload();
  await conflict(page);
  await until(async () => (await count(page, "[aria-busy=true]")) === 0);
  await audit(page, "conflict");
});

scenario("Revert can be undone, even after a reload", async (page) => {
  await page.goto(server.address);
  await button(page, "New model").click();
  await page.locator(".templates button").first().click();
  await editor(page).fill(RING + MINE);
  await press(page, "Revert");
  const template = await shownText(page);
  assert.notEqual(template, RING + MINE);

  // Restoring swaps the two versions, so it loses no edits either.
  await page.reload();
  await append(page, "\n");
  await press(page, "Restore them");
  assert.equal(await shownText(page), RING + MINE);
  await press(page, "Restore them");
  assert.equal(await shownText(page), `${template}\n`);

  await press(page, "Delete them");
  await page.reload();
  await settled(page);
  assert.equal(await count(page, "button:text('Restore them')"), 0);
});

/** Takes two steps in a ring that is larger than the default, and returns the size. */
async function simulate(page: Page) {
  await visit(page, "ring.rs");
  await show(page, "Simulate");
  await press(page, "Larger");
  await press(page, "Random step");
  await press(page, "Random step");
  await see(page, ".player", "step 2 of 2");
  return slider(page, "Size").inputValue();
}

scenario("a rejected trace leaves the run in place", async (page) => {
  await simulate(page);
  const trace = JSON.parse(read(await saved(page, "Download trace")));
  trace.steps[0].label = "forged";

  for (const text of ["not JSON", "{}", "null", JSON.stringify(trace)]) {
    await upload(page, "Open a trace", "bad.json", text);
    await see(page, "[role=alert]");
    await see(page, ".player", "step 2 of 2");
    await press(page, "Undo");
    await press(page, "Random step");
  }
});

scenario("an edit keeps the size, and the run if it still fits", async (page) => {
  const size = await simulate(page);
  await append(page, "x");
  await see(page, ".notice", "The model has errors");
  await editor(page).fill(`${RING}// a remark`);
  await see(page, ".player", "step 2 of 2");
  await settled(page);
  assert.equal(await slider(page, "Size").inputValue(), size);

  await editor(page).fill(RING.replaceAll("busy", "active"));
  await see(page, ".notice", "does not fit the edited model");
  await settled(page);
  assert.equal(await count(page, ".player:has-text('step 2 of 2')"), 0);
  assert.equal(await slider(page, "Size").inputValue(), size);

  await editor(page).fill(RING);
  await see(page, ".player", "step 2 of 2");
  await settled(page);
  await press(page, "Random step");
  await see(page, ".player", "step 3 of 3");
});
