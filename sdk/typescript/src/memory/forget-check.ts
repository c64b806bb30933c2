// Checking that the node's records for forgetting are about what was asked for. The node alone decides which names are
// aliases, and which values count as the same.
import type { Client } from "../client.js";
import { VerificationError } from "../errors.js";
import { hashOf, QuestionNames } from "../http/question-names.js";
import { unixSeconds } from "../signing/sign.js";
import type { Schemas } from "../types.js";
import { PASSAGE } from "./facts.js";
import type { Scope } from "./scope.js";

type Planned = Schemas["ForgetRecord"];
type Content = Planned["claim"];

const FAULTY = "the node's plan for forgetting is faulty, so nothing was signed";
const MAX_CLOCK_DIFFERENCE = 24 * 60 * 60;
const TEXT_ID_DIGITS = 16;
/** The end of the subject of a passage. */
const PLACE = /text:([0-9a-f]{16})#([0-9]+)$/;

/** Compares the pages of a plan with its request. */
export class Checker {
  readonly #names: QuestionNames;

  constructor(
    client: Client,
    private readonly scope: Scope,
    private readonly request: Schemas["ForgetRequest"],
  ) {
    this.#names = new QuestionNames(client);
  }

  /** @throws VerificationError unless every record of the page may be signed */
  async check({ records = [], claims }: Schemas["ForgetResponse"]): Promise<void> {
    const retracted = new Set<string>();
    for (const record of records) {
      const problem = await this.#problem(record);
      const claim = record.superseded.slice(0, 12);
      if (problem) throw new VerificationError(`${FAULTY}: the record for claim ${claim} ${problem}`);
      if (record.type === "Retracts") retracted.add(record.superseded);
    }
    const expected = new Set(this.request.erase ? [] : claims);
    if (retracted.size !== expected.size || [...retracted].some((hash) => !expected.has(hash))) {
      throw new VerificationError(`${FAULTY}: it does not retract the claims that it should`);
    }
  }

  async #problem(record: Planned): Promise<string | undefined> {
    const { type, claim, replacement } = record;
    if (hashOf(claim) !== record.superseded) return "shows another claim";
    if (!(Math.abs(record.timestamp - unixSeconds()) <= MAX_CLOCK_DIFFERENCE)) {
      return "is dated more than a day from now; check the clocks here and on the node";
    }
    if (!this.scope.contains(claim.subject)) return "is outside the scope";
    if (!["Retracts", "Restores", "Replaces"].includes(type)) return "has an unexpected type";
    if (Boolean(replacement) !== (type === "Replaces") || (replacement && !onlyLacksPeriod(replacement, claim))) {
      return "has an unexpected replacement";
    }
    return (await this.#isAskedFor(record)) ? undefined : "is not about what was to be forgotten";
  }

  /** A claim may come back only on a question that the forgotten text is about. */
  async #isAskedFor({ type, claim, cause }: Planned): Promise<boolean> {
    const { subject, predicate, all, request } = this.request;
    if (request && subject && predicate) {
      // A person's request also takes the messages with the value.
      if (claim.predicate !== PASSAGE) return this.#names.isOn(claim, { subject, predicate });
      return type === "Retracts" && Boolean(claim.source_metadata?.["stemedb:message"]);
    }
    if (type !== "Retracts") return cause !== undefined && this.#isOfText(cause) && this.#names.isOn(claim, cause);
    if (subject && predicate && !this.#isOfMessage(claim)) return this.#names.isOn(claim, { subject, predicate });
    return all || this.#isOfText(claim);
  }

  #isOfText(claim: Content): boolean {
    return claim.source_hash.slice(0, TEXT_ID_DIGITS) === this.request.text || this.#isOfMessage(claim);
  }

  /** Whether a claim is of the same message as the named passage, or drawn from its text. */
  #isOfMessage(claim: Content): boolean {
    const [, text, number] = PLACE.exec(this.request.subject ?? "") ?? [];
    if (this.request.predicate !== PASSAGE || claim.source_hash.slice(0, TEXT_ID_DIGITS) !== text) return false;
    if (claim.predicate !== PASSAGE) return Boolean(claim.derived_from?.length);
    const { first, last } = Object(claim.source_metadata?.["stemedb:message"]);
    return first <= Number(number) && Number(number) <= last;
  }
}

/**
 * Whether a replacement is the old claim without its period of validity. It may have another count in `again`, which
 * tells it from an equal claim that was withdrawn.
 */
function onlyLacksPeriod(replacement: Content, old: Content): boolean {
  const { valid_from: _from, valid_until: _until, again: _again, ...metadata } = old.source_metadata ?? {};
  const again = replacement.source_metadata?.again;
  const expected = hashOf({ ...old, source_metadata: typeof again === "number" ? { ...metadata, again } : metadata });
  return !replacement.signatures?.length && hashOf(replacement) === expected;
}
