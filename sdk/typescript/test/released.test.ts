import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { test } from "node:test";
import { publicNames } from "../scripts/names.js";

test("the public names of each released version still exist", () => {
  const released = "../../api/testdata/released";
  const lists = readdirSync(released)
    .map((version) => join(released, version, "typescript.txt"))
    .filter((list) => existsSync(list));
  assert.ok(lists.length > 0);
  const today = new Set(publicNames(resolve(".")));
  for (const list of lists) {
    const names = readFileSync(list, "utf8").trim().split("\n");
    assert.deepEqual(
      names.filter((name) => !today.has(name)),
      [],
    );
  }
});
