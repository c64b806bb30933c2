import { join } from "node:path";

// This file runs from build/test/support.
export const PACKAGE = join(import.meta.dirname, "..", "..", "..");
export const REPOSITORY = join(PACKAGE, "..", "..");

/** A program that `make build` made, unless SDK_TEST_BIN names another folder. */
export function program(name: "stemedb" | "stemectl"): string {
  return join(process.env.SDK_TEST_BIN ?? join(REPOSITORY, "bin"), name);
}
