// Sends the requests of `bench overload -sdk typescript`, as tests/bench/overloadbench describes.
import { createInterface } from "node:readline";
import { ApiError, Client, type SignedClaim } from "stemedb";

interface Settings {
  endpoints: string[][];
  api_key: string;
  retries: boolean;
  timeout: number;
}

interface Request {
  id: number;
  client: number;
  subject: string;
  claim?: SignedClaim;
}

function connect({ endpoints, api_key, retries, timeout }: Settings): Client[] {
  const options = { apiKey: api_key, timeoutMs: 1000 * timeout, attempts: retries ? undefined : 1 };
  return endpoints.map((urls) => new Client(urls, options));
}

async function send(clients: Client[], { id, client, subject, claim }: Request): Promise<object> {
  const db = clients[client];
  if (!db) throw new Error(`there is no client ${client}`);

  try {
    await (claim ? db.assert(claim) : db.answer({ subject, predicate: "status" }));
    return { id };
  } catch (error) {
    return { id, error: String(error), code: error instanceof ApiError ? error.code : "" };
  }
}

const reply = (members: object): void => console.log(JSON.stringify(members));

let clients: Client[] | undefined;
for await (const line of createInterface({ input: process.stdin })) {
  if (clients) {
    void send(clients, JSON.parse(line)).then(reply);
    continue;
  }
  clients = connect(JSON.parse(line));
  reply({});
}
