import { bytesToHex, hexToBytes } from "@noble/hashes/utils.js";
import { StemeDBError } from "../errors.js";
import { hex, refuse } from "./fields.js";

/** Whatever can sign for an agent: a {@link Key}, or your own adapter to a key management service. */
export interface Signer {
  /** The Ed25519 public key in hex. */
  readonly agentId: string;
  sign(message: Uint8Array): Promise<Uint8Array>;
}

interface KeyOptions {
  /** With `false`, not even this program can read the private key back. The default is `true`. */
  extractable?: boolean;
}

/** What precedes the seed in the PKCS #8 form of an Ed25519 key (RFC 8410). */
const PKCS8_PREFIX = "302e020100300506032b657004220420";
const PEM = /-----BEGIN PRIVATE KEY-----([\sA-Za-z0-9+/=]+)-----END PRIVATE KEY-----/;

const fromBase64 = (text: string) =>
  Uint8Array.from(atob(text.replaceAll("-", "+").replaceAll("_", "/")), (character) => character.charCodeAt(0));

/** An agent's Ed25519 key, held by the runtime's Web Crypto. */
export class Key implements Signer {
  constructor(
    readonly agentId: string,
    readonly privateKey: CryptoKey,
  ) {}

  static generate(options?: KeyOptions): Promise<Key> {
    return Key.fromSeed(crypto.getRandomValues(new Uint8Array(32)), options);
  }

  /** From 32 secret bytes, or their 64 hexadecimal digits. */
  static async fromSeed(seed: Uint8Array | string, options?: KeyOptions): Promise<Key> {
    const digits = hex(typeof seed === "string" ? seed : bytesToHex(seed), "seed", 32, "key_invalid");
    return importKey(hexToBytes(PKCS8_PREFIX + digits), options);
  }

  /** From the text of a key file, as `stemectl` and `openssl genpkey -algorithm ed25519` write it. */
  static async fromPem(pem: string, options?: KeyOptions): Promise<Key> {
    try {
      return await importKey(fromBase64(PEM.exec(pem)?.[1] ?? ""), options);
    } catch (error) {
      if (error instanceof StemeDBError) throw error;
      return refuse("key_invalid", "", "expected an unencrypted Ed25519 private key in PEM form (BEGIN PRIVATE KEY)");
    }
  }

  async toPem(): Promise<string> {
    const der = new Uint8Array(await crypto.subtle.exportKey("pkcs8", this.privateKey));
    return `-----BEGIN PRIVATE KEY-----\n${btoa(String.fromCharCode(...der))}\n-----END PRIVATE KEY-----\n`;
  }

  async sign(message: Uint8Array): Promise<Uint8Array> {
    return new Uint8Array(await crypto.subtle.sign("Ed25519", this.privateKey, new Uint8Array(message)));
  }
}

async function importKey(der: Uint8Array, { extractable = true }: KeyOptions = {}): Promise<Key> {
  const load = (exposed: boolean) =>
    crypto.subtle.importKey("pkcs8", new Uint8Array(der), "Ed25519", exposed, ["sign"]);
  try {
    // Web Crypto only reveals the public half of a private key by exporting it.
    const exposed = await load(true);
    const { x = "" } = await crypto.subtle.exportKey("jwk", exposed);
    return new Key(bytesToHex(fromBase64(x)), extractable ? exposed : await load(false));
  } catch (cause) {
    if (crypto.subtle && (cause as Error).name !== "NotSupportedError") throw cause;
    const message = "signing needs Web Crypto with Ed25519: use a current browser, over HTTPS or on localhost";
    throw new StemeDBError("signing_unavailable", message, { cause });
  }
}
