/** A classroom demonstration with token rings and philosophers. Each screen gets an accessibility audit. */
import assert from "node:assert/strict";
import {
  audit,
  button,
  count,
  editor,
  open,
  press,
  property,
  saved,
  see,
  settled,
  shoot,
  show,
  slider,
  upload,
  until,
} from "./support/actions.ts";
import { read, run } from "./support/program.ts";
import { scenario, server, visit } from "./support/session.ts";

scenario("the gallery fills the visible cards and links to a model", async (page) => {
  await page.goto(server.address);
  await see(page, ".card:has(img):has(.proved, .violated, .unknown)");
  assert.equal(await count(page, ".card"), 12);
  await shoot(page, "first-dozen");
  await page.getByRole("button", { name: /^All \d+/ }).click();
  await until(async () => (await count(page, ".card")) > 100);
  assert.equal(await page.locator(".card").last().locator("img").count(), 0);
  await shoot(page, "gallery");
  await page.getByRole("searchbox").fill("alt-philo");
  await see(page, ".card:has(img):has(.proved, .violated, .unknown)", "alt-philo-sym.rws");
  assert.ok((await count(page, ".card")) < 10);
  await audit(page, "gallery");
  await page.getByRole("link", { name: "Dining philosophers, all left-handed" }).click();
  await property(page, "deadlock", "violated").waitFor();
  await page.goBack();
  await button(page, "New model").click();
  await page.getByRole("button", { name: /^ring\.rws/ }).click();
  await property(page, "deadlock", "proved").waitFor();
});

scenario("a proof can be shown with 12 components and certified", async (page) => {
  await visit(page, "ring.rs");
  await open(page, "two_tokens", "proved");
  while ((await slider(page, "Size").getAttribute("aria-valuetext")) !== "size 12")
    await button(page, "Larger").click();
  await settled(page);
  assert.equal(await page.locator(".set").first().locator(".component").count(), 12);
  assert.equal(await page.locator(".set").first().locator(".places li").count(), 12);
  await audit(page, "proof");
  await press(page, "Certify");
  await see(page, ".success", "The certificate is accepted.");
  assert.match(run("certify", "examples/ring.rs", await saved(page, "Download certificate")), /two_tokens/);
});

scenario(
  "the edits of the lesson in docs/guides/web.md break the ring and fix the philosophers",
  async (page) => {
    async function edit(path: string, from: string, to: string) {
      await editor(page).press("Control+a");
      await page.keyboard.insertText(read(`examples/${path}`).replace(from, to));
    }
    await visit(page, "ring.rs");
    await see(page, "[data-verdict=proved] .claim", "#busy >= 2");
    await edit("ring.rs", "(Node(x),", "(Node[busy](x),");
    await property(page, "two_tokens", "violated").waitFor();

    const table = "philosophers/alt-philo-sym.rws";
    await visit(page, table);
    await property(page, "forbidden", "proved").waitFor();
    await open(page, "deadlock", "violated");
    await slider(page, "Step").press("End");
    await see(page, ".violation", "deadlock");
    await page.setViewportSize({ width: 1680, height: 940 });
    await page.evaluate("document.activeElement.blur(); document.querySelector('.results').scrollTo(0, 0)");
    // This is docs/pictures/page.png.
    await shoot(page, "page");
    await edit(table, "seat(r, z, l)", "seat(l, z, r)");
    await property(page, "deadlock", "proved").waitFor();
  },
);

scenario("a lasso names and highlights the starving component", async (page) => {
  const text = read("examples/philosophers/everybody-eats.rws").replaceAll("fair strong", "fair weak");
  await page.goto(server.address);
  await upload(page, "Open a file", "weak.rws", text);
  await page.locator("[data-verdict=violated] h2 button").first().click();
  await see(page, ".looping", /Phil#\d starves/);
  await slider(page, "Step").press("End");
  await press(page, "Previous step");
  assert.equal(await count(page, ".of-architecture .is-witness"), 1);
});

scenario("a lasso repeats its cycle and can be printed", async (page) => {
  await visit(page, "philosophers/polite.rws");
  await open(page, "meal", "violated");
  const first = /Steps (\d+) to \d+ repeat/.exec(await page.locator(".looping").innerText())?.[1];
  await slider(page, "Step").press("End");
  await press(page, "Next step");
  assert.equal(await slider(page, "Step").inputValue(), first);
  await see(page, ".last-step", "→");
  assert.ok(await count(page, ".interaction.is-lit"));
  await press(page, "Hide editor");
  await audit(page, "lasso");
  await page.emulateMedia({ media: "print", colorScheme: "dark" });
  assert.equal(await count(page, ".controls:visible"), 0);
  assert.equal(await page.evaluate("getComputedStyle(document.body).backgroundColor"), "rgb(255, 255, 255)");
  await shoot(page, "lasso-print");
});

scenario("an unknown result shows its potential counterexample", async (page) => {
  await visit(page, "tricky/crew.rws");
  await open(page, "late", "unknown");
  assert.equal(await count(page, ".evidence .stack .paper svg"), 1);
  await see(page, ".advice li");
  await audit(page, "unknown");
});

scenario("the token of a ring can be moved in the picture", async (page) => {
  await visit(page, "ring.rs");
  await show(page, "Simulate");
  await see(page, ".of-architecture .component");
  await settled(page);
  const size = await count(page, ".of-architecture .component");
  const holder = () =>
    page.locator('.of-architecture .component:has(text.state:text-is("busy"))').getAttribute("data-key");
  const first = await holder();
  await page.locator(".of-architecture .is-enabled").click();
  await see(page, ".player", "step 1 of 1");
  assert.notEqual(await holder(), first);
  await press(page, "Random walk");
  await audit(page, "simulator");
  const trace = read(await saved(page, "Download trace"));

  // After jumping back, a new step replaces the rest of the run.
  await page.locator(".steps button").nth(size).click();
  assert.equal(await holder(), first);
  await press(page, "Random step");
  await see(page, ".player", `step ${size + 1} of ${size + 1}`);
  await upload(page, "Open a trace", "walk.json", trace);
  await see(page, ".player", "step 11 of 11");
});

scenario("the cross-check is accessible", async (page) => {
  await visit(page, "ring.rs");
  await show(page, "Cross-check");
  await audit(page, "crosscheck");
});

scenario("the keyboard leads past the editor and through the simulator", async (page) => {
  async function tabTo(selector: string) {
    for (let presses = 0; (await count(page, `${selector}:focus`)) === 0; presses++) {
      assert.ok(presses < 40, `Tab does not reach ${selector}`);
      await page.keyboard.press("Tab");
    }
  }
  await visit(page, "ring.rs");
  await settled(page);
  await tabTo("[role=tab]");
  await page.keyboard.press("ArrowRight");
  await page.keyboard.press("ArrowRight");
  await settled(page);
  await tabTo(".choices button");
  for (const step of [1, 2]) {
    await page.keyboard.press("Enter");
    await see(page, ".player", `step ${step} of ${step}`);
  }
  await tabTo(".steps button");
  await page.keyboard.press("ArrowUp");
  await see(page, ".player", "step 1 of 2");
});
