// The cases of sdk/conformance/client/budgets.json: cutting a context to its budget.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { Memory, type Schemas } from "stemedb";
import { REPOSITORY } from "./support/paths.js";
import { serve } from "./support/system.js";

interface Case {
  name: string;
  context: Schemas["Context"];
  budget: number;
  block: string[];
}

const cases: Case[] = JSON.parse(readFileSync(join(REPOSITORY, "sdk/conformance/client/budgets.json"), "utf8"));

for (const { name, context, budget, block } of cases) {
  test(name, async (t) => {
    const url = await serve(t, (_, response) => {
      response.setHeader("Content-Type", "application/json");
      response.end(JSON.stringify({ hits: [], total: 0, context }));
    });
    const cut = await new Memory(url).context("anything", { budget, countTokens: (text) => text.length });
    assert.deepEqual(cut.split("\n"), block);
  });
}
