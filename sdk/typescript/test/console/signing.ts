// Actions that are signed in the browser, and the key that signs them.
import assert from "node:assert/strict";
import { request as forward } from "node:http";
import { buffer } from "node:stream/consumers";
import { Key, sourceHash, verifyClaim } from "stemedb";
import { serve } from "../support/system.js";
import { address, PREDICATE, type Scenarios } from "./site.js";
import { Visitor } from "./visitor.js";

/** `place` keeps the subjects of one run apart from those of another. */
export function signing(place: string): Scenarios {
  return {
    async "make a key, name it, state a claim, vote, retract and restore"(t, site) {
      const subject = `${place} basin`;
      const visitor = await site.visitor(t, { access: { role: "write" } });
      const agentId = await visitor.makeKey();
      await visitor.fill({ name: "Cleo Checker" });
      await visitor.follow("Sign and save");
      await visitor.sees("h1", "Cleo Checker");
      await visitor.open("/console/key");
      await visitor.sees("[data-key=present]", "You sign as Cleo Checker");

      await visitor.follow("StemeDB");
      await visitor.follow("New claim");
      await visitor.fill({
        subject: ` ${subject} `,
        predicate: PREDICATE,
        value: "7.5",
        source: "Lead line",
        source_class: "Expert",
        date: "03/04/2020",
      });
      await visitor.click("Sign and state");
      await visitor.sees("output.problem", "write 2020-04-03 or 2020-03-04");
      assert.deepEqual(await site.values(subject), []);
      await visitor.fill({ date: "2024-05" });
      await visitor.follow("Sign and state");
      await visitor.sees("#signatures", "Cleo Checker");
      const [claim] = (await site.db.query({ subject, agent_id: agentId })).assertions;
      assert.ok(claim);
      assert.ok(visitor.page.url().endsWith(await verifyClaim(claim)));
      assert.deepEqual(
        [claim.source_hash, claim.source_class, claim.timestamp],
        [sourceHash("Lead line"), "Expert", Date.parse("2024-05-01") / 1000],
      );

      for (const weight of [1, 0, 1]) {
        await visitor.follow(weight ? "Vote for it" : "Retract my vote");
        await visitor.sees("#votes caption", `weight of ${weight}`);
      }
      await visitor.submit("Retract…", { reason: "Wrong basin" });
      assert.deepEqual(await site.values(subject), []);
      await visitor.submit("Restore…", { reason: "Right after all" });
      assert.deepEqual(await site.values(subject), [7.5]);
      await visitor.sees("#events", "Wrong basin");
      await visitor.audit();
    },
  };
}

export const keys: Scenarios = {
  async "a claim takes the spellings in use unless told not to, and says what it replaces"(t, site) {
    await site.state("Outer Harbour", 5, { predicate: "berth_count", source: "10.5555/harbours" });
    const visitor = await site.visitor(t);
    await visitor.makeKey();
    const state = async (value: string, exact = false) => {
      await visitor.open(address("state", { subject: "outer_harbour", predicate: "Berth count" }));
      await visitor.fill({ value, source: "https://doi.org/10.5555/harbours" });
      await visitor.page.setChecked("[name=exact]", exact);
      await visitor.follow("Sign and state");
    };
    await state("5");
    await visitor.sees(".notice", /outer_harbour.*Outer Harbour|Outer Harbour.*outer_harbour/);
    assert.equal((await site.db.skeptic({ subject: "Outer Harbour", predicate: "berth_count" })).voices, 1);
    await state("6");
    await visitor.sees(".notice", "replaces “5”");
    await visitor.audit();
    await state("7", true);
    await visitor.sees(".notice", "Outer Harbour");
    const { assertions } = await site.db.query({ subject: "outer_harbour", predicate: "Berth count" });
    assert.deepEqual(
      assertions.map(({ source_hash }) => source_hash),
      [sourceHash("10.5555/harbours")],
    );
  },

  async "a value takes the type of its question, and loses no digits"(t, site) {
    const question = { subject: "Ferry", predicate: "fare" };
    await site.state(question.subject, 12.5, question);
    const visitor = await site.visitor(t);
    await visitor.makeKey();
    await visitor.open(address("state", question));
    await visitor.fill({ value: "9007199254740993", type: "Number", source: "Ticket" });
    await visitor.click("Sign and state");
    await visitor.sees("output.problem", "would lose digits");
    await visitor.fill({ value: "12.50", type: "auto" });
    await visitor.follow("Sign and state");
    assert.equal((await site.db.answer(question)).verdict, "confirmed");
  },

  async "going back to a value within a second takes effect"(t, site) {
    const visitor = await site.visitor(t);
    await visitor.makeKey();
    await visitor.page.clock.setFixedTime(Date.now());
    const question = { subject: "Sluice", predicate: "level" };
    for (const value of ["10", "12", "10"]) {
      await visitor.open(address("state", question));
      await visitor.fill({ value, source: "Gauge" });
      await visitor.follow("Sign and state");
      assert.equal((await site.db.answer(question)).text, value);
    }
  },

  async "a key file signs, never leaves the browser, and can be removed"(t, site) {
    const seed = Buffer.from(crypto.getRandomValues(new Uint8Array(32)));
    const key = await Key.fromSeed(seed);
    const pem = await key.toPem();
    let sent = "";
    const origin = await serve(t, async (request, response) => {
      const { url, method, headers } = request;
      const body = await buffer(request);
      sent += [url, JSON.stringify(headers), body].join("\n");
      forward(site.cluster.url + url, { method, headers }, (answer) => {
        answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers));
      }).end(body);
    });
    const visitor = await site.visitor(t, { origin });
    const { page } = visitor;
    const choose = (text: string) =>
      page.setInputFiles("[data-key-import]", { name: "key.pem", mimeType: "text/plain", buffer: Buffer.from(text) });

    await visitor.open("/console/key");
    await choose("a shopping list");
    await visitor.sees("output.problem", "Ed25519");
    await choose(`Name: "Dora"\n${pem}`);
    await visitor.sees("[data-key-id]", key.agentId);
    await visitor.audit();

    const form = address("state", { subject: "Lock", predicate: "code" });
    await visitor.open(form);
    await visitor.fill({ value: "7 m", type: "Number", source: "Gate sign" });
    await visitor.click("Sign and state");
    await visitor.sees("output.problem", "must be a number");
    await visitor.fill({ value: "0071", type: "auto" });
    await visitor.follow("Sign and state");
    assert.deepEqual(await site.values("Lock", "code"), ["0071"]);

    assert.ok(sent.includes(key.agentId));
    for (const secret of [seed.toString("hex"), seed.toString("base64url"), pem.split("\n")[1] ?? ""])
      assert.ok(!sent.includes(secret));
    assert.deepEqual(await page.evaluate(storedKeysAreExtractable), [false]);

    await visitor.open("/console/key");
    await visitor.click(page.locator("[data-key-forget]"));
    await visitor.sees("[data-key=absent]", "Make a key");
    await visitor.open(form);
    await visitor.fill({ value: "1", source: "Gate sign" });
    await visitor.click("Sign and state");
    await visitor.sees("output.problem", "You need a key");
    await visitor.follow("Make one and sign");
    assert.equal((await site.values("Lock", "code")).length, 2);
  },

  async "without HTTPS or localhost, the console says that it cannot sign"(t, site) {
    const visitor = await Visitor.arrive(t, site.browser, site.cluster.url.replace("127.0.0.1", "insecure.test"));
    await visitor.open("/console/state");
    await visitor.sees("[data-insecure]", "not encrypted");
    await visitor.fill({ key: site.cluster.apiKey ?? "" });
    await visitor.follow("Sign in");
    await visitor.sees("[data-insecure]", "HTTPS or localhost");
    assert.equal(await visitor.count("form[data-sign] button:enabled"), 0);
  },
};

function storedKeysAreExtractable(): Promise<boolean[]> {
  return new Promise((resolve) => {
    const opening = indexedDB.open("stemedb");
    opening.onsuccess = () => {
      const reading = opening.result.transaction("keys").objectStore("keys").getAll();
      reading.onsuccess = () => resolve(reading.result.map(({ privateKey }) => privateKey.extractable));
    };
  });
}
