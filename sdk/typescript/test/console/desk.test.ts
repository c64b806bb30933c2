// The review desk in Chromium: by keyboard, with two reviewers, and many disputes at once.
import assert from "node:assert/strict";
import { after, type TestContext, test } from "node:test";
import { launchChromium } from "../support/chromium.js";
import { Cluster } from "../support/cluster.js";
import { address, PREDICATE, Site } from "./site.js";
import type { Visitor } from "./visitor.js";

const browser = await launchChromium();
const cluster = await Cluster.start({ size: 1, auth: true });
after(() => Promise.all([browser.close(), cluster.stop()]));
const site = new Site(cluster, browser);

const reviewer = (t: TestContext, name: string) => site.visitor(t, { access: { role: "reviewer", name } });
const history = async (prefix: string) => (await site.db.decisionHistory({ subject: `${prefix}*` })).decisions;

/** Makes disputes between 12, which leads, and 9, and returns the address of their queue. */
async function disputes(prefix: string, count: number): Promise<string> {
  await Promise.all([site.agent("Ada Surveyor"), site.agent("Ben Pilot")]);
  const sounding = { source: "Sonar run", quote: "The echo came back at nine fathoms" };
  await Promise.all(
    Array.from({ length: count }, async (_, i) => {
      const subject = `${prefix} ${10 + i}`;
      await site.state(subject, 12);
      await site.state(subject, 9, {
        by: "Ben Pilot",
        source: "Sonar run",
        source_metadata: sounding,
        confidence: 0.6,
      });
    }),
  );
  return address("work", { subject: `${prefix}*` });
}

/** Presses keys, and waits until the desk has done what they asked for. */
async function press({ page }: Visitor, ...keys: string[]): Promise<void> {
  for (const key of keys) await page.keyboard.press(key);
  await page.locator("#queue:not([aria-busy=true])").waitFor({ state: "attached" });
}

test("twenty disputes are decided with their evidence in sight in at most 45 keystrokes", async (t) => {
  const visitor = await reviewer(t, "Rae");
  const { page } = visitor;
  await visitor.open(await disputes("Bay", 24));
  await visitor.audit();
  page.on("load", () => assert.fail("a page was loaded"));
  const keys = ["j"];
  await press(visitor, "j");
  for (let i = 0; i < 20; i++) {
    const entry = page.locator(".current");
    assert.match(await entry.innerText(), /12.*Admiralty chart.*\d{4}.*9.*Sonar run.*The echo came back.*Settle on 9/s);
    const box = await entry.boundingBox();
    assert.ok(
      box && box.y >= 0 && box.y + box.height <= (page.viewportSize()?.height ?? 0),
      `entry ${i} is out of sight`,
    );
    await press(visitor, "2");
    assert.equal(await page.inputValue(":focus"), "", "the last reason is offered again");
    await page.keyboard.type(`sounding ${i}`);
    await press(visitor, "Enter");
    keys.push("2", "Enter");
  }
  assert.ok(keys.length <= 45);
  await visitor.sees("#waiting", "4 disputes wait");
  const decided = await history("Bay");
  assert.deepEqual(
    decided.map(({ value, by, reason }) => [value?.value, by, reason]).reverse(),
    Array.from({ length: 20 }, (_, i) => [9, "Rae", `sounding ${i}`]),
  );

  await press(visitor, "u");
  await visitor.sees(".current", decided[0]?.subject ?? "");
  const choice = visitor.page.locator(".current [data-choice]").last();
  assert.match(await choice.evaluate((button) => getComputedStyle(button, "::before").content), /"2"/);
  await visitor.sees("#waiting", "5 disputes wait");
  await visitor.audit();
});

test("a click keeps the place, names what was decided, and offers to undo it", async (t) => {
  const visitor = await reviewer(t, "Rae");
  await visitor.open(await disputes("Cove", 12));
  const ninth = visitor.page.locator(".dispute").nth(8);
  const name = await ninth.locator("h2 a").innerText();
  await ninth.evaluate((entry) => entry.scrollIntoView({ block: "center" }));
  const before = await ninth.boundingBox();
  await visitor.click(ninth.getByRole("button", { name: "Settle on 9" }));
  await visitor.sees(".outcome", `${name} is settled on 9`);
  const now = await visitor.page.locator(".outcome").boundingBox();
  assert.ok(before && now && Math.abs(now.y - before.y) < 5, "the page has moved");
  await press(visitor);
  await visitor.click("Undo");
  await visitor.sees(".current", name);
});

test("two reviewers on one queue never overwrite each other", async (t) => {
  const queue = await disputes("Firth", 6);
  const [rae, sam] = await Promise.all([reviewer(t, "Rae"), reviewer(t, "Sam")]);
  sam.tolerated = rae.tolerated = /status of 409/;
  await Promise.all([rae.open(queue), sam.open(queue)]);
  await press(rae, "1", "x", "Enter");
  await press(sam, "2", "y", "Enter");
  await sam.sees(".outcome", /Nothing was changed.*settled on 12.*Rae.*: x/s);

  const work = async (visitor: Visitor, key: string) => {
    while (await visitor.count(".current")) await press(visitor, key, "Enter");
  };
  await Promise.all([work(rae, "1"), work(sam, "2")]);
  const subjects = (await history("Firth")).map(({ subject }) => subject);
  assert.deepEqual([subjects.length, new Set(subjects).size], [6, 6]);
});

test("a claim that arrives while a reason is typed stops the decision, and the reason stays", async (t) => {
  const visitor = await reviewer(t, "Rae");
  visitor.tolerated = /status of 409/;
  await visitor.open(await disputes("Sound", 1));
  await press(visitor, "1", "x");
  await site.state("Sound 10", 77, { source: "A later sounding" });
  await press(visitor, "Enter");
  await visitor.sees(".current", /Settle on 77.*Nothing was changed/s);
  assert.equal(await visitor.page.locator(".current [name=reason]").inputValue(), "x");
  assert.deepEqual(await history("Sound"), []);
});

test("many disputes are decided at once, and undone as one after a page load", async (t) => {
  const visitor = await reviewer(t, "Rae");
  for (const source of ["Admiralty chart", "Sonar run"])
    await site.state("Loch 10", source, { predicate: "bed", source });
  await visitor.open(await disputes("Loch", 4));
  await visitor.fill({ predicate: PREDICATE }); // without pressing Filter
  await visitor.page.locator("[name=prefer]").selectOption({ label: "Sonar run" });
  await visitor.follow("Preview");
  await visitor.sees("main", "Of 4 disputes, 4 would be settled");
  await visitor.page.locator("[name=decide]").first().uncheck();
  await visitor.sees("main", "Of 4 disputes, 3 would be settled");
  await visitor.page.locator("[name=decide]").first().check();
  await visitor.audit();
  await visitor.fill({ reason: "Sonar is newer" });
  await visitor.follow("Settle the ticked questions");
  await visitor.sees("#waiting", "0 disputes");
  await site.db.settle({ subject: "Loch 11", predicate: PREDICATE, value: 12, reason: "Sounded again" });
  await visitor.navigate(async () => void (await visitor.page.reload()));
  await visitor.click("Undo all");
  await visitor.sees(".outcome", /3 questions are as they were.*1 question had changed/s);
  await visitor.sees("#waiting", "3 disputes wait");
});

test("listing who decided what takes two clicks, and one more for a person", async (t) => {
  for (const by of ["Una", "Vic"]) {
    await site.db.settle({ subject: `Reef of ${by}`, predicate: PREDICATE, value: 3, reason: `${by} measured it`, by });
  }
  const visitor = await site.visitor(t, { access: { role: "read-only" }, javaScriptEnabled: false });
  await visitor.open("/");
  await visitor.follow("Review");
  await visitor.follow("Decisions");
  await visitor.sees("tr", /Vic.*Reef of Vic.*Settled on 3.*Vic measured it/s);
  await visitor.follow("Una");
  assert.equal(await visitor.count(".decisions tbody tr"), 1);
});

test("a question that tests a standing rule comes next, without a page load", async (t) => {
  const predicate = "clearance";
  const state = (subject: string, value: number, source: string) =>
    site.state(subject, value, { by: source, source, predicate });
  for (let i = 0; i < 7; i++) {
    await state(`Bridge ${i}`, 9, "Harbour log");
    await state(`Bridge ${i}`, 12, `Yacht club ${i}`);
  }
  await state("Viaduct", 9, "Harbour log");
  for (let i = 0; i < 5; i++) await state("Viaduct", 12, `Yacht club ${i}`);
  const visitor = await reviewer(t, "Tam");
  const { page } = visitor;
  await visitor.open(address("work", { predicate }));
  page.on("load", () => assert.fail("a page was loaded"));
  for (let i = 0; i < 7 && !(await page.locator("[data-tests-rule]").count()); i++) {
    const choice = await page.locator(".current [data-choice]", { hasText: "9" }).getAttribute("data-choice");
    await press(visitor, choice ?? "", "Enter");
  }
  await visitor.sees("[data-tests-rule]", "Viaduct");
  await visitor.sees(".current", "Your decision tests the rule");
});

/** Holds back the decisions that some input sends until all of it has been given. */
async function whileUnderWay(
  visitor: Visitor,
  input: () => Promise<void>,
  end: "continue" | "abort" = "continue",
): Promise<void> {
  const { promise: released, resolve: release } = Promise.withResolvers<void>();
  await visitor.page.route("**/console/settle", (route) => released.then(() => route[end]()));
  await input();
  release();
  await press(visitor);
  await visitor.page.unroute("**/console/settle");
}

test("keys and clicks that arrive while an answer is under way are kept in order", async (t) => {
  const visitor = await reviewer(t, "Rae");
  const { page } = visitor;
  await visitor.open(await disputes("Sound", 6));
  const names = (await page.locator(".dispute h2 a").allInnerTexts()).map((text) => text.slice(0, 8));
  await whileUnderWay(visitor, async () => {
    await page.keyboard.type("1first\nj2just 2x");
    await page.keyboard.press("Backspace");
    await page.keyboard.press("Enter");
    await page.locator(".dispute").nth(4).getByRole("button", { name: "Settle on 9" }).dblclick();
  });
  assert.deepEqual(
    (await history("Sound")).map(({ subject, value, reason }) => [subject, value?.value, reason]).reverse(),
    [
      [names[0], 12, "first"],
      [names[2], 9, "just 2"],
      [names[4], 9, "Reviewed in the console"],
    ],
  );
});

test("keys that were pressed ahead never answer another entry than the next in sight", async (t) => {
  const visitor = await reviewer(t, "Rae");
  const { page } = visitor;
  visitor.tolerated = /ERR_FAILED/;
  await visitor.open(await disputes("Strait", 3));
  await whileUnderWay(visitor, () => page.keyboard.type("1\n2\n"), "abort");
  await visitor.sees(".current output", /connection was lost.*were not used/);

  const subject = (await page.locator(".dispute h2 a").nth(1).innerText()).slice(0, 9);
  await whileUnderWay(visitor, async () => {
    await page.keyboard.type("\n2\n");
    await site.db.settle({ subject, predicate: PREDICATE, value: 12, reason: "A colleague was faster" });
  });
  await visitor.sees(".current output", "The queue has changed");
  assert.deepEqual(
    (await history("Strait")).map(({ value }) => value?.value),
    [12, 12],
  );
});

test("a key that is held down chooses one value, and decides one question", async (t) => {
  const visitor = await reviewer(t, "Rae");
  const { keyboard } = visitor.page;
  await visitor.open(await disputes("Inlet", 3));
  for (const key of ["2", "Enter"]) {
    for (let stroke = 0; stroke < 3; stroke++) {
      await keyboard.down(key);
      await press(visitor);
    }
    await keyboard.up(key);
  }
  assert.deepEqual(
    (await history("Inlet")).map(({ reason }) => reason),
    ["Reviewed in the console"],
  );
});

test("the ticks of a table are kept from page to page", async (t) => {
  await Promise.all(Array.from({ length: 52 }, (_, i) => site.state(`Pond ${10 + i}`, 3)));
  const visitor = await reviewer(t, "Tess Ticker");
  await visitor.open(address("table", { entity: "Pond*" }));
  await visitor.page.getByLabel("Compare Pond 10").check();
  await visitor.follow("Next page");
  await visitor.page.getByLabel("Compare Pond 61").check();
  await visitor.follow("Compare the ticked rows, with 1 on other pages");
  await visitor.sees("#table", /Pond 10.*Pond 61/s);
  await visitor.sees("#count", "2 subjects");
});
