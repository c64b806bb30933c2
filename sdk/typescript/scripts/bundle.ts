// Bundles the console's scripts, with the parts of the SDK that they use, into the files that the server embeds.
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { build } from "esbuild";
import { PACKAGE } from "../test/support/paths.js";
import { update } from "./generated.js";

await bundle("console/main.ts", "esm", "console.js");
await bundle("console/gestures.ts", "iife", "gestures.js");

async function bundle(entry: string, format: "esm" | "iife", name: string): Promise<void> {
  const { outputFiles, metafile } = await build({
    absWorkingDir: PACKAGE,
    entryPoints: [entry],
    bundle: true,
    minify: true,
    format,
    target: "es2022",
    legalComments: "none",
    metafile: true,
    write: false,
  });
  const inputs = Object.values(metafile.outputs).flatMap((output) => Object.keys(output.inputs));
  const libraries = new Set(inputs.flatMap((path) => /^node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(path)?.[1] ?? []));

  let script = "// Code generated from sdk/typescript/console by `make generate`. DO NOT EDIT.\n";
  script += outputFiles.map(({ text }) => text).join("");
  for (const library of [...libraries].sort()) {
    const licence = await readFile(join(PACKAGE, "node_modules", library, "LICENSE"), "utf8");
    script += `/*! Includes ${library}:\n\n${licence.trim()}\n*/\n`;
  }
  await update(`frontend/console/static/${name}`, script);
}
