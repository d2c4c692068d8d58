/** Script injection through names, sources and pictures, and requests from other sites. */
import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { request } from "node:http";
import { join } from "node:path";
import { test } from "node:test";
import { pathToFileURL } from "node:url";
import { count, property, saved, see, settled, shoot, show } from "./support/actions.ts";
import { read, run, SCRATCH, serve, LONG_TIME_LIMIT } from "./support/program.ts";
import { scenario, server, visit } from "./support/session.ts";

const NAME = `"'><img class=evil src=x onerror=alert(1)>{{script}}#%&.rws`;
const COMMENT = "// </title></noscript></script><script class=evil>alert(2)</script><!--";

scenario("a hostile name and source are escaped on the page and in a report", async (page) => {
  const folder = join(SCRATCH, "hostile");
  mkdirSync(folder);
  writeFileSync(join(folder, NAME), `${COMMENT}\n${read("examples/ring.rs")}`);
  async function isHarmless() {
    await page.getByText(NAME).first().waitFor();
    assert.equal(await count(page, ".evil"), 0);
  }
  async function enter(address: string) {
    await page.goto(address);
    await isHarmless();
    await page.locator(".card", { hasText: NAME }).getByRole("link").click();
    await property(page, "two_tokens", "proved").waitFor();
    await isHarmless();
  }
  const hostile = await serve([folder]);
  try {
    await enter(`${hostile.address}#gallery`);
    await settled(page);
    await shoot(page, "hostile");
    await page.goto(pathToFileURL(await saved(page, "Download report")).href);
  } finally {
    await hostile.stop();
  }
  await show(page, "Source");
  await see(page, ".listing", COMMENT);
  await isHarmless();
  run("report", ...LONG_TIME_LIMIT, folder, "--output", join(SCRATCH, "hostile.html"));
  await page.goto(pathToFileURL(join(SCRATCH, "hostile.html")).href);
  await isHarmless();
});

// Bypass the content security policy, so that the page's own sanitizing is tested.
scenario(
  "a hostile picture is reduced to its shapes",
  async (page) => {
    const svg = `<svg viewBox="0 0 9 9" onload="alert(1)"><script>alert(2)</script><style>*{display:none}</style>
    <a href="javascript:alert(3)"><circle cx="4" cy="4" r="4" onclick="alert(4)"/></a>
    <foreignObject><p>alert</p></foreignObject></svg>`;
    const pictures = [{ kind: "architecture", title: "hostile", svg, missing: null }];
    await page.route("**/draw", (route) => route.fulfill({ json: { size: null, pictures } }));
    await visit(page, "ring.rs");
    await show(page, "Pictures");
    assert.equal(await count(page, ".paper svg *"), 1);
    assert.doesNotMatch(await page.locator(".paper").innerHTML(), /alert/);
    await page.locator(".paper circle").click();
  },
  { bypassCSP: true },
);

scenario("the server rejects a foreign host name for this machine", async (page) => {
  const response = await page.goto(server.address.replace("127.0.0.1", "evil.localhost"));
  assert.equal(response?.status(), 403);
});

test("a foreign Origin, a foreign Host and a wrong token are rejected", async () => {
  const status = (headers: Record<string, string>, base = server.address) =>
    new Promise((resolve, reject) => {
      const options = {
        method: "POST",
        agent: false,
        headers: { "Content-Type": "application/json", ...headers },
      };
      request(`${base}api/v1/gallery`, options, (response) => resolve(response.resume().statusCode))
        .on("error", reject)
        .end("{}");
    });
  const { origin, port } = new URL(server.address);
  assert.equal(await status({ Origin: origin }), 200);
  for (const Origin of ["https://evil.example", "null", "http://127.0.0.1:1"])
    assert.equal(await status({ Origin }), 403, Origin);
  assert.equal(await status({ Host: `evil.example:${port}` }), 403);
  assert.match(String(await status({}, `${origin}/guessed/`)), /^40[34]$/);
});
