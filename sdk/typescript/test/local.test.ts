// Memory({ path }): a private node that processes share.
import assert from "node:assert/strict";
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { Key, Memory } from "stemedb";
import { keyFromEnv } from "stemedb/node";
import { PACKAGE, program } from "./support/paths.js";
import { run, temporaryFolder } from "./support/system.js";

const env = {
  PATH: `${dirname(program("stemedb"))}:${process.env.PATH}`,
  STEMEDB_KEYRING: temporaryFolder(),
  STEMEDB_API_KEY: "of another node",
};
Object.assign(process.env, env);
const onLinux = { skip: process.platform !== "linux" && "reads /proc/locks" };

/** The process id of the node on a folder. */
function nodeOn(path: string): number | undefined {
  const inode = `:${statSync(join(path, "LOCK")).ino} `;
  return readFileSync("/proc/locks", "utf8")
    .split("\n")
    .filter((line) => line.includes(inode))
    .map((line) => Number(line.split(/ +/)[4]))
    .find((pid) => existsSync(`/proc/${pid}`) && readFileSync(`/proc/${pid}/cmdline`, "utf8").includes(path));
}

test("memories share a node, which comes back after a crash and stops with the last", onLinux, async () => {
  const path = join(temporaryFolder(), "my memory");
  const [ada, ben] = [new Memory({ path, agent: "ada" }), new Memory({ path, agent: "ben" })];
  await Promise.all([ada.remember("Kiln", "peak", 1200, "log"), ben.remember("Kiln", "peak", 900, "manual")]);
  await ben.close();
  await assert.rejects(ben.recall("kiln"), /has been closed/);
  process.kill(nodeOn(path) ?? assert.fail("no node runs"), "SIGKILL");
  assert.equal((await ada.explain("Kiln", "peak")).verdict, "tied");
  await ada.close();
  assert.equal(nodeOn(path), undefined);
});

test("an open memory follows its folder to another database", onLinux, async () => {
  const [path, otherPath] = [join(temporaryFolder(), "memory"), join(temporaryFolder(), "other")];
  const [memory, other] = [new Memory({ path }), new Memory({ path: otherPath })];
  await Promise.all([memory.remember("Kiln", "peak", 1200, "log"), other.remember("Kiln", "peak", 900, "log")]);
  await other.close();

  const node = nodeOn(path) ?? assert.fail("no node runs");
  renameSync(path, `${path} before`);
  renameSync(otherPath, path);
  process.kill(node, "SIGKILL");
  assert.equal((await memory.explain("Kiln", "peak")).value, 900);
  await memory.close();
});

test("programs that never close their memory end, and so does their node", onLinux, async () => {
  const path = temporaryFolder();
  const code = `import { Memory } from "stemedb";
    const memory = new Memory({ path: process.argv[1] });
    console.log((await memory.remember("Kiln", "probe " + process.pid, 1, "log")).status);`;
  const start = () => run(process.execPath, ["--input-type=module", "-e", code, path], { cwd: PACKAGE, env });
  assert.deepEqual(await Promise.all([start(), start(), start()]), Array(3).fill("created\n"));
  for (const deadline = Date.now() + 90_000; nodeOn(path); await pause(20)) assert.ok(Date.now() < deadline);
});

test("what cannot work says what to do", async (t) => {
  const path = join(temporaryFolder(), "file");
  writeFileSync(path, "");
  assert.throws(() => new Memory({ path, url: "http://127.0.0.1:1" }), /not both/);
  await assert.rejects(new Memory({ path }).recall("kiln"), { code: "private_node", message: /not a directory/ });

  const { platform } = process;
  t.after(() => {
    process.env.PATH = env.PATH;
    Object.defineProperty(process, "platform", { value: platform });
  });
  process.env.PATH = dirname(path);
  await assert.rejects(new Memory({ path }).recall("kiln"), /put it on PATH/);
  Object.defineProperty(process, "platform", { value: "win32" });
  assert.throws(() => new Memory({ path }), /WSL or Docker/);
});

test("a key from the environment", async (t) => {
  t.after(() => delete process.env.STEMEDB_SIGNING_KEY);
  const key = await Key.fromSeed("5e".repeat(32), { extractable: true });
  const pem = await key.toPem();
  for (const form of [pem, pem.replaceAll("\n", "\\n"), `${"5e".repeat(32)}\n`]) {
    process.env.STEMEDB_SIGNING_KEY = form;
    assert.equal((await new Memory("http://127.0.0.1:1").key()).agentId, key.agentId);
  }
  process.env.STEMEDB_SIGNING_KEY = "5e".repeat(31);
  await assert.rejects(keyFromEnv(), { code: "key_invalid", message: /^STEMEDB_SIGNING_KEY holds no signing key/ });
});

test("a name with a new key is warned once, and correct says that it replaced nothing", async (t) => {
  const warned = t.mock.method(process, "emitWarning", () => {});
  const [path, key] = [temporaryFolder(), await Key.generate()];
  const memories = [{}, { key }, { key }, { key, agent: "other" }].map(
    (options) => new Memory({ path, agent: "porter", ...options }),
  );
  t.after(() => Promise.all(memories.map((memory) => memory.close())));
  const notes = [];
  for (const [i, memory] of memories.entries())
    notes.push(String((await memory.correct("Gate", i ? "width" : "code", i, i ? "plan" : "sign")).notes));
  assert.match(notes[1] ?? "", /replaced nothing/);
  assert.match(String(warned.mock.calls[0]?.arguments[0]), /"porter" under another signing key.*signing-keys succeed/);
  assert.doesNotMatch(notes[2] ?? "", /replaced nothing|new key/);
  assert.match(notes[3] ?? "", /the two count as one/);
  assert.equal(warned.mock.callCount(), 2);
});

test("a lost log gives a warning, and closing purges what was erased while others go on", async (t) => {
  const path = temporaryFolder();
  const warnings: string[] = [];
  t.mock.method(process, "emitWarning", (message: string, name: string) => warnings.push(`${name}: ${message}`));
  const holds = (name: string) => {
    try {
      return statSync(join(path, name)).isFile() && readFileSync(join(path, name)).includes("celadon-7");
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === "ENOENT") return false; // the node has removed it meanwhile
      throw error;
    }
  };
  const holders = () => readdirSync(path, { recursive: true, encoding: "utf8" }).filter(holds);
  const first = new Memory({ path });
  await first.remember("Kiln", "glaze", "celadon-7", "notes");
  await first.close();
  writeFileSync(join(path, "raft.db"), "celadon-7".repeat(4096)); // a damaged log

  const [memory, other] = [new Memory({ path }), new Memory({ path })];
  assert.equal((await memory.explain("Kiln", "glaze")).value, "celadon-7");
  assert.match(warnings.join(), /StemeDBFolderWarning: .*may be missing/);
  writeFileSync(join(path, "notes (1).txt"), "celadon-7");
  await memory.forget("Kiln", "glaze", { erase: true });
  await memory.close();
  assert.deepEqual(holders(), ["notes (1).txt"]);
  assert.match(warnings.join(), /erased content may remain/);
  await other.close();
});

test("erasing reaches a claim that only a damaged log has", async () => {
  const path = temporaryFolder();
  const kept = join(path, "damaged-log-20260302T101500.120Z");
  for (const erase of [false, true]) {
    const memory = new Memory({ path });
    assert.equal(await memory.forget("Kiln", "glaze", { erase }), 0);
    mkdirSync(kept, { recursive: true });
    writeFileSync(join(kept, "raft.db"), "celadon-7");
    await memory.close();
    assert.equal(existsSync(kept), !erase);
  }
});

test("an open memory does not go on without its folder", async () => {
  const path = join(temporaryFolder(), "memory");
  const memory = new Memory({ path });
  await memory.remember("Kiln", "peak", 1200, "log");
  renameSync(path, `${path} moved`);
  await assert.rejects(memory.remember("Kiln", "glaze", "celadon", "notes"), /was moved or deleted/);
  assert.equal(existsSync(path), false);
  await memory.close();
});
