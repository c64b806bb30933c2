import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { REPOSITORY } from "../test/support/paths.js";

/** Writes a generated file of the repository. With --check, it fails instead if the file would change. */
export async function update(path: string, content: string): Promise<void> {
  const file = join(REPOSITORY, path);
  if (!process.argv.includes("--check")) return writeFile(file, content);
  if ((await readFile(file, "utf8")) === content) return;
  console.error(`${path} is stale: run \`make generate\` and commit the result`);
  process.exitCode = 1;
}
