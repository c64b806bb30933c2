// What each kind of <form data-sign> signs and sends.
import { type Key, reference, type Schemas, signClaim, signVote, type Value } from "stemedb";
import { sentence } from "./dom.js";
import { confirmNewQuestion, sourceInUse } from "./names.js";
import { noteForNextPage } from "./notes.js";
import { api, SignedOut } from "./session.js";
import { signerAmong } from "./signers.js";

/** So much of a value shows its type. All of a long one might not fit into an address. */
const TYPED_CHARACTERS = 100;

type Form = Record<string, string | undefined>;

/** Returns the page to go to afterwards, or nothing to reload this one. */
type Action = (key: Key, form: Form) => Promise<string | undefined>;

export const actions: Record<string, Action> = {
  async vote(key, { hash = "", weight }) {
    // Votes within one second tie, and going back to a weight would repeat a stored vote.
    const timestamp = secondFor(`vote:${hash}`, weight);
    report(await api.vote(await signVote(key, { assertion_hash: hash, weight: Number(weight), timestamp })));
    return undefined;
  },

  async retract(key, { hash = "", reason, signers }) {
    if ((await api.get(hash)).superseded) return undefined; // a first click, or somebody else, has done it
    report(await api.retract(signerAmong(signers) ?? key, hash, { reason }));
    return undefined;
  },

  async restore(key, { hash = "", reason, signers }) {
    if (!(await api.get(hash)).superseded) return undefined;
    report(await api.restore(signerAmong(signers) ?? key, hash, { reason }));
    return undefined;
  },

  async claim(key, form) {
    const { value = "", type = "auto", quote, source_class, confidence, date } = form;
    if (!value) throw new Error("enter a value that is more than spaces");
    const dated = date ? await readDate(date) : undefined;
    if (form.exact === undefined) await confirmNewQuestion();
    const source_hash = await sourceInUse();
    const { subjects, predicates, sources } = await api.spellings({
      subjects: [form.subject ?? ""],
      predicates: [form.predicate ?? ""],
      sources: source_hash ? [] : [form.source ?? ""],
      exact: form.exact !== undefined,
      labels: "write",
    });
    const names = [...subjects, ...predicates, ...sources];
    const [subject = "", predicate = "", source = form.source] = names.map(({ use }) => use);
    const claim = await signClaim(key, {
      subject,
      predicate,
      value: await readValue(value, type === "auto" ? "" : type, { subject, predicate }),
      ...(source_hash ? { source_hash } : { source }),
      source_class: source_class as Schemas["SourceClass"],
      source_metadata: { source, quote: quote || undefined },
      confidence: confidence ? Number(confidence) : 0.8,
      // Going back to a value within a second would repeat an outdated claim, to no effect.
      timestamp: dated ?? secondFor("claim", form),
    });
    const stored = await api.assert(claim);
    report(stored, ...names.map(({ note }) => note));
    return `/console/claim/${stored.hash}`;
  },

  async name(key, { name }) {
    if (!name) throw new Error("enter a name");
    const agent = `agent:${key.agentId}`;
    const draft = { subject: agent, predicate: "name", value: name, source: agent, confidence: 0.8 };
    report(await api.assert(await signClaim(key, { ...draft, timestamp: secondFor("name", name) })));
    return `/console/agent/${key.agentId}`;
  },
};

/** Has the next page show all that the node has said about a write. Every action passes its response through here. */
function report(stored: Schemas["AssertResponse"], ...notes: (string | undefined)[]): void {
  unanswered = undefined;
  const { why_not, replaced = [], warnings = [], hint } = stored;
  const replacements = replaced.map(
    ({ object }) => `this replaces “${object.value}”, which you gave for the same source before`,
  );
  const outcome = why_not?.reason === "unchecked" ? "" : "this is stored, but does not count as it was meant: ";
  noteForNextPage(
    [...notes, ...replacements],
    [
      why_not ? `${outcome}${why_not.detail}. ${sentence(why_not.fix)}` : hint,
      ...warnings.map(({ message }) => message),
    ],
  );
}

/** The last write of this page, until the node has answered it. */
let unanswered: { content: string; second: number } | undefined;

/**
 * The current unix second, or a later one if this tab has used it already. A repeat after a lost response gets the same
 * one, so that it is the same record.
 */
function secondFor(purpose: string, fields: unknown): number {
  const content = JSON.stringify([purpose, fields]);
  if (unanswered?.content === content) return unanswered.second;

  const second = Math.max(Math.floor(Date.now() / 1000), Number(sessionStorage.getItem(purpose)) + 1);
  sessionStorage.setItem(purpose, String(second));
  unanswered = { content, second };
  return second;
}

/** Has the node read a field of the form, so that it takes whatever the command line takes. */
async function readField<T>(field: string, parameters: Record<string, string>): Promise<T> {
  const response = await fetch(`/console/state/names?${new URLSearchParams({ field, ...parameters })}`);
  if (response.redirected || response.status === 401) throw new SignedOut();
  if (!response.ok) throw new Error(`the node could not read the ${field} (status ${response.status}); try again`);

  const read: T & { problem?: string } = await response.json();
  if (read.problem) throw new Error(read.problem);
  return read;
}

/** Returns unix seconds. */
async function readDate(date: string): Promise<number> {
  const utc_offset = String(-new Date().getTimezoneOffset());
  return (await readField<{ timestamp: number }>("date", { date, utc_offset })).timestamp;
}

/** Without a type, the value takes that of its question. */
async function readValue(text: string, type: string, question: Record<string, string>): Promise<Value> {
  const beginning = text.slice(0, TYPED_CHARACTERS);
  type Read = { object: { type: string; value: Value } };
  const { object } = await readField<Read>("value", { ...question, value: beginning, type });

  if (object.type === "Reference") return reference(text);
  return object.type === "Text" || beginning !== text ? text : object.value;
}
