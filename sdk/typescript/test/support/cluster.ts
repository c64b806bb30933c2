import { type ChildProcess, spawn } from "node:child_process";
import { randomBytes, randomInt } from "node:crypto";
import { once } from "node:events";
import { createServer, type Server } from "node:net";
import { join } from "node:path";
import { program } from "./paths.js";
import { cleanEnv, temporaryFolder } from "./system.js";
import { waitFor } from "./wait.js";

/** A node's ports, as offsets into its block. The test itself listens on `lock`, so that no other takes the block. */
const PORT = { lock: 0, http: 1, cluster: 2, gossip: 3 };

/** One `stemedb serve` process. */
export class Node {
  readonly url: string;
  #process?: ChildProcess;
  #log = "";

  constructor(
    readonly name: string,
    private readonly block: number,
    private readonly flags: string[],
  ) {
    this.url = `http://127.0.0.1:${block + PORT.http}`;
    process.prependOnceListener("exit", () => this.#process?.kill("SIGKILL"));
  }

  get running(): boolean {
    return this.#process?.exitCode === null && this.#process.signalCode === null;
  }

  async start(): Promise<void> {
    const addresses = (["http", "cluster", "gossip"] as const).map(
      (kind) => `--${kind}-addr=127.0.0.1:${this.block + PORT[kind]}`,
    );
    const args = ["serve", `--node-id=${this.name}`, "--log-level=warn", ...addresses, ...this.flags];
    this.#process = spawn(program("stemedb"), args, { env: cleanEnv, stdio: ["ignore", "ignore", "pipe"] });
    this.#process.stderr?.on("data", (text) => {
      this.#log += text;
    });
    await once(this.#process, "spawn");
    await waitFor(`${this.name} to know a leader`, async () => (await this.get("/v1/health"))?.status === "ok");
  }

  async kill(): Promise<void> {
    if (this.running && this.#process?.kill("SIGKILL")) await once(this.#process, "exit");
  }

  /** The answer of a route, or nothing while the node does not answer it. */
  async get(path: string, apiKey?: string): Promise<Record<string, unknown> | undefined> {
    if (!this.running) throw new Error(`${this.name} has stopped:\n${this.#log}`);
    const response = await fetch(this.url + path, { headers: apiKey ? { "X-API-Key": apiKey } : {} }).catch(() => {});
    return response?.ok ? response.json() : undefined;
  }
}

/** Real nodes on loopback, with their data in a temporary folder. */
export class Cluster {
  private constructor(
    readonly nodes: Node[],
    readonly apiKey: string | undefined,
  ) {}

  static async start({ size = 1, auth = false, flags = [] as string[] } = {}): Promise<Cluster> {
    const folder = temporaryFolder();
    const blocks = await Promise.all(Array.from({ length: size }, reservePorts));
    const apiKey = auth ? randomBytes(32).toString("hex") : undefined;
    const common = [`--bootstrap-expect=${size}`, ...flags];
    if (size > 1) common.push(`--join=${blocks.map((block) => `127.0.0.1:${block + PORT.cluster}`).join(",")}`);
    if (auth) common.push("--auth-enabled", `--root-api-key=${apiKey}`);
    const nodes = blocks.map(
      (block, i) => new Node(`n${i + 1}`, block, [`--data-dir=${join(folder, `n${i + 1}`)}`, ...common]),
    );
    const cluster = new Cluster(nodes, apiKey);
    try {
      await Promise.all(nodes.map((node) => node.start()));
      await cluster.accepts(apiKey);
    } catch (error) {
      await cluster.stop();
      throw error;
    }
    return cluster;
  }

  get urls(): string[] {
    return this.nodes.map(({ url }) => url);
  }

  /** The URL of a running node. */
  get url(): string {
    return this.nodes.find((node) => node.running)?.url ?? "";
  }

  /** Waits until every running node answers requests with an API key. */
  async accepts(apiKey: string | undefined): Promise<void> {
    for (const node of this.nodes.filter(({ running }) => running)) {
      await waitFor(`${node.name} to accept the key`, () => node.get("/v1/directory?limit=1", apiKey));
    }
  }

  leader(): Promise<Node> {
    return waitFor("a leader", async () => {
      for (const node of this.nodes.filter(({ running }) => running)) {
        if ((await node.get("/v1/health"))?.leader === node.name) return node;
      }
      return undefined;
    });
  }

  async stop(): Promise<void> {
    await Promise.all(this.nodes.map((node) => node.kill()));
  }
}

/** Finds a free block below the range that the system assigns, so that a node gets its ports back after a restart. */
export function reservePorts(): Promise<number> {
  return waitFor("free ports", async () => {
    const block = 10 * randomInt(1200, 1800);
    const [lock, ...others] = await Promise.all(Object.values(PORT).map((offset) => listen(block + offset)));
    await Promise.all(others.map((server) => server && once(server.close(), "close")));
    lock?.unref();
    return lock && others.every(Boolean) ? block : undefined;
  });
}

function listen(port: number): Promise<Server | undefined> {
  const server = createServer().listen(port, "127.0.0.1");
  return once(server, "listening").then(
    () => server,
    () => undefined,
  );
}
