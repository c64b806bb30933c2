// A folder with the keys of its agents, and forgetting what was recalled.
import assert from "node:assert/strict";
import { execSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { Memory } from "stemedb";
import { Keyring } from "stemedb/node";
import { program } from "./support/paths.js";
import { temporaryFolder } from "./support/system.js";

const home = join(temporaryFolder(), "home");
Object.assign(process.env, {
  PATH: `${dirname(program("stemedb"))}:${process.env.PATH}`,
  HOME: home,
  XDG_CONFIG_HOME: home,
  STEMEDB_KEYRING: "",
});

async function move(memory: Memory, value: string): Promise<string> {
  const claims = [{ action: "update", subject: "user", predicate: "city", value, quote: value }];
  await memory.rememberText(`I moved to ${value}.`, { model: () => claims });
  return (await memory.explain("user", "city")).text;
}

test("a folder keeps its keys, and says how to take over the claims of a lost one", async () => {
  const path = join(temporaryFolder(), "memory");
  for (const city of ["Graz", "Porto"]) {
    const memory = new Memory({ path });
    assert.equal(await move(memory, city), city);
    await memory.close();
  }
  assert.ok(!existsSync(home));

  rmSync(join(path, "local/keys"), { recursive: true });
  const memory = new Memory({ path });
  const warned = once(process, "warning");
  await assert.rejects(memory.forget("user", "city"), { code: "other_signer" });
  await assert.rejects(memory.forget("user", "city"), /signing-keys succeed/);
  const [{ name, message }] = await warned;
  assert.equal(name, "AgentKeyWarning");
  execSync(message.split("over with: ")[1], { stdio: "pipe" });
  assert.equal(await move(memory, "Faro"), "Faro");
  await memory.close();
});

test("forget takes what recall has returned, and can erase it", async (t) => {
  const path = temporaryFolder();
  for (const erase of [false, true]) {
    const scope = `erase-${erase}`;
    const [memory, other] = [new Memory({ path, scope }), new Memory({ path })];
    t.after(() => Promise.all([memory.close(), other.close()]));
    const history = ["I own a kayak.", `My locker code is 4711. ${"The weather was fine all week. ".repeat(30)}`];
    const claims = [{ subject: "locker", predicate: "code", value: "4711", quote: "code is 4711" }];
    await memory.rememberText(history, { conversation: "one", model: () => claims });
    const found = await memory.recall("locker weather");
    await assert.rejects(other.forget(found), /another scope/);
    assert.deepEqual(await memory.forget(found, { erase, report: true }), {
      count: 3,
      others: [],
      texts: [],
      restored: [],
      ...(erase && { replies: [], more_replies: false }),
    });
    const [kayak, ...rest] = await memory.recall("kayak locker weather");
    assert.deepEqual([kayak?.text, rest], [history[0], []]);
    const kept = await memory.client.query({ subject: `${scope}/*`, include: "superseded" });
    assert.equal(JSON.stringify(kept).includes("is 4711"), !erase);
    assert.equal(await memory.forget(kayak ?? []), 1);
  }
});

test("a seed gives an agent the same key in a new keyring, and another key cannot replace its value", async (t) => {
  process.env.STEMEDB_KEYRING_SEED = "07".repeat(32);
  t.after(() => delete process.env.STEMEDB_KEYRING_SEED);
  const keyring = new Keyring(join(temporaryFolder(), "keys"));
  const key = await keyring.key("Ärzte");
  assert.equal(key.agentId, "84d7b170facf840128967a47e447a6cabcf018ff033659433680341b9589f271");
  assert.ok(!existsSync(keyring.folder));

  const path = temporaryFolder();
  const [first, second] = [new Memory({ path, key }), new Memory({ path })];
  t.after(() => Promise.all([first.close(), second.close()]));
  await first.remember("user", "pin", "7391", "chat");
  await assert.rejects(second.remember("user", "pin", "1234", "chat"), { code: "other_signer" });
});
