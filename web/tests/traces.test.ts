/** Runs with messages are readable, and the page opens the traces that the command line writes. */
import assert from "node:assert/strict";
import type { Page } from "playwright-core";
import { editor, press, see, settled, shoot, show, until, upload } from "./support/actions.ts";
import { read, run } from "./support/program.ts";
import { scenario, server, visit } from "./support/session.ts";

const NETWORK = "examples/variables/network.rws";

async function openModel(page: Page, text: string) {
  await page.goto(server.address);
  await upload(page, "Open a file", "model.rws", text);
  await settled(page);
}

scenario("the output of --json opens as a trace, and shows what a set gains", async (page) => {
  const output = run(NETWORK, "BUG=1", "-p", "once", "--size", "1", "--json");
  await openModel(page, read(NETWORK));
  await show(page, "Simulate");
  await upload(page, "Open a trace", "output.json", output);
  await see(page, ".player", "step 4 of 4");
  await see(page, ".notice", "BUG=1");
  await see(page, ".steps", "net += ack {client: Client#1}");
  await see(page, ".choices", "net -= ack {client: Client#1}");
  await shoot(page, "traces-simulator");

  await page.getByLabel("Parameter BUG").fill("0");
  await settled(page);
  await upload(page, "Open a trace", "again.json", output);
  await see(page, "[role=alert]", "BUG=1, not BUG=0");
});

scenario("the names of the lifelines stay in view", async (page) => {
  await openModel(page, read(NETWORK));
  await show(page, "Simulate");
  await press(page, "Random walk");
  await press(page, "Random walk");
  await page.setViewportSize({ width: 1440, height: 400 });
  const paper = page.locator(".of-chart .paper");
  await paper.scrollIntoViewIfNeeded();
  await paper.evaluate((element) => element.scrollTo(0, element.scrollHeight));
  await see(page, ".of-chart .pinned", "Client#1");

  await until(async () => {
    const [frame, player, heads] = await Promise.all(
      [paper, page.locator(".player"), page.locator(".pinned")].map((part) => part.boundingBox()),
    );
    if (!frame || !player || !heads) return false;
    return Math.abs(heads.y - Math.max(frame.y, player.y + player.height)) < 10;
  });
  await shoot(page, "traces-pinned");
});

scenario("the field of a constant keeps a fraction, and outlives the constant", async (page) => {
  await openModel(page, read(NETWORK));
  const field = page.getByLabel("Parameter BUG");
  await field.pressSequentially("1.5");
  assert.equal(await field.inputValue(), "1.5");
  await see(page, ".settings", "not an integer");

  await field.fill("1");
  await editor(page).fill(read(NETWORK).replaceAll("BUG", "MISTAKE"));
  await see(page, ".diagnostics", "clear the value of BUG");
});

scenario("Back from a model keeps the search of the gallery", async (page) => {
  await page.goto(server.address);
  await page.getByLabel("Search").fill("ring");
  await visit(page, "ring.rs");
  await show(page, "Simulate");
  await press(page, "Random step");
  await page.goBack();
  assert.equal(await page.getByLabel("Search").inputValue(), "ring");
});
