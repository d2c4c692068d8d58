/** Tests every screen with a model in each language. */
import assert from "node:assert/strict";
import { count, open, press, saved, see, settled, shoot, show, slider, append } from "./support/actions.ts";
import { MODELS } from "./support/models.ts";
import { read, run } from "./support/program.ts";
import { scenario, visit } from "./support/session.ts";

for (const { language, path, proved, violated } of MODELS) {
  scenario(`every screen of ${language}`, async (page) => {
    const look = (screen: string) => shoot(page, `${language}-${screen}`);
    const state = () => page.getByRole("group", { name: "State" }).innerText();
    await visit(page, path);
    await settled(page);
    await see(page, ".editor .tok-keyword");
    await see(page, ".editor .tok-comment");
    await see(page, ".paper svg");
    await look("verdicts");

    await open(page, proved, "proved");
    assert.match((await page.locator(".evidence details pre").textContent()) ?? "", /proved/);
    await look("proved");

    await open(page, violated, "violated");
    const steps = Number(await slider(page, "Step").getAttribute("max"));
    const start = await state();
    await slider(page, "Step").press("End");
    await see(page, ".player", `step ${steps} of ${steps}`);
    const end = await state();
    if ((await count(page, ".looping")) === 0) assert.notEqual(end, start);
    assert.ok(await count(page, `.of-chart .is-lit[data-key~=step-${steps}]`), "the step in the chart");
    assert.ok(await count(page, ".of-automata .is-here"), "the current locations");
    await look("violated");
    assert.match(read(await saved(page, "Download picture")), /^<svg[^>]* xmlns=/);
    const trace = await saved(page, "Download trace");
    assert.match(run("draw", `examples/${path}`, "--trace", trace), /<svg/);
    assert.match(run("replay", `examples/${path}`, trace), /accepted/);

    await press(page, "Open in simulator");
    assert.equal(await state(), end);
    await press(page, "Undo");
    await see(page, ".player", `step ${steps - 1} of ${steps - 1}`);
    await press(page, "Restart");
    while ((await count(page, ".player")) === 0) {
      await page.locator(".choices li button").first().click();
      await settled(page);
    }
    if (!(await page.getByText(/^initially/).count())) assert.equal(await state(), start);
    await page.locator(".choices li button").first().click();
    await see(page, ".player", "step 1 of 1");
    await look("simulator");
    await press(page, "Random walk");
    assert.ok(Number(await slider(page, "Step").inputValue()) > 1);

    await show(page, "Pictures");
    await see(page, ".of-automata svg");
    await look("pictures");

    await show(page, "Cross-check");
    await see(page, ".notice", "No result contradicts another.");
    await see(page, "tr:has(.violated)", violated);
    await look("crosscheck");

    await append(page, "\n) oops");
    await see(page, ".diagnostics .error");
    await see(page, ".cm-lintRange-error");
  });
}
