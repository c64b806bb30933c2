// The cases of sdk/conformance/client/corrections.json.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { Client, Key, signClaim } from "stemedb";
import { Cluster } from "./support/cluster.js";
import { REPOSITORY } from "./support/paths.js";

interface Step {
  do: string;
  value: string;
  set: string[];
  day?: number;
  undated?: boolean;
  of?: string[];
  as?: string;
  answer: string[];
  status?: string;
  kept?: number;
  replaced?: string[];
}

const cluster = await Cluster.start();
after(() => cluster.stop());
const db = new Client(cluster.url, { onWarning: () => {} });
const key = await Key.generate();

async function take(
  step: Step,
  subject: string,
  predicate: string,
  hashes: Map<unknown, string>,
): Promise<{ status: string; hash: string; kept?: string[]; replaced?: { object: { value: unknown } }[] }> {
  const timestamp = step.undated ? undefined : 1_700_000_000 + 86_400 * (step.day ?? 0);
  const targets = (step.of ?? []).map((name) => hashes.get(name) ?? "");
  if (step.do === "retract" || step.do === "restore") return db[step.do](key, targets[0] ?? "");
  if (step.do === "set") {
    const written = await db.writer("paint log", { key }).set(subject, predicate, step.set, { timestamp });
    for (const [i, hash] of written.hashes.entries()) hashes.set(step.set[i], hash);
    return written;
  }

  const claim = await signClaim(key, { subject, predicate, value: step.value, source: "paint log", timestamp });
  return step.do === "assert" ? db.assert(claim) : db.correct(key, claim, targets);
}

const file = join(REPOSITORY, "sdk/conformance/client/corrections.json");
const cases: { name: string; predicate?: string; steps: Step[] }[] = JSON.parse(readFileSync(file, "utf8"));
for (const { name: subject, predicate = "colour", steps } of cases) {
  test(subject, async () => {
    const hashes = new Map<unknown, string>();
    for (const [i, step] of steps.entries()) {
      const { status, hash, kept = [], replaced = [] } = await take(step, subject, predicate, hashes);
      hashes.set(step.as ?? step.value, hash);

      const named = replaced.map(({ object }) => object.value);
      if (step.replaced) assert.deepEqual(named, step.replaced);

      const { shown = [] } = await db.answer({ subject, predicate });
      assert.deepEqual(
        [i + 1, shown.map(({ value }) => value.value).sort(), status, kept.length],
        [i + 1, step.answer, step.status ?? "created", step.kept ?? 0],
      );
    }
  });
}
