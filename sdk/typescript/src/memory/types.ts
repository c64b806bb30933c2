// What a Memory takes and returns.
import type { ClientOptions } from "../client.js";
import type { Signer } from "../signing/key.js";
import type { ClaimDraft } from "../signing/sign.js";
import type { Schemas } from "../types.js";
import type { ChatModel, Model } from "./model.js";

export interface MemoryOptions extends ClientOptions {
  /** The nodes. By default `STEMEDB_URL`, or http://localhost:18180. `apiKey` defaults to `STEMEDB_API_KEY`. */
  url?: string | readonly string[];
  /** Instead of `url`, starts or joins a private node on this folder. Only in Node, on Linux and macOS. */
  path?: string;
  /** Names the key, which is made at first use and kept: in the folder of `path`, in the keyring, or in IndexedDB. */
  agent?: string;
  /** A key to use instead, by default `STEMEDB_SIGNING_KEY`. Edge runtimes need it, since they have nowhere to keep one. */
  key?: Signer;
  /** Separates users: subjects are stored as `scope/subject`, and only those are read. */
  scope?: string;
  /** Keeps a new name as it is, even if one in use differs from it only in case, spaces, `_` or `-`. */
  exactNames?: boolean;
  /** Extracts claims from the texts that `rememberText` stores: a function, or an OpenAI-compatible address. */
  model?: Model | ChatModel | string;
}

/** Further fields of the claim, such as `source_class`, `confidence` (by default 1) or `timestamp`. */
export type RememberOptions = Omit<ClaimDraft, "subject" | "predicate" | "value" | "source" | "source_hash">;

/** What became of a value. For a list, `hash` is that of its first value. */
export type Remembered = Schemas["AssertResponse"] & {
  /** Which spellings were used instead, which values were replaced, and why the value does not count. */
  notes?: string[];
  /** For each value of a list. */
  results?: Schemas["BatchResult"][];
};
