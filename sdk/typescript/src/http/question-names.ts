// Checking the claims in a node's plan against a question.
import { ValidationError } from "../errors.js";
import { encodeClaim } from "../signing/claim.js";
import type { Answer, Query } from "../types.js";

/** What `QuestionNames` needs of a client. */
export interface NameReader {
  skeptic(query: Query<"/v1/skeptic">): Promise<Answer<"/v1/skeptic">>;
  predicates(query: Query<"/v1/predicates">): Promise<Answer<"/v1/predicates">>;
}

interface Question {
  subject: string;
  predicate: string;
}

/** Remembers the names for which aliases were read, with those aliases. */
export class QuestionNames {
  readonly #subjects = new Map<string, string[]>();
  readonly #predicates = new Map<string, string[]>();

  constructor(private readonly client: NameReader) {}

  /** Another name must be an alias that ordinary reads follow too. */
  async isOn(claim: Question, { subject, predicate }: Question): Promise<boolean> {
    if (claim.subject !== subject && !this.#subjects.has(subject)) {
      const { explanation } = await this.client.skeptic({ subject, predicate, limit: 1 });
      this.#subjects.set(subject, explanation.aliases ?? []);
    }
    if (claim.predicate !== predicate && !this.#predicates.has(predicate)) {
      const description = (await this.client.predicates({ name: predicate })).predicates[0]?.description;
      this.#predicates.set(predicate, description ? [description.name, ...(description.aliases ?? [])] : []);
    }
    const subjects = [subject, ...(this.#subjects.get(subject) ?? [])];
    const predicates = [predicate, ...(this.#predicates.get(predicate) ?? [])];
    return subjects.includes(claim.subject) && predicates.includes(claim.predicate);
  }
}

/** The hash of a claim in a plan, unless it is invalid. */
export function hashOf(claim: unknown): string | undefined {
  try {
    return encodeClaim(claim).hash;
  } catch (error) {
    if (error instanceof ValidationError) return undefined;
    throw error;
  }
}
