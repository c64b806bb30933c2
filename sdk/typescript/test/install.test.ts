// What a new user does: install from a fresh clone, and run the README.
import assert from "node:assert/strict";
import { cpSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { type TestContext, test } from "node:test";
import { Cluster } from "./support/cluster.js";
import { PACKAGE, REPOSITORY } from "./support/paths.js";
import { run, temporaryFolder } from "./support/system.js";

const clone = temporaryFolder();
cpSync(PACKAGE, clone, {
  recursive: true,
  filter: (path) => !["node_modules", "dist", "build"].includes(relative(PACKAGE, path)),
});

async function install(what: string): Promise<string> {
  const cwd = temporaryFolder();
  await run("npm", ["install", "--prefix=.", "--prefer-offline", "--no-audit", "--no-fund", what], { cwd });
  return cwd;
}

async function runReadme(t: TestContext, cwd: string): Promise<void> {
  const cluster = await Cluster.start();
  t.after(() => cluster.stop());
  const readme = readFileSync(join(cwd, "node_modules/stemedb/README.md"), "utf8");
  const examples = [...readme.matchAll(/```js\n(.*?)```\s+```text\n(.*?)```/gs)];
  assert.equal(examples.length, 4);
  for (const [, code = "", output] of examples) {
    writeFileSync(join(cwd, "start.mjs"), code);
    const env = { STEMEDB_URL: cluster.url, STEMEDB_KEYRING: join(cwd, "keys"), FORCE_COLOR: "0" };
    assert.equal(await run(process.execPath, ["start.mjs"], { cwd, env }), output);
  }

  const guide = readFileSync(join(REPOSITORY, "docs/start/application.md"), "utf8");
  const [, code = "", output] = /```js\n(.*?)```\s+```text\n(.*?)```/s.exec(guide) ?? [];
  writeFileSync(join(cwd, "guide.mjs"), code);
  const env = { STEMEDB_URL: cluster.url, STEMEDB_SIGNING_KEY: "5a".repeat(32) };
  assert.equal(await run(process.execPath, ["guide.mjs"], { cwd, env }), output);
}

test("the folder of a fresh clone installs, and runs the README", async (t) => {
  await runReadme(t, await install(clone));
});

test("the tarball installs, runs the README, and has working types", async (t) => {
  const tarball = await run("npm", ["pack", "--silent"], { cwd: clone });
  const cwd = await install(join(clone, tarball.trim()));
  assert.deepEqual(readdirSync(join(cwd, "node_modules/stemedb")), ["LICENSE", "README.md", "dist", "package.json"]);
  await runReadme(t, cwd);

  const program = `
    import { Client, Memory } from "stemedb";
    import { Keyring } from "stemedb/node";
    const db: Client = new Memory({ key: await new Keyring().key("a") }).client;
    export const score: number = (await db.skeptic({ subject: "a", predicate: "b" })).conflict_score;
    // @ts-expect-error
    await db.skeptic({ subjekt: "a" });`;
  writeFileSync(join(cwd, "typed.mts"), program);
  const flags = ["--noEmit", "--strict", "--skipDefaultLibCheck", "--module", "nodenext", "--target", "es2022"];
  await run(join(PACKAGE, "node_modules/.bin/tsc"), [...flags, "typed.mts"], { cwd });
});
