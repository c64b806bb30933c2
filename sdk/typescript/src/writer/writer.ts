import { utf8ToBytes } from "@noble/hashes/utils.js";
import { defaultKey, setting } from "#platform";
import { ApiError, messageOf, NodeTooOldError, StemeDBError, ValidationError } from "../errors.js";
import { MAX_BYTES, MAX_CLAIMS, sendBatch } from "../http/batch.js";
import type { CallOptions, Transport } from "../http/transport.js";
import { sourceHash } from "../signing/claim.js";
import { members, refuse, string } from "../signing/fields.js";
import type { Signer } from "../signing/key.js";
import { signatureOf, unixSeconds } from "../signing/sign.js";
import type { Schemas } from "../types.js";
import { type Condition, checkSize, conditionOf, uncounted } from "./condition.js";
import { ChangedSinceError, conclude, explain, WriteError, type Written, writtenOf } from "./results.js";
import { type Row, type SetOptions, Statement } from "./statement.js";

export interface WriterOptions {
  /** Anecdotal by default. */
  source_class?: Schemas["SourceClass"];
  /** In Node, the default is the key in `STEMEDB_SIGNING_KEY`. All replicas of a service must use the same one. */
  key?: Signer;
}

type Results = Map<Statement, Written>;

const MAX_SOURCE_BYTES = 2048;

/**
 * Writes facts for one signer on one source. Each value or list replaces what that signer, or one of its predecessor
 * keys, has said before. `Client.writer` returns one.
 */
export class Writer {
  readonly #transport: Transport;
  readonly #source: string;
  readonly #sourceHash: string;
  readonly #sourceClass?: Schemas["SourceClass"];
  readonly #key: Promise<Signer>;

  constructor(transport: Transport, source: string, options: WriterOptions) {
    members(options, [], ["source_class", "key"]);
    const bytes = utf8ToBytes(string(source, "source")).length;
    if (bytes === 0 || bytes > MAX_SOURCE_BYTES)
      refuse("source_invalid", "source", `give 1 to ${MAX_SOURCE_BYTES} bytes`);
    if (!options.key && !setting("STEMEDB_SIGNING_KEY")) {
      const fix = "pass key, or set STEMEDB_SIGNING_KEY to the output of `openssl rand -hex 32`";
      refuse("missing_field", "key", `a writer needs a signing key, the same in all replicas; ${fix}`);
    }

    this.#transport = transport;
    this.#source = source;
    this.#sourceHash = sourceHash(source);
    this.#sourceClass = options.source_class;
    this.#key = Promise.resolve(options.key ?? defaultKey(source));
    this.#key.catch(() => {}); // each write reports a key that cannot be read
  }

  /** States that the source gives this value or list, and no other. It fails as `setMany` does. */
  async set(
    subject: string,
    predicate: string,
    value: Row["value"],
    { signal, timeoutMs, warn, unchanged_since, cluster_id, ...options }: SetOptions & Condition & CallOptions = {},
  ): Promise<Written> {
    const call = { signal, timeoutMs, warn, unchanged_since, cluster_id };
    const [result] = await this.setMany([{ ...options, subject, predicate, value }], call);
    return result as Written;
  }

  /**
   * States that the source gives no value any more, so that other sources answer. The signer's denials and announced
   * periods stay, and `standing` names them.
   */
  unset(subject: string, predicate: string, options?: SetOptions & Condition & CallOptions): Promise<Written> {
    return this.set(subject, predicate, [], options);
  }

  /**
   * Sets any number of rows in their order, and returns a result for each. With `unchanged_since`, they are one
   * transaction.
   * @throws ValidationError for an invalid row, before anything is sent
   * @throws ChangedSinceError if the condition does not hold
   * @throws WriteError if a row is refused or quarantined, cannot replace another key's value, or a request fails
   */
  async setMany(rows: Iterable<Row>, options?: Condition & CallOptions): Promise<Written[]> {
    const condition = conditionOf(options ?? {});
    const now = unixSeconds();
    const statements = [...rows].map((row, number) => this.#statement(row, number, now, condition !== undefined));
    if (condition) return uncontradicted(statements, await this.#transact(statements, condition, options));

    const results: Written[] = [];
    try {
      for (const request of requests(statements)) results.push(...(await this.#write(request, options)));
    } catch (cause) {
      if (cause instanceof NodeTooOldError && results.length === 0) throw cause;
      const message = `row ${results.length} and those after it may not be stored: ${messageOf(cause)}`;
      throw new WriteError(codeOf(cause), message, results, { cause });
    }

    for (const [row, { failure }] of results.entries()) {
      if (!failure) continue;
      const code = failure.code ?? failure.status;
      throw new WriteError(code, `row ${row} ${statements[row]?.question}: ${code}: ${explain(failure)}`, results);
    }
    return uncontradicted(statements, results);
  }

  #statement(row: Row, number: number, now: number, conditional: boolean): Statement {
    try {
      return new Statement(row, this.#source, this.#sourceHash, this.#sourceClass, now, conditional);
    } catch (error) {
      if (error instanceof ValidationError) error.message += ` (row ${number})`;
      throw error;
    }
  }

  /** Stores the statements of one request, and then once more those that need it. */
  async #write(statements: Statement[], options?: CallOptions): Promise<Written[]> {
    const results: Results = new Map();
    await this.#send(statements, results, options);
    const unchecked = statements.filter((each) => results.get(each)?.why_not?.reason === "unchecked");
    const { endpoints } = this.#transport;
    if (unchecked.length > 0) endpoints.leave(endpoints.preferred); // the node may be behind
    await this.#send(unchecked, results, options);

    const stored = statements.filter((each) => !results.get(each)?.failure);
    const redated = redateBlocked(stored, (each) => results.get(each)?.why_not);
    await this.#send(redated, results, options);
    return this.#finish(results, options);
  }

  /** Stores all statements under a condition, or none. */
  async #transact(statements: Statement[], condition: Condition, options?: CallOptions): Promise<Written[]> {
    checkSize(statements);

    try {
      return this.#finish(await this.#sendPastFasterClock(statements, condition, options), options);
    } catch (cause) {
      throw cause instanceof NodeTooOldError ? cause : transactionError(statements, cause);
    }
  }

  /** Sends a transaction, and all of it once more if only a faster clock is in its way. */
  async #sendPastFasterClock(statements: Statement[], condition: Condition, options?: CallOptions): Promise<Results> {
    const results: Results = new Map();
    try {
      await this.#send(statements, results, options, condition);
    } catch (error) {
      const blocked = uncounted(statements, error);
      if (blocked.length === 0 || blocked.some(([{ dated }, why]) => dated || why.reason !== "slower_clock"))
        throw error;

      const reasons = new Map(blocked);
      redateBlocked(statements, (each) => reasons.get(each));
      await this.#send(statements, results, options, condition);
    }
    return results;
  }

  /** Decides which rows count, and warns of the others. */
  #finish(results: Results, options?: CallOptions): Written[] {
    for (const [statement, result] of results) {
      conclude(statement, result);
      const throws = result.failure || result.why_not?.reason === "other_signer";
      if (!throws) this.#transport.warnings.note(result, options);
    }
    return [...results.values()];
  }

  async #send(statements: Statement[], results: Results, options?: CallOptions, condition?: Condition): Promise<void> {
    if (statements.length === 0) return;

    const key = await this.#key;
    const claims: string[] = [];
    for (const each of statements) {
      for (const [i, claim] of each.claims.entries()) {
        const signature = await signatureOf(key, each.hashes[i] ?? "");
        claims.push(JSON.stringify({ ...claim, signatures: [signature], source: this.#source }));
      }
    }

    // Nodes that do not know complete values or conditions refuse the parameters, and so store nothing.
    const batch = await sendBatch(this.#transport, claims, { ...options, query: { standing: true, ...condition } });
    for (const each of statements) {
      results.set(each, writtenOf(each, batch.results.splice(0, each.claims.length), batch.index));
    }
  }
}

function codeOf(error: unknown): string {
  return error instanceof StemeDBError ? error.code : "batch_interrupted";
}

/** Returns the results of stored rows, unless another signer says something else beside one. */
function uncontradicted(statements: Statement[], results: Written[]): Written[] {
  for (const [row, { why_not: why }] of results.entries()) {
    if (why?.reason !== "other_signer") continue;
    const problem = `the row is stored, but ${why.detail}; ${why.fix}`;
    throw new WriteError(why.reason, `row ${row} ${statements[row]?.question}: ${why.reason}: ${problem}`, results);
  }
  return results;
}

/** Says why a conditional write has failed, in terms of its rows. */
function transactionError(statements: Statement[], cause: unknown): WriteError {
  const code = codeOf(cause);
  if (!(cause instanceof ApiError) || cause.status >= 500) {
    return new WriteError(code, `either all rows are stored or none: ${messageOf(cause)}`, [], { cause });
  }
  if (code === "changed_since") return new ChangedSinceError(cause);

  const [blocked] = uncounted(statements, cause);
  if (!blocked) return new WriteError(code, cause.message, [], { cause });

  const [statement, { detail, fix }] = blocked;
  const where = `row ${statements.indexOf(statement)} ${statement.question}`;
  return new WriteError(code, `${where}: ${code}: ${detail}; ${fix}`, [], { cause });
}

/** Groups statements into requests, so that no list is split. */
function* requests(statements: Statement[]): Generator<Statement[]> {
  let request: Statement[] = [];
  let claims = 0;
  let size = 0;
  for (const each of statements) {
    if (claims + each.claims.length > MAX_CLAIMS || size + each.size > MAX_BYTES) {
      yield request;
      request = [];
      claims = 0;
      size = 0;
    }

    request.push(each);
    claims += each.claims.length;
    size += each.size;
  }
  yield request;
}

/**
 * Finds the undated statements that a faster clock is in the way of, and dates them so that they win. Later statements
 * on their questions move with them, to keep the order of the rows.
 */
function redateBlocked(statements: Statement[], reasonOf: (statement: Statement) => Written["why_not"]): Statement[] {
  const redated: Statement[] = [];
  const winsAt = new Map<string, number>();
  for (const statement of statements) {
    if (statement.dated) continue;

    const why = reasonOf(statement);
    const needed = why?.reason === "slower_clock" ? why.wins_at : undefined;
    const timestamp = Math.max(winsAt.get(statement.question) ?? 0, needed ?? 0);
    if (timestamp === 0) continue;

    winsAt.set(statement.question, timestamp);
    statement.makeClaims(timestamp);
    redated.push(statement);
  }
  return redated;
}
