// Changing one part of a schema, and the warnings about overrides.
import assert from "node:assert/strict";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { after, test } from "node:test";
import { Client, Key, sourceHash } from "stemedb";
import { Cluster } from "./support/cluster.js";
import { program } from "./support/paths.js";
import { run, temporaryFolder } from "./support/system.js";

const cluster = await Cluster.start({ size: 1 });
after(() => cluster.stop());

function connect() {
  const logged: string[] = [];
  const db = new Client(cluster.urls, { onWarning: (message) => logged.push(message) });
  const known = async (name: string) => (await db.predicates({ name })).predicates[0];
  return { db, logged, known };
}

test("setRules keeps the rest of a schema", async () => {
  const { db, logged, known } = connect();
  const schema = { name: "weight", aliases: ["mass"], type: "number" as const, unit: "kg", values: "one" as const };
  await db.describePredicate({ ...schema, lens: "recency" });

  await db.setRules("mass", { prefer: ["a", "b"] });
  assert.deepEqual((await known("weight"))?.description, { ...schema, lens: "recency", prefer: ["a", "b"] });
  await db.setRules("weight", { lens: "" });
  assert.deepEqual((await known("weight"))?.description, { ...schema, prefer: ["a", "b"] });
  await db.setRules("weight", { prefer: [] });
  assert.deepEqual((await known("weight"))?.description, schema);

  await db.setRules("requires", { prefer: ["a"] });
  assert.equal((await known("requires"))?.description?.values, "many");
  assert.deepEqual(logged, []);
});

test("setRules moves no name", async () => {
  const { db, known } = connect();
  await db.describePredicate({ name: "hue", aliases: ["tint"] });
  await db.describePredicate({ name: "colour", aliases: ["hue", "tone"] });
  await db.describePredicate({ name: "shade", aliases: ["tone"] });

  await db.setRules("tint", { prefer: ["staff"] });
  assert.deepEqual((await known("colour"))?.written?.aliases, ["hue"]);
  assert.deepEqual((await known("tint"))?.description?.prefer, ["staff"]);
  assert.equal((await known("tone"))?.description?.name, "shade");
});

test("a change touches only what it names", async () => {
  const { db, known } = connect();
  await db.describePredicate({ name: "depth", type: "number", unit: "m", tolerance: "1" });
  await db.describePredicate({ name: "draught", aliases: ["depth"] });
  await db.describePredicate({ name: "depth", tolerance: null, allow: [">=0"] });

  const schema = { name: "draught", aliases: ["depth"], type: "number", unit: "m", values: "one", allow: [">=0"] };
  assert.deepEqual((await known("depth"))?.description, schema);

  const gauge = db.writer("gauge", { key: await Key.generate() });
  await assert.rejects(gauge.set("quay", "depth", -2), /not among the allowed values/);
});

test("a source is given by its name or hash", async () => {
  const { db } = connect();
  for (const name of ["tide tables/2026", "31234567"]) {
    await db.writer(name, { key: await Key.generate() }).set("quay", "tide", 3);
    for (const given of [name, sourceHash(name), sourceHash(name).slice(0, 10)]) {
      assert.equal((await db.source(given)).hash, sourceHash(name));
      assert.equal((await db.impact(given)).questions[0]?.subject, "quay");
    }
  }
});

test("a set that a rule would ignore because of its key is refused", async () => {
  const { db, logged } = connect();
  const folder = temporaryFolder();
  const sheet = join(folder, "sale.csv");
  await writeFile(sheet, "sku,price\ntoaster,9\n");
  const flags = ["--source=staff", "--edition", "--yes", `--keyring=${folder}/keys`, `--url=${cluster.urls[0]}`];
  await run(program("stemectl"), ["import", sheet, ...flags]);
  await db.setRules("price", { prefer: ["staff"] });

  const form = db.writer("staff", { key: await Key.generate(), source_class: "Observational" });
  await assert.rejects(form.set("kettle", "price", 45), { code: "other_signer", stored: [] });
  assert.equal(logged.length, 0);
});

test("a condition follows a reference and an order", async () => {
  const { db } = connect();
  await db.describePredicate({ name: "advisory", type: "entity" });
  await db.describePredicate({ name: "severity", allow: ["LOW", "MEDIUM", "HIGH"], ordered: true });
  const scanner = db.writer("scanner", { key: await Key.generate() });
  for (const level of ["LOW", "HIGH"]) {
    await scanner.set(`advisory:${level}`, "severity", level);
    await scanner.set(`finding/${level}`, "advisory", `advisory:${level}`);
  }

  const where = ["advisory.severity>=MEDIUM", "!severty"];
  await assert.rejects(db.find({ where }), /strict=false/);
  const { matches } = await db.find({ where, strict: false });
  assert.deepEqual(
    matches.map(({ subject, answers }) => [subject, answers[0]?.via?.targets]),
    [["finding/HIGH", ["advisory:HIGH"]]],
  );
});
