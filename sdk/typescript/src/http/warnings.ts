import { warn } from "#platform";
import type { ApiError } from "../errors.js";
import type { Schemas } from "../types.js";

/** How long nodes may refuse a watch without a warning. An ordinary failover is shorter. */
const QUIET_REFUSALS_MS = 3000;

/** The members by which a response says that it is incomplete. */
interface Marks {
  expired?: boolean;
  thinned?: readonly unknown[];
  notes?: readonly string[];
}

// Names may stand anywhere in a note but at its end.
const GAPS: { gap: string; type: string; isIn: (marks: Marks) => unknown }[] = [
  {
    gap: "rows or values may be missing or out of order, because their history at that time has expired",
    type: "TableWarning",
    isIn: ({ expired, notes }) => expired || notes?.some((note) => note.endsWith("has expired")),
  },
  {
    gap: "some cells are truncated, so they rest on only the newest claims",
    type: "TableWarning",
    isIn: ({ notes }) => notes?.some((note) => /only the newest \d+ claims$/.test(note)),
  },
  {
    gap: "some rows match only by a tie, so their value may not meet the condition",
    type: "TableWarning",
    isIn: ({ notes }) => notes?.some((note) => note.endsWith("only by a tie with a value that does not")),
  },
  {
    gap: "replaced claims that have expired are left out",
    type: "ExpiryWarning",
    isIn: ({ thinned }) => thinned?.length,
  },
];

/** The marks that a file has in its headers. An export has only what follows the log index `since`. */
export function marksOfFile(headers: Headers, since = 0): Marks {
  const quoted = headers.get("X-Stemedb-Note")?.match(/"(?:[^"\\]|\\.)*"/g) ?? [];
  const completeFrom = headers.get("X-Stemedb-Complete-From") ?? "0";
  return {
    notes: quoted.map((note) => note.slice(1, -1)),
    thinned: since < Number.parseInt(completeFrom, 10) ? [completeFrom] : [],
  };
}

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

  /**
   * Returns a function that takes the responses of one read, and warns once of each thing that they lack. Whatever hands
   * on less than a whole response, such as its rows or a file, passes it there.
   */
  ofGaps(options?: { warn?: boolean }): (marks: Marks) => void {
    const logged = new Set<string>();
    return (marks) => {
      for (const { gap, type, isIn } of GAPS) {
        if (options?.warn === false || logged.has(gap) || !isIn(marks)) continue;

        logged.add(gap);
        this.#log(`a result from StemeDB is incomplete: ${gap}`, type);
      }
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
