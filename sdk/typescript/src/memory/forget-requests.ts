// Carrying out what people ask to forget in a conversation.
import { encodeClaim } from "../signing/claim.js";
import { cosign } from "../signing/sign.js";
import type { Schemas } from "../types.js";
import type { Author } from "./author.js";
import { show } from "./facts.js";
import { type Forgotten, forget, type StillStated } from "./forgetting.js";
import type { RememberedText } from "./text-result.js";

/** Nodes rely on these words. */
const ASKED_TO_FORGET = "a person asked to forget it";

/** All requests are stored first, so that a later call can finish them. */
export async function forgetRequested(author: Author, drafts: Schemas["PreparedAssertion"][], result: RememberedText) {
  const { client, scope, key } = author;
  for (const draft of drafts)
    await client.request("post", "/v1/assert", { body: await cosign(key, draft), warn: false });

  for (const draft of drafts) {
    const { predicate } = draft;
    const request = encodeClaim(draft).hash;
    const gone = new Set<string>();
    const passages: string[] = [];
    const what = { subject: draft.subject, predicate, request };
    const left = await forget(author, what, { reason: ASKED_TO_FORGET }, gone, passages);

    const subject = scope.shownName(draft.subject);
    const claims = [...gone].filter((hash) => hash !== request);
    if (claims.length > 0) {
      result.forgotten ??= [];
      result.forgotten.push({ subject, predicate, value: scope.shownValue(draft.object), claims, passages });
    }

    const counts = `facts: ${claims.length - passages.length}, passages: ${passages.length}`;
    const note = `a person asked to forget a value of ${show(subject)} ${show(predicate)}`;
    result.notes.push(`${note} (retracted ${counts})`, ...whatIsLeft(left));
  }
}

function whatIsLeft({ others, conclusions = [], texts, more_replies }: Forgotten): string[] {
  const stated = ({ source, denies, subject, predicate, value }: StillStated) =>
    `${show(source)} still ${denies ? "denies" : "states"} ${subject} ${predicate} = ${show(value)}`;
  return [
    ...others.map(stated),
    ...conclusions.map((each) => `${stated(each)}, which was derived from it`),
    ...(more_replies ? ["there are too many passages to name every reply that repeats it"] : []),
    ...texts.map((id) => `the text ${id} still says it; forgetText forgets that whole text or conversation`),
  ];
}
