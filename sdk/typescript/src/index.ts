/**
 * The StemeDB SDK for Node, browsers and edge runtimes.
 *
 * `Memory` is the short way in for an agent. Below it, `Client` talks to a cluster, the `sign…` functions make
 * signed entries, and the `verify…` functions check entries, receipts and exports without a node. Data keeps the
 * snake_case field names of the HTTP API. Whatever needs a file system is in `stemedb/node`.
 *
 * @module
 */
export { BrowserKeyring } from "./browser-keyring.js";
export { Client, type ClientOptions } from "./client.js";
export {
  ApiError,
  BatchError,
  NodeTooOldError,
  StemeDBError,
  UnreachableError,
  ValidationError,
  VerificationError,
} from "./errors.js";
export type { CallOptions } from "./http/transport.js";
export type { Change } from "./http/watch.js";
export type { Chain, Followed, Hop } from "./memory/chains.js";
export type { Candidate, Evidence, Explanation, Fact, SourcedValue } from "./memory/facts.js";
export type { ForgetFactOptions, ForgetOptions, Forgotten, StillStated } from "./memory/forgetting.js";
export { Memory } from "./memory/memory.js";
export type { ChatModel, Model } from "./memory/model.js";
export type { ContextOptions, Recalled, RecallFilters, RecallOptions } from "./memory/recall.js";
export type { ExtractedClaim, ForgottenValue, RememberedText, StoredPassage } from "./memory/text-result.js";
export type { ChatMessage, TextOptions } from "./memory/texts.js";
export type { MemoryOptions, Remembered, RememberOptions } from "./memory/types.js";
export type { components, operations, paths } from "./openapi.js";
export { type Claim, encodeClaim, type SignedClaim, sourceHash } from "./signing/claim.js";
export { type EntryKind, encodeEntry } from "./signing/entries.js";
export { parseJson } from "./signing/json.js";
export { Key, type Signer } from "./signing/key.js";
export {
  type ClaimDraft,
  cosign,
  signClaim,
  signEndorsement,
  signEpoch,
  signSupersession,
  signVote,
} from "./signing/sign.js";
export { reference, type Value } from "./signing/value.js";
export { solveWork, type Work, workBits } from "./signing/work.js";
export type { Answer, Query, Schemas } from "./types.js";
export { type ExportRecord, type ExportReport, readExport, verifyExport } from "./verify/export.js";
export { type ReceiptReport, verifyReceipt } from "./verify/receipt.js";
export { verifyClaim, verifyEntry, verifySignature } from "./verify/signatures.js";
export type { Condition } from "./writer/condition.js";
export { ChangedSinceError, WriteError, type Written } from "./writer/results.js";
export type { Row, SetOptions } from "./writer/statement.js";
export type { Writer, WriterOptions } from "./writer/writer.js";
