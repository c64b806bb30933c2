import { DefaultKeyring, setting } from "#platform";
import { Client, type ClientOptions } from "../client.js";
import { encodeClaim, type SignedClaim } from "../signing/claim.js";
import type { Signer } from "../signing/key.js";
import { type ClaimDraft, signClaim, signSupersession } from "../signing/sign.js";
import type { Value } from "../signing/value.js";
import type { Schemas } from "../types.js";
import { Explanation, Fact } from "./facts.js";
import { type Question, Scope } from "./scope.js";

export interface MemoryOptions extends ClientOptions {
  /** The nodes. By default `STEMEDB_URL`, or http://localhost:18180. `apiKey` defaults to `STEMEDB_API_KEY`. */
  url?: string | readonly string[];
  /** Names the key, which is made at first use and kept: in Node in a file, in a browser in IndexedDB. */
  agent?: string;
  /** A key to use instead. Edge runtimes need it, since they have nowhere to keep one. */
  key?: Signer;
  /** Separates users: subjects are stored as `scope/subject`, and only those are read. */
  scope?: string;
}

/** Further fields of the claim, such as `source_class`, `confidence` (by default 0.8) or `timestamp`. */
export type RememberOptions = Omit<ClaimDraft, "subject" | "predicate" | "value" | "source" | "source_hash">;

type Stored = Schemas["AssertResponse"];

/** Above this, the content defence quarantines the claims of agents with little trust. */
const DEFAULT_CONFIDENCE = 0.8;
const MAX_CORRECTED_AT_ONCE = 16;

/** The memory of one agent, shared with all agents that use the same cluster and scope. */
export class Memory {
  readonly client: Client;
  readonly #scope: Scope;
  readonly #agent: string;
  #key?: Signer;

  /** @param options the options, or just the URL */
  constructor(options: MemoryOptions | string = {}) {
    const { url, agent, key, scope, ...connection } = typeof options === "string" ? { url: options } : options;
    this.client = new Client(url ?? setting("STEMEDB_URL") ?? "http://localhost:18180", {
      readYourWrites: true,
      ...connection,
      apiKey: connection.apiKey ?? setting("STEMEDB_API_KEY"),
    });
    this.#scope = new Scope(scope);
    this.#agent = agent ?? "default";
    this.#key = key;
  }

  /** The key that signs, which is made when it is first needed. */
  async key(): Promise<Signer> {
    this.#key ??= await new DefaultKeyring().key(this.#agent);
    return this.#key;
  }

  /**
   * Signs and stores that `source` gives this value. What others said stays. If the status of the answer is
   * `quarantined`, the claim is hidden until somebody reviews it.
   */
  async remember(
    subject: string,
    predicate: string,
    value: Value,
    source: string,
    options?: RememberOptions,
  ): Promise<Stored> {
    const claim = await this.#nextClaim(this.#scope.question(subject, predicate), value, source, options);
    return this.#withinScope(await this.client.assert(claim));
  }

  /** Replaces everything that this agent has said on the question. */
  async correct(
    subject: string,
    predicate: string,
    value: Value,
    source: string,
    { reason, ...options }: RememberOptions & { reason?: string } = {},
  ): Promise<Stored> {
    const question = this.#scope.question(subject, predicate);
    const key = await this.key();
    const claim = await this.#nextClaim(question, value, source, options);
    const by = encodeClaim(claim).hash;
    const earlier = (await this.#ownHashes(question)).filter((hash) => hash !== by);
    const answer = await this.client.correct(key, claim, earlier.slice(0, MAX_CORRECTED_AT_ONCE), { reason });
    if (answer.status !== "quarantined") {
      for (const superseded of earlier.slice(MAX_CORRECTED_AT_ONCE)) {
        await this.client.supersede(await signSupersession(key, { superseded, by, type: "Replaces", reason }));
      }
    }
    return this.#withinScope(answer);
  }

  /** Retracts this agent's claims on the question, and returns how many there were. The history keeps them. */
  async forget(subject: string, predicate: string, options?: { reason?: string }): Promise<number> {
    const hashes = await this.#ownHashes(this.#scope.question(subject, predicate));
    for (const hash of hashes) await this.client.retract(await this.key(), hash, options);
    return hashes.length;
  }

  /** The answers that match the words best, whichever agent wrote them. */
  async recall(words: string, { limit = 10 } = {}): Promise<Fact[]> {
    const subject = this.#scope.prefix ? `${this.#scope.prefix}*` : undefined;
    const { hits } = await this.client.search({ q: words.trim() || undefined, subject, limit });
    return hits.map((hit) => new Fact(this.#scope, hit));
  }

  /** The answer to a question, with up to `limit` values and claims. */
  async explain(subject: string, predicate: string, { limit = 20 } = {}): Promise<Explanation> {
    const query = { ...this.#scope.question(subject, predicate), ...this.#scope.reading, limit };
    const [answer, page] = await Promise.all([this.client.skeptic(query), this.client.query(query)]);
    return new Explanation(this.#scope, answer, page.assertions);
  }

  /** Signs a claim that will be this agent's newest on the question. */
  async #nextClaim(
    question: Question,
    value: Value,
    source: string,
    options: RememberOptions = {},
  ): Promise<SignedClaim> {
    const key = await this.key();
    const draft: ClaimDraft = {
      ...options,
      ...question,
      value: this.#scope.storedValue(value),
      source,
      confidence: options.confidence ?? DEFAULT_CONFIDENCE,
      // Naming the agent keeps the claim its own: it could not correct one that it only co-signed.
      source_metadata: { ...options.source_metadata, source, agent: key.agentId.slice(0, 12) },
    };
    const claim = await signClaim(key, draft);
    if (options.timestamp !== undefined) return claim;

    // Going back to a value within a second would repeat an outdated claim, to no effect.
    const own = await this.client.query({ ...question, agent_id: key.agentId, include: "superseded", aliases: false });
    let timestamp = Math.max(claim.timestamp, own.assertions[0]?.timestamp ?? 0);
    const { hash } = encodeClaim({ ...claim, timestamp });
    if (own.assertions.some((earlier, i) => earlier.hash === hash && (i > 0 || earlier.superseded))) timestamp++;
    return timestamp === claim.timestamp ? claim : signClaim(key, { ...draft, timestamp });
  }

  /** The agent's current claims, without those that it only co-signed later. */
  async #ownHashes(question: Question): Promise<string[]> {
    const { agentId } = await this.key();
    const hashes = [];
    for await (const claim of this.client.all({ ...question, ...this.#scope.reading, agent_id: agentId })) {
      const signature = claim.signatures.find(({ agent_id }) => agent_id === agentId);
      if (signature?.log_index === claim.log_index) hashes.push(claim.hash);
    }
    return hashes;
  }

  /** Drops the warnings that name a subject of another scope. */
  #withinScope(answer: Stored): Stored {
    answer.warnings &&= answer.warnings.filter(
      ({ field, existing }) => field !== "subject" || existing.every((name) => this.#scope.contains(name)),
    );
    return answer;
  }
}
