import { StemeDBError } from "./errors.js";
import { Key } from "./signing/key.js";

const STORE = "keys";

/** Keys by name in the browser's IndexedDB, which belongs to the page's origin. */
export class BrowserKeyring {
  constructor(private readonly database = "stemedb") {}

  /** The key of a name. The first call makes it, such that no script can read the private key. */
  async key(name: string): Promise<Key> {
    const existing = await this.get(name);
    if (existing) return existing;
    const key = await Key.generate({ extractable: false });
    try {
      await this.add(name, key);
      return key;
    } catch (error) {
      const fromAnotherTab = await this.get(name);
      if (!fromAnotherTab) throw error;
      return fromAnotherTab;
    }
  }

  async get(name: string): Promise<Key | undefined> {
    const stored = await this.#transact("readonly", (store) => store.get(name));
    return stored && new Key(stored.agentId, stored.privateKey);
  }

  /** All keys, by their names. */
  async all(): Promise<Map<string, Key>> {
    const keys = new Map<string, Key>();
    await this.#transact("readonly", (store) => {
      const request = store.openCursor();
      request.onsuccess = () => {
        const cursor = request.result;
        if (cursor) keys.set(String(cursor.key), new Key(cursor.value.agentId, cursor.value.privateKey));
        cursor?.continue();
      };
      return request;
    });
    return keys;
  }

  /** Stores a key. It fails if the name has one, because that one could not be recovered. */
  async add(name: string, { agentId, privateKey }: Key): Promise<void> {
    await this.#transact("readwrite", (store) => store.add({ agentId, privateKey }, name));
  }

  async delete(name: string): Promise<void> {
    await this.#transact("readwrite", (store) => store.delete(name));
  }

  async #transact<T>(mode: IDBTransactionMode, operation: (store: IDBObjectStore) => IDBRequest<T>): Promise<T> {
    if (typeof indexedDB === "undefined") {
      throw new StemeDBError("key_required", "this runtime cannot keep a key; pass `key: await Key.fromPem(secret)`");
    }
    const database = await new Promise<IDBDatabase>((resolve, reject) => {
      const opening = indexedDB.open(this.database, 1);
      opening.onupgradeneeded = () => opening.result.createObjectStore(STORE);
      opening.onsuccess = () => resolve(opening.result);
      opening.onerror = () => reject(opening.error);
    });
    return new Promise<T>((resolve, reject) => {
      const transaction = database.transaction(STORE, mode, { durability: "strict" });
      const request = operation(transaction.objectStore(STORE));
      transaction.oncomplete = () => resolve(request.result);
      transaction.onabort = () => reject(transaction.error);
    }).finally(() => database.close());
  }
}
