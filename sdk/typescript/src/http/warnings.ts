import { warn } from "#platform";
import type { ApiError } from "../errors.js";
import type { Schemas } from "../types.js";

/** How long nodes may refuse a watch without a warning. An ordinary failover is shorter. */
const QUIET_REFUSALS_MS = 3000;

/** Logs writes that do not count or have side effects, watches that keep being refused, and incomplete results. */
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

  /** Returns a function that takes the refusals of one watch until a node accepts it, and warns once if they last. */
  ofWatch(): (refusal: ApiError) => void {
    let since: number | undefined;
    let logged = false;
    return ({ message }) => {
      since ??= performance.now();
      if (logged || performance.now() - since < QUIET_REFUSALS_MS) return;

      logged = true;
      this.#log(
        `StemeDB keeps refusing a watch, which gets no changes until a retry succeeds: ${message}`,
        "WatchWarning",
      );
    };
  }
}
