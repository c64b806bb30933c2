// Staying with one database, and passing the nodes of others by.
import { ApiError } from "../errors.js";

export const DATABASE_HEADER = "X-Stemedb-Database";

/** The database that a client stays with: the first one that has answered it. */
export class OwnDatabase {
  #name: string | null = null;

  /** Names the database in a request, so that any other one refuses it. */
  addTo(request: Headers): void {
    if (this.#name) request.set(DATABASE_HEADER, this.#name);
  }

  /**
   * Learns the name from the first answer that has one. A node that cannot serve, or that has not accepted the API key,
   * may be a stray one, and must not keep a new client from the others.
   */
  note(path: string, answer: Headers | undefined, refusal?: ApiError): void {
    if (!path.startsWith("/v1/") || path === "/v1/health") return; // these may need no key
    if (refusal && (refusal.status >= 500 || refusal.status === 401)) return;
    this.#name ||= answer?.get(DATABASE_HEADER) ?? null;
  }
}

/** Chooses the error of a call that has met nodes of other databases. */
export class OtherDatabases {
  #refusal?: ApiError;
  /** The nodes that have refused. One may do so repeatedly while another is skipped. */
  readonly #refusedBy = new Set<string>();
  /** The last failure of any other kind. */
  #elsewhere?: unknown;

  /** @param hasPosition whether the caller has named a place in the log of one cluster */
  constructor(
    private readonly hasPosition: boolean,
    private readonly nodes: number,
  ) {}

  /**
   * Takes the failure of an attempt, and returns the error with which the call would end now. A refusal by the client's
   * own database says most, and silence says least.
   */
  report(failure: unknown): unknown {
    if (isOtherDatabase(failure)) {
      this.#refusal = failure;
      this.#refusedBy.add(failure.endpoint);
    } else {
      this.#elsewhere = failure;
    }

    const refusal = this.#refusal;
    if (!refusal || this.#elsewhere instanceof ApiError) return this.#elsewhere;
    if (this.#elsewhere) return Object.assign(refusal, { cause: this.#elsewhere });
    return this.hasPosition && this.#refusedBy.size >= this.nodes ? lostPosition(refusal) : refusal;
  }
}

/** The connections of a watch that other databases have refused in a row, over any number of calls. */
export class WatchRefusals {
  /** The node of each refusal. */
  #refusedBy: string[] = [];

  constructor(
    private readonly attempts: number,
    private readonly nodes: number,
  ) {}

  /** Takes the failure of a connection, and throws once the database seems to be replaced. */
  note(failure: unknown): void {
    if (!isOtherDatabase(failure)) {
      this.clear();
      return;
    }

    this.#refusedBy.push(failure.endpoint);
    const allRefused = new Set(this.#refusedBy).size >= this.nodes;
    if (allRefused && this.#refusedBy.length >= this.attempts) throw lostPosition(failure);
  }

  clear(): void {
    this.#refusedBy = [];
  }
}

/** The error for a position when only other databases answer. */
function lostPosition({ problem: { detail, fix }, endpoint }: ApiError): ApiError {
  return new ApiError({ status: 409, code: "history_mismatch", detail, fix }, endpoint);
}

export function isOtherDatabase(failure: unknown): failure is ApiError {
  return failure instanceof ApiError && failure.code === "other_database";
}
