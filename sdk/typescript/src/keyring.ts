/**
 * Key files, in the format and layout that `stemectl` and the other SDKs use. Imported as `stemedb/node`.
 *
 * @module
 */
import { link, mkdir, open, readFile, rm, writeFile } from "node:fs/promises";
import { homedir } from "node:os";
import { dirname, join } from "node:path";
import { hexToBytes } from "@noble/hashes/utils.js";
import { messageOf, StemeDBError } from "./errors.js";
import { hashContent } from "./signing/cbor.js";
import { sourceHash } from "./signing/claim.js";
import { Key } from "./signing/key.js";

/** Reads a PKCS #8 PEM file. */
export async function loadKey(path: string): Promise<Key> {
  return Key.fromPem(await readFile(path, "utf8")).catch((cause) => {
    throw new StemeDBError("key_invalid", `${path}: ${messageOf(cause)}`, { cause });
  });
}

export const KEY_VARIABLE = "STEMEDB_SIGNING_KEY";

/** Reads an environment variable that holds the text of a key file, or a seed of 64 hexadecimal digits. */
export async function keyFromEnv(variable = KEY_VARIABLE): Promise<Key> {
  const text = process.env[variable]?.trim() ?? "";
  if (/^[0-9a-f]{64}$/i.test(text)) return Key.fromSeed(text);
  // Files of variables often cannot hold line breaks.
  return Key.fromPem(text.replaceAll("\\n", "\n")).catch(() => {
    const fix = "give the text of a key file, or the output of `openssl rand -hex 32`";
    throw new StemeDBError("key_invalid", `${variable} holds no signing key: ${fix}`);
  });
}

/** Writes a key file that only its owner can read. It never overwrites a file. */
export async function saveKey(path: string, key: Key): Promise<void> {
  await createFile(path, await key.toPem());
}

/** A folder with one key for each name. Several processes can use it at once. */
export class Keyring {
  /** @param folder by default `STEMEDB_KEYRING`, or `stemedb/keys` in the user's configuration folder */
  constructor(readonly folder = process.env.STEMEDB_KEYRING || join(configFolder(), "stemedb", "keys")) {}

  /** The file for a name. Any text can be a name: a hash keeps similar ones apart. */
  path(name: string): string {
    const slug = name.replace(/[^A-Za-z0-9]/gu, "-").toLowerCase();
    return join(this.folder, `${slug.slice(0, 40)}-${sourceHash(name).slice(0, 16)}.pem`);
  }

  /** The key of a name. Without a file, it is derived from `STEMEDB_KEYRING_SEED`, or else made by the first call. */
  async key(name: string): Promise<Key> {
    const path = this.path(name);
    const existing = (await loadKey(path).catch(ignore("ENOENT"))) ?? (await derivedKey(name));
    if (existing) return existing;
    await mkdir(this.folder, { recursive: true, mode: 0o700 });
    const key = await Key.generate();
    await createFile(path, `Name: ${JSON.stringify(name)}\n${await key.toPem()}`).catch(ignore("EEXIST"));
    return loadKey(path); // another process may have been first
  }
}

async function derivedKey(name: string): Promise<Key | undefined> {
  const secret = process.env.STEMEDB_KEYRING_SEED?.trim();
  if (!secret) return undefined;
  if (!/^[0-9a-f]{64}$/i.test(secret)) {
    const fix = "give the output of `openssl rand -hex 32`";
    throw new StemeDBError("key_invalid", `STEMEDB_KEYRING_SEED must have 64 hexadecimal digits: ${fix}`);
  }
  return Key.fromSeed(hashContent("stemedb 2027 keyring key v1", hexToBytes(secret + sourceHash(name))));
}

function ignore(code: string): (error: NodeJS.ErrnoException) => undefined {
  return (error) => {
    if (error.code !== code) throw error;
  };
}

/** Creates a file durably and in one step, so that nobody reads half a key or signs with one that a crash loses. */
async function createFile(path: string, text: string): Promise<void> {
  const temporary = `${path}.${crypto.randomUUID()}.tmp`;
  try {
    await writeFile(temporary, text, { flag: "wx", mode: 0o600, flush: true });
    await link(temporary, path);
  } finally {
    await rm(temporary, { force: true });
  }
  if (process.platform === "win32") return; // folders cannot be synced there
  const folder = await open(dirname(path));
  await folder.sync().finally(() => folder.close());
}

function configFolder(): string {
  if (process.platform === "win32") return process.env.APPDATA || join(homedir(), "AppData", "Roaming");
  if (process.platform === "darwin") return join(homedir(), "Library", "Application Support");
  return process.env.XDG_CONFIG_HOME || join(homedir(), ".config");
}
