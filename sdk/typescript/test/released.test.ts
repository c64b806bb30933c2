import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { test } from "node:test";
import { publicNames } from "../scripts/names.js";

const RELEASED = "../../api/httpapi/testdata/released";

const lines = (...path: string[]) =>
  readFileSync(join(RELEASED, ...path), "utf8")
    .trim()
    .split("\n");

test("the public names of the previous release still exist", () => {
  const version = readdirSync(RELEASED, { withFileTypes: true }).find((entry) => entry.isDirectory());
  assert.ok(version);

  const allowed = new Set([...publicNames(resolve(".")), ...lines("breaks.txt")]);
  const gone = lines(version.name, "typescript.txt").filter((name) => !allowed.has(name));
  assert.deepEqual(gone, []);
});
