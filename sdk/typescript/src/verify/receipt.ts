// Offline checks of a receipt (docs/use/receipts.md).
import { hexToBytes, utf8ToBytes } from "@noble/hashes/utils.js";
import { messageOf, VerificationError } from "../errors.js";
import { hashContent } from "../signing/cbor.js";
import { canonicalJson } from "../signing/json.js";
import type { Schemas } from "../types.js";
import { lineOf, verifyKeyChange } from "./key-changes.js";
import {
  countSignature,
  isOwnerless,
  type SignatureCounts,
  STORED,
  verifyClaim,
  verifyEntry,
  verifySignature,
} from "./signatures.js";

type Receipt = Schemas["Receipt"];
type NodeKeys = Schemas["NodeKeysResponse"] | readonly string[];

export interface ReceiptReport extends SignatureCounts {
  claims: number;
  votes: number;
}

const STATEMENT_CONTEXT = "stemedb 2026 answer receipt v1";
const EVIDENCE_CONTEXT = "stemedb 2026 receipt evidence v1";
const MAX_CLAIMS = 1000;

const digest = (context: string, value: unknown) => hashContent(context, utf8ToBytes(canonicalJson(value)));

function check(condition: unknown, fault: string): asserts condition {
  if (!condition) throw new Error(fault);
}

/**
 * Checks that a node of the cluster signed the answer, that the evidence is what it named, and that every claim and
 * vote is authentic and belongs to the question. It does not run the lens again;
 * `stemectl answer verify-receipt` does.
 *
 * @param nodeKeys the answer of `client.nodeKeys()`, saved while you trusted the cluster, or just the keys
 * @throws VerificationError
 */
export async function verifyReceipt(receipt: Receipt, nodeKeys: NodeKeys): Promise<ReceiptReport> {
  try {
    check(receipt?.statement && receipt.evidence, "expected the `receipt` of an answer asked for with `receipt: true`");
    await checkStatement(receipt, nodeKeys);
    const report = { claims: 0, votes: 0, signatures: 0, legacy: 0, ownerless: 0 };
    await checkClaims(receipt, report);
    await checkVotes(receipt, report);
    if ("cluster_id" in nodeKeys) checkRevocations(receipt, nodeKeys.revoked ?? []);
    return report;
  } catch (cause) {
    throw new VerificationError(`invalid receipt: ${messageOf(cause)}`, { cause });
  }
}

async function checkStatement({ statement, evidence, node_key, signature }: Receipt, nodeKeys: NodeKeys) {
  check(nodeKeys, "pass the keys of the cluster's nodes, from client.nodeKeys()");
  check(
    [1, 2, 3, 4, 5, 6, 7, 8, 9].includes(statement.version),
    `version ${statement.version} is unknown; a newer SDK may know it`,
  );
  if ("cluster_id" in nodeKeys) check(nodeKeys.cluster_id === statement.cluster_id, "it is from another cluster");
  const trusted = "cluster_id" in nodeKeys ? nodeKeys.keys.map(({ key }) => key) : nodeKeys;
  check(trusted.includes(node_key), `${node_key} is not a key of the cluster's nodes`);
  await verifySignature(node_key, hexToBytes(digest(STATEMENT_CONTEXT, statement)), signature);
  check(digest(EVIDENCE_CONTEXT, evidence) === statement.evidence_hash, "the evidence is not what the statement names");
  check(
    statement.at < (statement.settled?.valid_until ?? Infinity),
    "its decision has ended by the time of the answer",
  );
  for (const scores of ["trust", "truth"] as const) {
    const named = /[^0]/.test(statement[`${scores}_hash`] ?? "");
    check(named === Boolean(evidence[scores]), `only one of statement and evidence has ${scores} scores`);
  }
}

async function checkClaims({ statement, evidence }: Receipt, report: ReceiptReport) {
  const listed = statement.claims;
  check(listed.length <= MAX_CLAIMS, `it lists more than ${MAX_CLAIMS} claims`);
  check(listed.length === evidence.claims.length, "statement and evidence have different numbers of claims");
  check(new Set(listed).size === listed.length, "a claim is listed twice");
  const subjects = statement.names?.length ? statement.names : [statement.subject];
  const predicates = [statement.predicate, statement.description?.name, ...(statement.description?.aliases ?? [])];
  for (const succession of evidence.successions ?? []) await verifyKeyChange("succession", succession);
  const agentKeys = lineOf(String(statement.parameters?.agent_id), evidence.successions ?? []);
  for (const [i, claim] of evidence.claims.entries()) {
    const which = `claim ${i + 1}`;
    const previous = evidence.claims[i - 1] ?? claim;
    check((await verifyClaim(claim, STORED)) === listed[i], `${which} is not the one that is listed`);
    check(subjects.includes(claim.subject) && predicates.includes(claim.predicate), `${which} is on another question`);
    check(!claim.void, `${which} is void, because its signing key is revoked`);
    check(matchesFilters(claim, statement, agentKeys), `${which} does not match the filters of the question`);
    check(
      (previous.timestamp - claim.timestamp || previous.log_index - claim.log_index) >= 0,
      `${which} is out of order`,
    );
    for (const signature of claim.signatures) countSignature(report, signature);
    report.claims++;
  }
}

function checkRevocations({ statement, evidence }: Receipt, revoked: readonly Schemas["VoidKey"][]) {
  const signatures = [
    ...evidence.claims.flatMap((claim) => claim.signatures),
    ...(evidence.editions ?? []),
    // A vote does not say where it is in the log, so it is taken to be as late as the receipt.
    ...(evidence.votes ?? []).map(({ agent_id }) => ({ agent_id, log_index: statement.index })),
  ];
  for (const key of revoked) {
    const voided = signatures.some(
      ({ agent_id, log_index }) => agent_id === key.agent_id && log_index >= key.void_from,
    );
    check(
      !voided || statement.index >= key.log_index,
      `the key ${key.agent_id} has been revoked since it signed evidence`,
    );
  }
}

function matchesFilters(claim: Schemas["Assertion"], statement: Receipt["statement"], agentKeys: Set<string>): boolean {
  return Object.entries(statement.parameters ?? {}).every(([name, value]) => {
    switch (name) {
      case "agent_id":
        return claim.signatures.some(({ agent_id }) => agentKeys.has(agent_id));
      case "source_class":
      case "source_hash":
      case "epoch":
        return claim[name] === value;
      case "min_confidence":
        return claim.confidence >= Number(value);
      case "as_of": {
        // A claim about a period counts within it, even if it was made later.
        const period =
          statement.version >= 2 && (claim.source_metadata?.valid_from || claim.source_metadata?.valid_until);
        return statement.at === value && (Boolean(period) || claim.timestamp <= statement.at);
      }
      default:
        return true; // depends on the state of the cluster, not on the claim
    }
  });
}

async function checkVotes({ statement, evidence }: Receipt, report: ReceiptReport) {
  const ballots = new Set<string>();
  for (const vote of evidence.votes ?? []) {
    if (isOwnerless(vote.agent_id)) {
      report.ownerless++;
      continue;
    }
    await verifyEntry("vote", vote);
    const ballot = `the vote of ${vote.agent_id} on ${vote.assertion_hash}`;
    check(!ballots.has(ballot), `${ballot} is there twice`);
    check(statement.claims.includes(vote.assertion_hash), `${ballot} is on a claim that is not listed`);
    check(vote.timestamp <= statement.at, `${ballot} is later than the answer`);
    ballots.add(ballot);
    report.votes++;
  }
}
