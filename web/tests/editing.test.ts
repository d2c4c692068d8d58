/** Editing, stopping, reloading, large models, and losing the server. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import {
  append,
  audit,
  button,
  count,
  press,
  property,
  saved,
  see,
  settled,
  shoot,
  until,
  upload,
} from "./support/actions.ts";
import { ENDLESS, WITH_PARAMETER } from "./support/models.ts";
import { SCRATCH, read, serve } from "./support/program.ts";
import { scenario, server, visit } from "./support/session.ts";

scenario("a diagnostic is fixed by typing", async (page) => {
  await visit(page, "ring.rs");
  await settled(page);
  // The letter in the comment is one character, but two UTF-16 code units.
  await append(page, "/* 𝜈 */ error one = #usy >= 1;");
  await see(page, ".diagnostics .error", "usy");
  assert.equal(await page.locator(".cm-lintRange-error").innerText(), "usy");
  assert.equal(await count(page, "[data-verdict]"), 0);
  await settled(page);
  const bottom = (selector: string) =>
    page
      .locator(selector)
      .boundingBox()
      .then((box) => box!.y + box!.height);
  await until(async () => (await bottom(".cm-lintRange-error")) <= (await bottom(".editor")));
  await audit(page, "diagnostic");
  await page.locator(".diagnostics button").click();
  await page.keyboard.type("b");
  await property(page, "one", "violated").waitFor();
  assert.equal(await count(page, ".diagnostics, .cm-lintRange-error"), 0);
});

scenario("a verdict becomes stale on the first keystroke, before any response", async (page) => {
  await visit(page, "ring.rs");
  await settled(page);
  await page.route("**/check", () => {});
  await append(page, " ");
  await see(page, ".badge.stale", "was proved");
  assert.equal(await count(page, ".proved"), 0);
  await press(page, "Stop");
  assert.equal(await count(page, ".proved"), 0);
  await page.unroute("**/check");
  await press(page, "Check again");
  await property(page, "two_tokens", "proved").waitFor();
});

scenario("stopping or closing the page ends the search", async (page) => {
  // Use a separate server, so that all its child processes belong to this page.
  const patient = await serve(["examples/ring.rs"]);
  try {
    await page.goto(`${patient.address}#gallery`);
    await upload(page, "Open a file", "endless.labs", ENDLESS);
    await see(page, ".property", "Meet");
    assert.ok(patient.children() > 0);
    await press(page, "Stop");
    await until(() => patient.children() === 0);
    await see(page, ".badge", "no result");
    await shoot(page, "stopped");
    await button(page, "Check again").click();
    await until(() => patient.children() > 0);
    await page.close();
    await until(() => patient.children() === 0);
  } finally {
    await patient.stop();
  }
});

scenario("two pages keep their own edits across a reload, until they revert", async (page) => {
  const tabs = Object.entries({ mine: page, yours: await page.context().newPage() });
  await Promise.all(
    tabs.map(async ([name, tab]) => {
      await visit(tab, "ring.rs");
      await append(tab, `error ${name} = #busy >= 3;`);
      await property(tab, name, "proved").waitFor();
    }),
  );
  for (const [name, tab] of tabs) {
    await tab.reload();
    await property(tab, name, "proved").waitFor();
    assert.equal(await count(tab, ".property"), 3);
  }
  await press(page, "Revert");
  assert.equal(await count(page, ".cm-line:has-text('mine')"), 0);
  await page.reload();
  assert.equal(read(await saved(page, "Download model")), read("examples/ring.rs"));
});

scenario("the chosen theme survives a reload", async (page) => {
  const ground = () => page.evaluate("getComputedStyle(document.body).backgroundColor");
  await visit(page, "ring.rs");
  const light = await ground();
  await press(page, "Switch theme");
  const dark = await ground();
  assert.notEqual(dark, light);
  await page.reload();
  assert.equal(await ground(), dark);
  await press(page, "Switch theme");
  assert.equal(await ground(), light);
});

scenario("parameters and the schedule change verdicts", async (page) => {
  await page.goto(server.address);
  await upload(page, "Open a file", "adders.labs", WITH_PARAMETER);
  await see(page, ".notice", "Enter a value for n");
  await see(page, "input[aria-invalid=true]");
  await shoot(page, "missing-parameter");
  await page.getByLabel("Parameter n").fill("1");
  await property(page, "Few", "proved").waitFor();
  await page.getByLabel("Parameter n").fill("2");
  await property(page, "Few", "violated").waitFor();
  await shoot(page, "parameters");
  await visit(page, "labs/peterson.labs");
  await property(page, "First", "violated").waitFor();
  await page.getByLabel("Schedule").selectOption("round-robin");
  await property(page, "First", "proved").waitFor();
});

scenario("a model of 1 MB can be checked, edited and reloaded", async (page) => {
  const text = "// One of very many lines before the model.\n".repeat(24_000) + read("examples/ring.rs");
  assert.ok(text.length > 2 ** 20);
  await page.goto(server.address);
  await upload(page, "Open a file", "large.rws", text);
  await property(page, "two_tokens", "proved").waitFor();
  await append(page, "error one = #busy >= 1;");
  await property(page, "one", "violated").waitFor();
  await page.reload();
  await property(page, "one", "violated").waitFor();
});

scenario("a served file opens at once; losing the server is reported", async (page) => {
  const single = await serve(["examples/ring.rs"]);
  try {
    await page.goto(single.address);
    await property(page, "two_tokens", "proved").waitFor();
  } finally {
    await single.stop();
  }
  await append(page, " ");
  await see(page, "[role=alert]", "The server is not responding");
  assert.equal(await count(page, ".proved"), 0);
});

scenario("a served file is saved, unless another program has changed it", async (page) => {
  const path = join(SCRATCH, "saved.rws");
  writeFileSync(path, read("examples/ring.rs"));
  const single = await serve([path]);
  try {
    await page.goto(single.address);
    for (const remark of ["// one", ", two"]) {
      await append(page, remark);
      await button(page, "Save").click();
      await see(page, "button[aria-disabled=true]", "Save");
      assert.ok(read(path).endsWith(remark));
    }
    writeFileSync(path, "// another program");
    await append(page, ", three");
    await button(page, "Save").click();
    await see(page, "[role=alert]", "changed by another program");
    assert.equal(read(path), "// another program");
  } finally {
    await single.stop();
  }
});

scenario("a comparison shows its formula, and no text of a zoomed picture is below 10 px", async (page) => {
  await visit(page, "ccs/coffee.ccs");
  await property(page, "alike", "violated").click();
  await see(page, ".evidence", "distinguishing formula");
  await shoot(page, "comparison");
  await visit(page, "variables/ticket-race.rws");
  await property(page, "critical", "violated").click();
  await see(page, ".evidence figure");
  assert.match((await page.locator(".evidence figure").first().getAttribute("class")) ?? "", /of-chart/);
  await page.setViewportSize({ width: 360, height: 800 });
  for (const zoom of await page.getByRole("button", { name: "Zoom" }).all()) await zoom.click();
  const sizes = await page
    .locator(".paper text:visible")
    .evaluateAll((texts: SVGTextElement[]) =>
      texts.map((text) => Number(text.getAttribute("font-size")) * text.getScreenCTM()!.a),
    );
  assert.ok(sizes.length > 0 && Math.min(...sizes) > 9.9, `${Math.min(...sizes)} px`);
});
