import type { Client } from "../client.js";
import type { Signer } from "../signing/key.js";
import type { Scope } from "./scope.js";

/** An agent in its scope. The client keeps to that scope. */
export interface Author {
  client: Client;
  scope: Scope;
  key: Signer;
  /** It is empty for the default agent, and missing for an agent that is known only by a given key. */
  name?: string;
  exactNames: boolean;
}
