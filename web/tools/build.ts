/** Builds the bundles and collects the licenses of the packages in them. */
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { relative } from "node:path";
import { build, type Metafile } from "esbuild";

const read = (path: string) => readFileSync(path, "utf8");

function licenses({ inputs }: Metafile): string {
  const folders = Object.keys(inputs).flatMap(
    (path) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path) ?? [],
  );
  const packagesByText = new Map<string, string[]>();
  for (const folder of new Set(folders.sort())) {
    const file = readdirSync(folder)
      .sort()
      .find((name) => /^licen[cs]e/i.test(name));
    if (!file) throw new Error(`${folder} has no license text`);
    const { name, version } = JSON.parse(read(`${folder}/package.json`)) as { name: string; version: string };
    const text = read(`${folder}/${file}`).replaceAll("\r\n", "\n").trim();
    packagesByText.set(text, [...(packagesByText.get(text) ?? []), `${name} ${version}`]);
  }
  const sections = [...packagesByText].map(([text, names]) => `${names.join("\n")}\n\n${text}\n`);
  return ["The pages of paramcheck contain these packages.\n", ...sections].join(`\n${"-".repeat(78)}\n`);
}

const { outputFiles, metafile } = await build({
  entryPoints: ["src/page.tsx", "src/report.tsx", "src/worker.ts"],
  outdir: "dist",
  bundle: true,
  minify: true,
  target: "es2022",
  legalComments: "eof",
  metafile: true,
  write: false,
});
const files = new Map(outputFiles.map((file) => [relative(".", file.path), file.text]));
files.set("dist/LICENSES.txt", licenses(metafile));

// A report inlines its script, so these sequences would change where the script element ends.
if (/<\/?script/i.test(files.get("dist/report.js") ?? ""))
  throw new Error("report.js cannot be inlined in HTML");

for (const [path, text] of files) {
  // Rewriting an unchanged file would make cargo rebuild the program.
  if (existsSync(path) && read(path) === text) continue;
  if (process.argv.includes("--check")) {
    console.error(`${relative("..", path)} is out of date: run web/build`);
    process.exitCode = 1;
  } else {
    writeFileSync(path, text);
  }
}
