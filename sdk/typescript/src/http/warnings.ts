import { warn } from "#platform";
import { messageOf } from "../errors.js";
import type { Schemas } from "../types.js";

/** How long a watch may fail without a warning. An ordinary failover is shorter. */
export const QUIET_FAILURE_MS = 3000;

/** Logs writes that do not count or have side effects, watches that keep failing, and incomplete results. */
export class Warnings {
  readonly #logged = new Set<string>();
  readonly #unpreferred = new Set<string>();
  readonly #log: typeof warn;

  constructor(log?: (message: string) => void) {
    this.#log = log ? (message) => log(message) : warn;
  }

  /** Takes the result of a write. Of those that do not count, it logs the first for each reason. */
  note(result: Pick<Schemas["AssertResponse"], "why_not" | "warnings">, options?: { warn?: boolean }): void {
    if (options?.warn === false) return;
    for (const warning of result.warnings ?? []) this.#noteWarning(warning);

    const why = result.why_not;
    if (!why || why.reason === "later_date" || this.#logged.has(why.reason)) return;

    this.#logged.add(why.reason);
    this.#log(
      `a write to StemeDB does not count (${why.reason}): ${why.detail}; ${why.fix} (logged once for each reason)`,
      "WriteWarning",
    );
  }

  /** Logs what a schema drops or copies, and the first claim of each source that is not preferred. */
  #noteWarning({ field, name, message }: Schemas["NameWarning"]): void {
    if (field === "schema" || field === "rules") {
      this.#log(`StemeDB: ${message}`, "SchemaWarning");
    } else if (field === "source" && !this.#unpreferred.has(name)) {
      this.#unpreferred.add(name);
      this.#log(`StemeDB: ${message} (logged once for each source)`, "WriteWarning");
    }
  }

  /** Returns a function that is told whether each part of a list of claims lacks expired ones, and warns once. */
  ofThinned(options?: { warn?: boolean }): (thinned: boolean) => void {
    let logged = options?.warn === false;
    return (thinned) => {
      if (logged || !thinned) return;

      logged = true;
      this.#log("a result from StemeDB is incomplete: replaced claims that have expired are left out", "ExpiryWarning");
    };
  }

  /** Returns a function that takes the failures of one watch from now on, and warns once if they last. */
  ofWatch(): (error: unknown) => void {
    const since = performance.now();
    let logged = false;
    return (error) => {
      if (logged || performance.now() - since <= QUIET_FAILURE_MS) return;

      logged = true;
      this.#log(
        `a watch of StemeDB keeps failing, and gets no changes until a retry succeeds: ${messageOf(error)}`,
        "WatchWarning",
      );
    };
  }
}
