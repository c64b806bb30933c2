// A private node on a folder. The rules are in `stemedb local`, which this only keeps running.
import { type ChildProcessWithoutNullStreams, execFile, spawn } from "node:child_process";
import { existsSync } from "node:fs";
import { createRequire } from "node:module";
import type { Socket } from "node:net";
import { homedir } from "node:os";
import { resolve } from "node:path";
import { StemeDBError } from "../errors.js";
import { DATABASE_HEADER } from "../http/database.js";
import { refuse } from "../signing/fields.js";
import type { Signer } from "../signing/key.js";
import { chooseKey, keyOfEnvironment } from "./folder-key.js";

interface Access {
  url: string;
  api_key: string;
  warnings?: string[];
}

const failure = (message: string) => new StemeDBError("private_node", message);

function warn(messages: string[] = []): void {
  for (const message of messages) process.emitWarning(message, "StemeDBFolderWarning");
}

/** Waits until erased content has left a folder, also if others keep its node running. */
function awaitPurge(folder: string): Promise<void> {
  return new Promise((resolve, reject) => {
    execFile(findProgram(), ["local", "--await-purge", "--data-dir", folder], (error, output, problem) => {
      if (error) return reject(failure(problem.trim() || `erased content may still be in ${folder}: ${error.message}`));
      warn(output.split("\n").filter(Boolean));
      resolve();
    });
  });
}

/** A running `stemedb local`. It sees its input closed however this process ends. */
class Command {
  readonly access: Promise<Access>;
  readonly users = new Set<PrivateNode>();
  /** By agent and the id of a given key. */
  readonly keys = new Map<string, Promise<Signer>>();
  ready = false;
  ended = false;
  readonly #child: ChildProcessWithoutNullStreams;
  readonly #closed: Promise<void>;

  constructor(folder: string) {
    const program = findProgram();
    const child = spawn(program, ["local", "--data-dir", folder], { detached: true }); // Ctrl-C is for the application
    let [output, problem] = ["", ""];
    this.#child = child;
    this.#closed = new Promise((done) => child.once("close", () => done()));
    child.stderr.setEncoding("utf8").on("data", (text) => {
      problem += text;
    });
    child.on("error", (error: NodeJS.ErrnoException) => {
      problem =
        error.code === "ENOENT"
          ? "path needs the program stemedb: put it on PATH, or install this package from the folder that `make dist` fills, as its README shows"
          : `cannot run ${program}: ${error.message}`;
    });
    this.access = new Promise((resolve, reject) => {
      child.stdout.setEncoding("utf8").on("data", (text) => {
        output += text;
        if (this.ready || !/^{.*}\n$/.test(output)) return;
        this.ready = true;
        if (!this.ended) this.#keepProcessAlive(false);
        const access: Access = JSON.parse(output);
        warn(access.warnings);
        resolve(access);
      });
      child.once("close", (code, signal) => {
        this.ended = true;
        reject(failure(problem.trim() || `${program} ended with status ${code ?? signal}`));
      });
    });
    this.access.catch(() => {}); // the first request reports it
  }

  async leave(user: PrivateNode): Promise<void> {
    this.users.delete(user);
    if (this.users.size > 0 || this.ended) return;
    this.ended = true;
    this.#keepProcessAlive(true);
    this.#child.stdin.destroy();
    await this.#closed;
  }

  #keepProcessAlive(keep: boolean): void {
    const { stdin, stdout, stderr } = this.#child;
    const pipes = [stdin, stdout, stderr] as Partial<Socket>[]; // in Bun, they lack these methods
    for (const handle of [this.#child, ...pipes]) handle[keep ? "ref" : "unref"]?.();
  }
}

/** By folder, so that a process runs one for each. */
const commands = new Map<string, Command>();

/** One memory's use of a private node. */
export class PrivateNode {
  /** Stands for the node in a client, since its real address changes when it restarts. */
  readonly url = "http://private-node.invalid";
  readonly #folder: string;
  readonly #fetch?: typeof fetch;
  #command?: Command;
  #erased = false;

  constructor(path: string, fetcher?: typeof fetch) {
    if (process.platform === "win32") {
      const fix = "run this program in WSL, or start a node in WSL or Docker and give its url";
      throw failure(`path needs the StemeDB server, which does not run on Windows: ${fix}`);
    }
    if (!path) refuse("invalid_option", "path", "give a folder such as ./memory");
    this.#folder = resolve(path.replace(/^~(?=\/|$)/, homedir));
    this.#fetch = fetcher;
    this.#join();
  }

  /** Sends a request for `url` to the node, which it restarts if that has ended. */
  readonly fetch: typeof fetch = async (target, init) => {
    if (!this.#command) throw failure("the memory has been closed");
    if (this.#command.ended && this.#command.ready && !existsSync(this.#folder)) {
      throw failure(`${this.#folder} was moved or deleted while it was open: put it back, or open a new memory`);
    }
    const command = this.#command.ended ? this.#join() : this.#command;
    const access = await unlessAborted(command.access, init?.signal);
    const path = String(target).slice(this.url.length);
    this.#erased ||= init?.method?.toUpperCase() === "POST" && path.startsWith("/v1/erasures");
    // Damaged files may hold what the search for claims to erase does not find.
    this.#erased ||= path.startsWith("/v1/forget/prepare") && String(init?.body).includes('"erase":true');
    const headers = new Headers(init?.headers);
    if (!headers.has("X-API-Key")) headers.set("X-API-Key", access.api_key);
    headers.delete(DATABASE_HEADER); // the client follows the folder, whichever database that holds
    return (this.#fetch ?? fetch)(access.url + path, { ...init, headers });
  };

  /** An agent's key for this folder. A process asks once while it has that open. */
  async signingKey(agent: string, key?: Signer): Promise<Signer> {
    const command = this.#command;
    if (command && !command.ended) await command.access;
    const given = key ?? (await keyOfEnvironment(agent));
    const known = command?.keys ?? new Map<string, Promise<Signer>>();
    const which = JSON.stringify([agent, given?.agentId]);
    const chosen = known.get(which) ?? chooseKey(findProgram(), this.#folder, agent, given);
    known.set(which, chosen);
    chosen.catch(() => known.delete(which));
    const found = await chosen;
    return given ?? found;
  }

  async leave(): Promise<void> {
    const command = this.#command;
    this.#command = undefined;
    try {
      if (command && this.#erased) await awaitPurge(this.#folder);
    } finally {
      await command?.leave(this);
      if (command?.ended && commands.get(this.#folder) === command) commands.delete(this.#folder);
    }
  }

  #join(): Command {
    let command = commands.get(this.#folder);
    if (!command || command.ended || (command.ready && !existsSync(this.#folder))) {
      command = new Command(this.#folder);
      commands.set(this.#folder, command);
    }
    command.users.add(this);
    this.#command = command;
    return command;
  }
}

function unlessAborted<T>(pending: Promise<T>, signal?: AbortSignal | null): Promise<T> {
  return new Promise((resolve, reject) => {
    signal?.addEventListener("abort", () => reject(signal.reason), { once: true });
    pending.then(resolve, reject);
  });
}

/** The program that `make dist` has put into this package, or else the name to look for on PATH. */
function findProgram(): string {
  try {
    return createRequire(import.meta.url).resolve(`stemedb/programs/${process.platform}-${process.arch}/stemedb`);
  } catch {
    return "stemedb";
  }
}
