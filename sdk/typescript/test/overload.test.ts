// A window holds requests back from an overloaded node, and retries cost credits. The nodes and the time are simulated.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { Client, type ClientOptions } from "stemedb";

type Node = (signal: AbortSignal) => Promise<Response>;

const ok: Node = async () => Response.json({ index: 7 });
const failing =
  (status: number, code: string): Node =>
  async () =>
    Response.json({ code }, { status });
const hanging: Node = (signal) =>
  new Promise((_, reject) => signal.addEventListener("abort", () => reject(signal.reason)));
const overloaded: Node = async () => {
  await new Promise((resolve) => setTimeout(resolve, 1100));
  return Response.json({ code: "overloaded" }, { status: 503, headers: { "Retry-After": "1" } });
};

/** Answers so many requests a second, and refuses those that would wait for longer than one. */
function withCapacity(perSecond: number, node: Node): Node {
  let idleAtMs = 0;
  return async (signal) => {
    const waitMs = Math.max(idleAtMs - performance.now(), 0) + 1000 / perSecond;
    if (waitMs > 1000) return overloaded(signal);

    idleAtMs = performance.now() + waitMs;
    await new Promise((resolve) => setTimeout(resolve, waitMs));
    return node(signal);
  };
}

interface Simulation {
  db: Client;
  requests: { node: number; atMs: number }[];
  /** Moves the time on until the work has ended. */
  finish<T>(work: Promise<T>): Promise<T>;
}

function simulate(t: TestContext, nodes: Node[], options: ClientOptions = {}): Simulation {
  const stepMs = 50;
  let nowMs = 0;
  t.mock.timers.enable({ apis: ["setTimeout"] });
  Object.defineProperty(performance, "now", { value: () => nowMs, configurable: true });
  t.after(() => Reflect.deleteProperty(performance, "now"));

  // The pauses are the same in every run. This is the generator of Park and Miller.
  let state = 1;
  t.mock.method(Math, "random", () => {
    state = (state * 48271) % 2147483647;
    return state / 2147483647;
  });

  const requests: Simulation["requests"] = [];
  const urls = nodes.map((_, node) => `http://127.0.0.1:${node + 1}`);
  const db = new Client(urls, {
    ...options,
    fetch: (target, init) => {
      const node = Number(new URL(String(target)).port) - 1;
      requests.push({ node, atMs: nowMs });
      return (nodes[node] as Node)(init?.signal as AbortSignal);
    },
  });

  async function finish<T>(work: Promise<T>): Promise<T> {
    const ended = Promise.allSettled([work]);
    while (!(await Promise.race([ended, new Promise((resolve) => setImmediate(resolve))]))) {
      nowMs += stepMs;
      t.mock.timers.tick(stepMs);
    }
    return work;
  }
  return { db, requests, finish };
}

/** Makes calls at once, and returns the codes with which they end. */
async function burst({ db, finish }: Simulation, calls: number): Promise<string[]> {
  const results = await finish(Promise.allSettled(Array.from({ length: calls }, () => db.query())));
  return [...new Set(results.map((result) => (result.status === "fulfilled" ? "ok" : result.reason.code)))];
}

const missing = failing(404, "not_found");
for (const [name, calls, nodes, code] of [
  ["of successes", 5000, [ok, ok, ok], "ok"],
  ["of other answers", 500, [missing, missing, missing], "not_found"],
  ["with one node down", 500, [ok, failing(503, "stopping"), ok], "ok"],
] as const) {
  test(`a burst is worked off: ${name}`, async (t) => {
    const limited = nodes.map((node) => withCapacity(60, node));
    assert.deepEqual(await burst(simulate(t, limited), calls), [code]);
  });
}

test("refused calls add few requests, and end at their deadline", async (t) => {
  const simulation = simulate(t, [overloaded, overloaded, overloaded], { timeoutMs: 10_000 });
  assert.deepEqual(await burst(simulation, 100), ["deadline_exceeded"]);
  assert.equal(simulation.requests.length, 102);
});

for (const capacity of [20, 300]) {
  test(`a client sends little more than a node serves: ${capacity} a second`, async (t) => {
    const { db, requests, finish } = simulate(t, [withCapacity(capacity, ok)], { attempts: 1 });
    const possible = 20 * capacity;
    let served = 0;
    const offer = async (call: number) => {
      await new Promise((resolve) => setTimeout(resolve, (1000 * call) / (3 * capacity)));
      const controller = new AbortController();
      const late = (call % 7) * 10; // as timers are in a busy process
      setTimeout(() => controller.abort(), 2000 + late);
      await db.query({}, { signal: controller.signal });
      served++;
    };

    await finish(Promise.allSettled(Array.from({ length: 3 * possible }, (_, call) => offer(call))));
    assert.ok(served > 0.8 * possible && requests.length < 1.5 * possible, `${served} of ${requests.length}`);
  });
}

for (const [problem, atOnce] of [
  [{ detail: "this node is busy", heavy_read: true }, 5],
  [{ detail: "this node of 0.10 is answering 16 heavy reads" }, 5],
  [{ detail: "this node lacks CPU time" }, 1],
] as const) {
  test(`after "${problem.detail}", ${atOnce} of five calls are sent at once`, async (t) => {
    const refusing: Node = async () => Response.json({ code: "overloaded", ...problem }, { status: 503 });
    const nodes = [refusing];
    const simulation = simulate(t, nodes, { attempts: 1 });
    assert.deepEqual(await burst(simulation, 1), ["overloaded"]);

    nodes[0] = withCapacity(10, ok);
    assert.deepEqual(await burst(simulation, 5), ["ok"]);
    const sent = simulation.requests.slice(1);
    assert.equal(sent.filter(({ atMs }) => atMs === sent[0]?.atMs).length, atOnce);
  });
}

for (const [timeouts, atOnce] of [
  [1, 10],
  [50, 8],
] as const) {
  test(`after ${timeouts} timeouts at once, ${atOnce} of ten calls are sent at once`, async (t) => {
    const nodes = [hanging];
    const simulation = simulate(t, nodes, { attempts: 1 });
    assert.deepEqual(await burst(simulation, timeouts), ["unreachable"]);

    nodes[0] = withCapacity(10, ok);
    assert.deepEqual(await burst(simulation, 10), ["ok"]);
    const sent = simulation.requests.slice(timeouts);
    assert.equal(sent.filter(({ atMs }) => atMs === sent[0]?.atMs).length, atOnce);
  });
}

test("occasional timeouts leave a busy client its window", async (t) => {
  const slow: Node = (signal) =>
    Promise.race([hanging(signal), new Promise<Response>((resolve) => setTimeout(() => resolve(ok(signal)), 10_000))]);
  const simulation = simulate(t, [slow], { attempts: 1, timeoutMs: 60_000 });
  const steady = Promise.all(Array.from({ length: 20 }, () => simulation.db.query()));
  for (let n = 0; n < 16; n++) {
    await assert.rejects(simulation.finish(simulation.db.query({}, { timeoutMs: 250 })));
  }

  assert.deepEqual(await burst(simulation, 200), ["ok"]);
  assert.equal(new Set(simulation.requests.slice(36).map(({ atMs }) => atMs)).size, 1);
  await steady;
});

test("a watch warns while its node hangs", async (t) => {
  const warnings: string[] = [];
  const { db, finish } = simulate(t, [hanging], { onWarning: (message) => warnings.push(message) });
  const controller = new AbortController();
  setTimeout(() => controller.abort(), 4000);
  await finish(db.watch({ after: "4" }, { signal: controller.signal }).next());
  assert.match(warnings.join(), /no node answers$/);
});

test("a lone call outlasts an overload", async (t) => {
  const recovering: Node = (signal) => (performance.now() < 20_000 ? overloaded : ok)(signal);
  const { db, requests, finish } = simulate(t, [recovering, recovering, recovering]);
  await finish(db.query());
  assert.ok(requests.length <= 6);
});

test("an election needs no credits", async (t) => {
  const electing: Node = (signal) => (performance.now() < 1000 ? failing(503, "no_leader") : ok)(signal);
  const { db, finish } = simulate(t, [electing, electing, electing], { timeoutMs: 4000 });
  assert.equal((await finish(db.query())).index, 7);
});

test("an attempt without a credit counts as one", async (t) => {
  const { db, requests, finish } = simulate(t, [overloaded, failing(503, "overloaded"), ok], { attempts: 3 });
  await assert.rejects(finish(db.query()), { code: "overloaded" });
  assert.equal(requests.length, 2);
  assert.ok(performance.now() >= 2100);
});

test("a signal ends the pause for a credit", async (t) => {
  const { db, requests, finish } = simulate(t, [overloaded, overloaded, ok]);
  const controller = new AbortController();
  setTimeout(() => controller.abort(), 3000);
  await assert.rejects(finish(db.query({}, { signal: controller.signal })), { name: "AbortError" });
  assert.deepEqual([requests.length, performance.now()], [2, 3000]);
});

for (const [timeoutMs, patienceMs] of [
  [10_000, 5000],
  [2500, 1500],
  [2000, 1500],
  [1900, 1400],
  [1400, 1000],
]) {
  test(`of ${timeoutMs} ms, the first attempt gets ${patienceMs}`, async (t) => {
    const { db, requests, finish } = simulate(t, [hanging, ok, ok], { timeoutMs });
    await finish(db.query());
    assert.equal(requests[1]?.atMs, patienceMs);
  });
}
