// The steps of imports, as docs/reference/signing.md defines them. This SDK verifies them, but makes none.
import { hexToBytes } from "@noble/hashes/utils.js";
import * as cbor from "../signing/cbor.js";
import * as fields from "../signing/fields.js";
import { verifySignature } from "./signatures.js";

const CODE = "import_step_invalid";
const MAX_HASHES = 2500;
const FLAGS = ["last", "keeps_dates"];
const COUNTS = ["added", "changed", "removed"];

/**
 * Verifies a step and returns its hash. The name of its file and its team are not signed.
 * @throws ValidationError
 */
export async function verifyImportStep(input: unknown): Promise<string> {
  const step = fields.members(
    input,
    ["import", "source_hash", "action", "timestamp", "agent_id", "signature"],
    ["hashes", "file", "team", "position", ...FLAGS, ...COUNTS],
  );
  const hashes = fields.list(step.hashes, "hashes", CODE, MAX_HASHES);
  const agentId = fields.hex(step.agent_id, "agent_id");
  const position = fields.seconds(step.position ?? 0, "position");
  const content = cbor.array(
    cbor.hex(fields.hex(step.import, "import")),
    cbor.hex(fields.hex(step.source_hash, "source_hash")),
    cbor.text(fields.name(step.action, "action", CODE)),
    cbor.array(...hashes.map((hash) => cbor.hex(fields.hex(hash, "hashes")))),
    cbor.unsigned(fields.seconds(step.timestamp)),
    ...FLAGS.map((field) => cbor.boolean(Boolean(step[field]))),
    ...COUNTS.map((field) => cbor.unsigned(fields.seconds(step[field] ?? 0, field))),
    cbor.hex(agentId),
    ...(position ? [cbor.unsigned(position)] : []),
  );
  const hash = cbor.hashContent("stemedb 2026 import step content v1", content);
  await verifySignature(agentId, hexToBytes(hash), fields.string(step.signature, "signature"));
  return hash;
}
