// What a new user does: install from a fresh clone, and run the README.
import assert from "node:assert/strict";
import { cpSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join, relative } from "node:path";
import { type TestContext, test } from "node:test";
import { Cluster } from "./support/cluster.js";
import { PACKAGE, program, REPOSITORY } from "./support/paths.js";
import { run, temporaryFolder } from "./support/system.js";

const guide = readFileSync(join(REPOSITORY, "docs/start/application.md"), "utf8");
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
  assert.equal(examples.length, 3);
  for (const [, code = "", output] of examples) {
    writeFileSync(join(cwd, "start.mjs"), code);
    const env = { STEMEDB_URL: cluster.url, STEMEDB_KEYRING: join(cwd, "keys"), FORCE_COLOR: "0" };
    assert.equal(await run(process.execPath, ["start.mjs"], { cwd, env }), output);
  }

  const [, code = "", output] = /```js\n(.*?)```\s+```text\n(.*?)```/s.exec(guide) ?? [];
  writeFileSync(join(cwd, "guide.mjs"), code);
  const env = { STEMEDB_URL: cluster.url, STEMEDB_SIGNING_KEY: "5a".repeat(32) };
  assert.equal(await run(process.execPath, ["guide.mjs"], { cwd, env }), output);
}

async function useFixture(cwd: string): Promise<void> {
  const [, fixture = ""] = /```js\n(import \{ spawn .*?)```/s.exec(guide) ?? [];
  writeFileSync(join(cwd, "fixture.mjs"), fixture);

  const tests = `
    import assert from "node:assert/strict";
    import { test } from "node:test";
    import { startNode } from "./fixture.mjs";
    for (const price of [20, 30]) {
      test("a price", async (t) => {
        const db = await startNode(t);
        await db.writer(\`shop \${price}\`, { source_class: "Observational" }).set("lamp", "price", price);
        const answer = await db.answer({ subject: "lamp", predicate: "price" });
        assert.deepEqual([answer.text, answer.verdict], [String(price), "single_source"]);
      });
    }`;
  writeFileSync(join(cwd, "service.test.mjs"), tests);

  // Node takes a process with NODE_TEST_CONTEXT for a part of this run, and would run no tests in it.
  const env = { PATH: dirname(program("stemedb")) + delimiter + process.env.PATH, NODE_TEST_CONTEXT: undefined };
  const report = await run(process.execPath, ["--test", "--test-reporter=tap", "service.test.mjs"], { cwd, env });
  assert.match(report, /# pass 2\n/);
}

test("the folder of a fresh clone installs, and runs the README and the guide's fixture", async (t) => {
  const cwd = await install(clone);
  await runReadme(t, cwd);
  await useFixture(cwd);
});

test("the tarball installs, runs the README, and has working types", async (t) => {
  const tarball = await run("npm", ["pack", "--silent"], { cwd: clone });
  const cwd = await install(join(clone, tarball.trim()));
  assert.deepEqual(readdirSync(join(cwd, "node_modules/stemedb")), ["LICENSE", "README.md", "dist", "package.json"]);
  await runReadme(t, cwd);

  const typed = `
    import { Client, Memory } from "stemedb";
    import { Keyring } from "stemedb/node";
    const db: Client = new Memory({ key: await new Keyring().key("a") }).client;
    export const score: number = (await db.skeptic({ subject: "a", predicate: "b" })).conflict_score;
    // @ts-expect-error
    await db.skeptic({ subjekt: "a" });`;
  writeFileSync(join(cwd, "typed.mts"), typed);
  const flags = ["--noEmit", "--strict", "--skipDefaultLibCheck", "--module", "nodenext", "--target", "es2022"];
  for (const compiler of ["@typescript/native", "typescript"]) {
    await run(process.execPath, [join(PACKAGE, "node_modules", compiler, "bin/tsc"), ...flags, "typed.mts"], { cwd });
  }
});
