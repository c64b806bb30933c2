// The cases of sdk/conformance/memory.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { Key, Memory, sourceHash, type TextOptions } from "stemedb";
import { Cluster } from "./support/cluster.js";
import { REPOSITORY } from "./support/paths.js";

interface Step {
  do: string;
  args: [string, string, string, string];
  options?: object;
  agent?: string;
  as?: string;
  claims?: unknown[];
  replies?: string[];
  refused?: boolean;
  has?: string[];
  lacks?: string[];
  once?: string[];
}

const cluster = await Cluster.start();
after(() => cluster.stop());

function modelOf({ claims, replies }: Step): TextOptions["model"] {
  return claims ? () => ({ claims }) : replies && (() => replies.shift());
}

/** Takes one step, and returns what it shows. */
async function play(memory: Memory, step: Step, texts: Map<unknown, string>, scope: string): Promise<string> {
  const { args, options } = step;
  switch (step.do) {
    case "remember":
    case "correct": {
      const { valid_from, valid_until, ...rest }: Record<string, unknown> = { ...options };
      const period = { ...(valid_from ? { valid_from } : {}), ...(valid_until ? { valid_until } : {}) };
      const given = valid_from || valid_until ? { ...rest, source_metadata: period } : options;
      const { status, notes = [] } = await memory[step.do](...args, given);
      return [status, ...notes].join("\nNote: ");
    }
    case "alias":
      return (await memory.client.describePredicate({ name: args[0], aliases: [args[1]], values: "one" })).status;
    case "claims": {
      const { assertions } = await memory.client.query({ subject: `${scope}/${args[0]}`, predicate: args[1] });
      return assertions.map((each) => `${each.object.value} ${each.source_class} ${each.confidence}`).join("\n");
    }
    case "answer": {
      const past = { subject: `${scope}/${args[0]}`, predicate: args[1], ...options };
      const answer = await (options ? memory.client.answer(past) : memory.explain(args[0], args[1]));
      const values = (answer.shown ?? []).map(({ text }) => text);
      return `[${values.sort().join(", ")}]`;
    }
    case "remember_text": {
      const { id, notes } = await memory.rememberText(args[0], { ...options, model: modelOf(step) });
      texts.set(step.as, id);
      return notes.join("\n");
    }
    case "recall": {
      const found = await memory.recall(args[0], options);
      return [...found, ...found.warnings].join("\n");
    }
    case "context":
      return memory.context(args[0], options);
    case "ask":
      return String(await memory.explain(args[0], args[1]));
    case "forget":
      return String(await memory.forget(args[0], args[1], options));
    case "forget_text":
      return JSON.stringify(await memory.forgetText(texts.get(args[0]) ?? ""));
    case "retract_source": {
      const request = { param: sourceHash(args[0]), body: { reason: "a test" } };
      return JSON.stringify(await memory.client.request("post", "/v1/sources/{hash}/retract", request));
    }
  }
  throw new Error(`there is no step ${step.do}`);
}

const folder = join(REPOSITORY, "sdk/conformance/memory");
for (const file of readdirSync(folder)) {
  const cases: { name: string; steps: Step[] }[] = JSON.parse(readFileSync(join(folder, file), "utf8"));
  for (const { name, steps } of cases) {
    test(`${file}: ${name}`, async () => {
      const [scope, memories, texts] = [randomUUID(), new Map<string, Memory>(), new Map<unknown, string>()];
      for (const [i, step] of steps.entries()) {
        const { agent = "ann", has = [], lacks = [], once = [] } = step;
        const memory = memories.get(agent) ?? new Memory({ url: cluster.url, scope, key: await Key.generate() });
        memories.set(agent, memory);
        if (step.do === "rotate") {
          const key = await Key.generate();
          const body = { agent_id: (await memory.key()).agentId, successor: key.agentId };
          await memory.client.request("post", "/v1/admin/successions", { body });
          memories.set(agent, new Memory({ url: cluster.url, scope, key }));
          continue;
        }

        const played = play(memory, step, texts, scope);
        const shown = await (step.refused ? played.then(() => assert.fail("it was not refused"), String) : played);
        const wrong = [
          ...has.filter((each) => !shown.includes(each)).map((each) => `lacks ${each}`),
          ...lacks.filter((each) => shown.includes(each)).map((each) => `has ${each}`),
          ...once.filter((each) => shown.split(each).length !== 2).map((each) => `not once ${each}`),
        ];
        assert.deepEqual(wrong, [], `step ${i + 1}: ${wrong}\n${shown}`);
      }
    });
  }
}
