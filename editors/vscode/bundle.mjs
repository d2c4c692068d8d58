// Bundles the extension as out/extension.js, and writes LICENSE.txt: our licenses, and those of the bundled packages.
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { build } from "esbuild";

const { metafile } = await build({
  entryPoints: ["src/extension.ts"],
  outfile: "out/extension.js",
  bundle: true,
  external: ["vscode"],
  format: "cjs",
  platform: "node",
  target: "node20",
  minify: true,
  metafile: true,
});

const read = (path) => readFileSync(path, "utf8").replaceAll("\r\n", "\n").trim();
const sections = [
  "The extension is under the MIT or Apache-2.0 license. The packages in it follow, each with its own license.",
  read("../../LICENSE-MIT"),
  read("../../LICENSE-APACHE"),
];

const folders = Object.keys(metafile.inputs).flatMap((path) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path) ?? []);
for (const folder of new Set(folders.sort())) {
  const file = readdirSync(folder).find((name) => /^licen[cs]e/i.test(name));
  if (!file) throw new Error(`${folder} has no license text`);
  const { name, version } = JSON.parse(read(`${folder}/package.json`));
  sections.push(`${name} ${version}\n\n${read(`${folder}/${file}`)}`);
}
writeFileSync("LICENSE.txt", `${sections.join(`\n\n${"-".repeat(78)}\n`)}\n`);
