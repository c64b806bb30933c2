// The official MCP client for TypeScript against every way to serve the tools.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { after, type TestContext, test } from "node:test";
import { Client, StreamableHTTPClientTransport, type Transport } from "@modelcontextprotocol/client";
import { StdioClientTransport } from "@modelcontextprotocol/client/stdio";
import { Cluster } from "./support/cluster.js";
import { program } from "./support/paths.js";
import { cleanEnv, run, temporaryFolder } from "./support/system.js";

const cluster = await Cluster.start({ auth: true, flags: ["--defense=off"] });
after(() => cluster.stop());
const { url, apiKey = "" } = cluster;
const stemectl = program("stemectl");
const keyFile = join(temporaryFolder(), "agent.pem");
await run(stemectl, ["keys", "generate", keyFile]);
const args = ["mcp", "--url", url, "--api-key", apiKey, "--key", keyFile];

function overHttp(address: string, token: string): Transport {
  const headers = { Authorization: `Bearer ${token}` };
  return new StreamableHTTPClientTransport(new URL(address), { requestInit: { headers } });
}

const servers = {
  stdio: async () => new StdioClientTransport({ command: stemectl, args }),
  node: async () => overHttp(`${url}/mcp`, apiKey),
  async listen(t: TestContext) {
    const token = randomUUID();
    const env = { ...cleanEnv, STEMECTL_MCP_TOKEN: token };
    const server = spawn(stemectl, [...args, "--listen", "127.0.0.1:0"], { env });
    t.after(() => server.kill());
    for await (const line of createInterface(server.stderr)) {
      const address = /listening on (\S+)/.exec(line)?.[1];
      if (address) return overHttp(address, token);
    }
    throw new Error("stemectl mcp ended without listening");
  },
};

async function connect(t: TestContext, server: keyof typeof servers): Promise<Client> {
  const client = new Client({ name: "test", version: "1" });
  t.after(() => client.close());
  await client.connect(await servers[server](t));
  return client;
}

async function call(client: Client, name: string, input: Record<string, unknown>): Promise<string> {
  const result = await client.callTool({ name, arguments: input });
  const text = result.content.map((part) => (part.type === "text" ? part.text : "")).join("");
  assert.ok(!result.isError, text);
  assert.ok(Buffer.byteLength(JSON.stringify(result)) <= 1 << 20, `${name} answers with more than 1 MiB`);
  return text;
}

for (const server of ["stdio", "listen"] as const) {
  test(`${server}: state, ask and retract`, async (t) => {
    const client = await connect(t, server);
    const question = { subject: `Basin ${server}`, predicate: "depth" };
    const claims = ["7", "8"].map((value) => ({ ...question, value, source: `chart ${value}` }));
    const hash = /#([0-9a-f]{12})/.exec(await call(client, "state", { claims }))?.[1];
    assert.match(await call(client, "ask", question), /\(tied/);
    await call(client, "retract", { hash, reason: "an old chart" });
    assert.match(await call(client, "ask", question), /= 8 \(single_source/);
  });
}

test("twenty claims of 60 KB leave the connection usable", async (t) => {
  const question = { subject: "Port", predicate: "logbook" };
  const writer = await connect(t, "stdio");
  for (let day = 0; day < 20; day++) {
    const value = `harbour ${day} `.padEnd(60_000, '<"&> '); // grows several times over as JSON
    await call(writer, "state", { claims: [{ ...question, value, source: `day ${day}` }] });
  }
  for (const server of ["stdio", "listen", "node"] as const) {
    await t.test(server, async (t) => {
      const client = await connect(t, server);
      const tools = (await client.listTools()).tools.map(({ name }) => name);
      assert.equal(tools.includes("state"), server !== "node");
      assert.ok((await call(client, "ask", question)).length < 8000);
      assert.match(await call(client, "ask", { ...question, max_tokens: 10_000_000 }), /harbour/);
      assert.match(await call(client, "search", { query: "port logbook" }), /\(tied/);
      const prompt = await client.getPrompt({ name: "extract_claims", arguments: { text: "The port closed." } });
      assert.match(JSON.stringify(prompt), /logbook/);
    });
  }
});
