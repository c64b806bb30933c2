import assert from "node:assert/strict";
import { after, test } from "node:test";
import { Client, Memory, type MemoryOptions, reference } from "stemedb";
import { Cluster } from "./support/cluster.js";
import { temporaryFolder } from "./support/system.js";

process.env.STEMEDB_KEYRING = temporaryFolder();
const cluster = await Cluster.start({ auth: true });
after(() => cluster.stop());
const { url, apiKey } = cluster;
const admin = new Client(url, { apiKey });
const { secret } = await admin.request("post", "/v1/keys", { body: { role: "write" } });
const memoryOf = (agent: string, options?: MemoryOptions) => new Memory({ url, apiKey: secret, agent, ...options });

test("agents disagree, correct only themselves, and forget", async () => {
  const [ada, ben] = [memoryOf("ada"), memoryOf("ben")];
  await Promise.all([ada, ben].map((memory) => memory.remember(" Harbour ", "depth_m", 12, "chart")));
  await memoryOf("ben").correct("Harbour", "depth_m", 9, "sonar", { reason: "silted up" });
  const answer = await ada.explain("Harbour", "depth_m");
  assert.ok(answer.contested);
  assert.deepEqual(answer.evidence.map(({ source, value }) => `${source} ${value}`).sort(), ["chart 12", "sonar 9"]);
  assert.equal(await ada.forget("Harbour", "depth_m"), 1);
  assert.equal(String(await ada.recall("harbuor")), "Harbour depth_m = 9 (Unanimous)");
  assert.match(String(await ada.explain("harbour", "depth_m")), /is unknown\n {2}did you mean Harbour depth_m\?/);
});

test("going back to an earlier value at once takes effect", async () => {
  const memory = memoryOf("ada");
  for (const method of ["correct", "remember"] as const) {
    for (const value of [true, false, true, false, true]) {
      await memory[method]("gate", method, value, "sensor");
      assert.equal((await memory.explain("gate", method)).value, value);
    }
  }
});

test("a correction replaces more claims than one request can", async () => {
  const memory = memoryOf("ada");
  for (let i = 0; i < 18; i++) await memory.remember("crane", "load", i, `log ${i}`);
  await memory.correct("crane", "load", 40, "plate");
  assert.equal((await memory.explain("crane", "load")).evidence.length, 1);
});

test("a decision comes before the leading value", async () => {
  const memory = memoryOf("ada");
  await memory.remember("quay", "number", 1, "map");
  await admin.settle({ subject: "quay", predicate: "number", value: 2, reason: "renumbered" });
  assert.equal(String(await memory.recall("quay")), "quay number = 2 (Settled: 1 100%)");
  assert.equal((await memory.explain("quay", "number")).reason, "renumbered");
});

test("scopes keep users apart, with or without an API key that enforces them", async () => {
  const scoped = await admin.request("post", "/v1/keys", { body: { role: "write", subject_prefix: "ann/" } });
  const [ann, anna] = [memoryOf("ada", { scope: "ann", apiKey: scoped.secret }), memoryOf("ada", { scope: "anna" })];
  await ann.remember("user", "home", reference("Oslo"), "chat");
  await anna.remember("user", "home", reference("Lima"), "chat");
  await ann.correct("user", "home", reference("Bergen"), "chat");
  assert.equal(String(await ann.recall("home")), 'user home = "Bergen" (Unanimous)');
  assert.equal(String(await anna.recall("home")), 'user home = "Lima" (Unanimous)');
  assert.deepEqual((await memoryOf("ada", { scope: "an" }).explain("user", "home")).did_you_mean, []);
  assert.equal(await ann.forget("user", "home"), 1);
  for (const scope of ["", "a/b", "a*"]) assert.throws(() => memoryOf("ada", { scope }), { field: "scope" });
  await assert.rejects(anna.forget("*", "home"), { code: "subject_invalid" });
});
