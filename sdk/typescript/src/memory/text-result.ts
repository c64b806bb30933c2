// What became of a text, its passages and the claims in it.
import type { Value } from "../signing/value.js";
import type { Schemas } from "../types.js";

export interface ExtractedClaim {
  hash: string;
  subject: string;
  predicate: string;
  value: Value;
  denies: boolean;
  action: "add" | "also" | "contradict" | "update";
  quote: string;
  /** The hashes of the passages that the quotation is in. */
  passages: string[];
  /** The hashes of the agent's claims that it withdrew. */
  replaced: string[];
  status: string;
}

export interface StoredPassage {
  hash: string;
  text: string;
  /** `created`, `exists` or `quarantined`. */
  status: string;
  /** What the content defence found, such as `prompt_injection`. */
  flags: string[];
}

/** A value that a person has asked to forget. It was retracted, and is still in the history. */
export interface ForgottenValue {
  subject: string;
  predicate: string;
  value: Value;
  /** The hashes of the retracted claims and passages. */
  claims: string[];
  /** The subjects of those passages, whose predicate is `stemedb:passage`. */
  passages: string[];
}

/** What became of a text. `forgetText` takes it, or its `id`. */
export interface RememberedText {
  id: string;
  /** Of a conversation, the new ones. */
  passages: StoredPassage[];
  claims: ExtractedClaim[];
  /** What was quarantined or left out, and why. */
  notes: string[];
  /** False if the model failed on some of the passages. */
  complete: boolean;
  /** What people have asked to forget, if anything. */
  forgotten?: ForgottenValue[];
}

export function noteFindings(
  name: string,
  stored: { status: string; findings?: Schemas["Finding"][] },
  to: RememberedText,
) {
  const flags = [...new Set(stored.findings?.map(({ code }) => code))].sort();
  const found = flags.length > 0 ? ` (${flags.join(", ")})` : "";
  if (stored.status === "quarantined") to.notes.push(`${name} is quarantined${found}, and hidden until it is reviewed`);
  return flags;
}
