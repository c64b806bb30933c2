import type { Client } from "../client.js";
import type { Signer } from "../signing/key.js";
import type { Scope } from "./scope.js";

/** An agent in its scope. The client keeps to that scope. */
export interface Author {
  client: Client;
  scope: Scope;
  key: Signer;
  exactNames: boolean;
}
