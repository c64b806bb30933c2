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
   * Learns the name from the first answer that has one. A node that cannot serve, or that does not know the API key,
   * may be a stray one, and must not keep a new client from the others.
   */
  note(answer: Headers | undefined, refusal?: ApiError): void {
    if (refusal && (refusal.status >= 500 || refusal.status === 401)) return;
    this.#name ||= answer?.get(DATABASE_HEADER) ?? null;
  }
}

/** Chooses the error of a call that has met nodes of other databases. */
export class OtherDatabases {
  #refusal?: ApiError;
  #refusals = 0;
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
      this.#refusals++;
    } else {
      this.#elsewhere = failure;
    }

    const refusal = this.#refusal;
    if (!refusal || this.#elsewhere instanceof ApiError) return this.#elsewhere;
    if (this.#elsewhere) return Object.assign(refusal, { cause: this.#elsewhere });
    if (!this.hasPosition || this.#refusals < this.nodes) return refusal;

    const { detail, fix } = refusal.problem;
    return new ApiError({ status: 409, code: "history_mismatch", detail, fix }, refusal.endpoint);
  }
}

export function isOtherDatabase(failure: unknown): failure is ApiError {
  return failure instanceof ApiError && failure.code === "other_database";
}
