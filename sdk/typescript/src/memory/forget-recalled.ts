// Forgetting the results of a recall.
import { refuse } from "../signing/fields.js";
import type { Author } from "./author.js";
import { Fact } from "./facts.js";
import {
  advising,
  backsOtherFacts,
  conclusionsIfAny,
  type ForgetFactOptions,
  type Forgotten,
  forget,
  readPlan,
  type Selection,
} from "./forgetting.js";

/** Forgets each result in turn, and reports on all together. The node takes a passage for its whole message. */
export async function forgetRecalled(
  author: Author,
  recalled: Fact | readonly Fact[],
  options: ForgetFactOptions,
): Promise<Forgotten> {
  const { scope } = author;
  const facts = [recalled].flat();
  for (const fact of facts) {
    if (!(fact instanceof Fact)) {
      refuse("invalid_option", "subject", "give a subject and a predicate, or results of recall");
    }
    if (fact.scope !== scope.prefix) {
      refuse(
        "subject_invalid",
        "subject",
        "it was recalled in another scope; forget it with the memory that recalled it",
      );
    }
  }
  // Messages go first, so that no fact is reported as still being in one that goes too.
  facts.sort((a, b) => Number(b.passage) - Number(a.passage));
  const requests = facts.map(({ subject, predicate, alone, matched, passage }): Selection => {
    const value = alone && matched && !passage ? scope.storedValue(matched.value) : undefined;
    return { subject: scope.prefix + subject, predicate, value, other_facts: options.otherFacts || undefined };
  });
  if (options.erase && !options.otherFacts) await allowEachOther(author, requests);

  const reports: Forgotten[] = [];
  const gone = new Set<string>();
  for (const what of requests) reports.push(await forget(author, what, options, gone));
  const others = new Map(reports.flatMap((each) => each.others).map((other) => [other.hash, other]));
  const replies = new Map(reports.flatMap((each) => each.replies ?? []).map((reply) => [reply.hash, reply]));
  const repeated = {
    replies: [...replies.values()].filter(({ hash }) => !gone.has(hash)),
    more_replies: reports.some((each) => each.more_replies),
  };
  const derived = new Map(reports.flatMap((each) => each.conclusions ?? []).map((each) => [each.hash, each]));
  const conclusions = [...derived.values()].filter(({ hash }) => !gone.has(hash));
  const more = reports.some((each) => each.more_conclusions);
  return {
    ...conclusionsIfAny(conclusions, more),
    ...(options.erase ? repeated : {}),
    count: reports.reduce((sum, { count }) => sum + count, 0),
    others: [...others.values()].filter(({ hash }) => !gone.has(hash)),
    texts: [...new Set(reports.flatMap(({ texts }) => texts))],
    restored: [...new Set(reports.flatMap(({ restored }) => restored))].filter((hash) => !gone.has(hash)),
  };
}

/** Stops before the first of some erasures if one takes a fact that none of them asks for. */
async function allowEachOther(author: Author, requests: Selection[]): Promise<void> {
  const asked = new Set<string>();
  const refusals: { error: unknown; others: string[] }[] = [];
  for (const what of requests) {
    const others: string[] = [];
    const { pages } = await readPlan(author, { ...what, erase: true }).catch((error) => {
      if (!backsOtherFacts(error)) throw error;
      refusals.push({ error, others });
      what.other_facts = true;
      return readPlan(author, { ...what, erase: true });
    });

    others.push(...pages.flatMap((page) => page.other_facts ?? []));
    for (const hash of pages.flatMap((page) => page.claims)) if (!others.includes(hash)) asked.add(hash);
  }

  const refusal = refusals.find(({ others }) => others.some((hash) => !asked.has(hash)));
  if (refusal) advising("forget(found, { erase: true, otherFacts: true })")(refusal.error);
}
