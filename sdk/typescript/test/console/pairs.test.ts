// Doubtful matches, wrong matches and recurring values in Chromium.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { launchChromium } from "../support/chromium.js";
import { Cluster } from "../support/cluster.js";
import { program } from "../support/paths.js";
import { run, temporaryFolder } from "../support/system.js";
import { address, Site } from "./site.js";
import { loadTowns } from "./towns.js";
import type { Visitor } from "./visitor.js";

const browser = await launchChromium();
const cluster = await Cluster.start({ size: 1, auth: true });
after(() => Promise.all([browser.close(), cluster.stop()]));
const site = new Site(cluster, browser);

/** Presses a key, and waits until the desk has done what it asked for. */
async function press({ page }: Visitor, key: string): Promise<void> {
  await page.keyboard.press(key);
  await page.locator("#queue:not([aria-busy=true])").waitFor({ state: "attached" });
}

test("doubtful pairs are answered by keyboard, and a wrong match is parted from its row", async (t) => {
  const folder = temporaryFolder();
  await loadTowns(cluster, folder);
  const visitor = await site.visitor(t, { access: { role: "reviewer", name: "Rae" } });
  await visitor.open("/");
  await visitor.follow("Check for doubtful matches");
  await visitor.audit();
  await visitor.sees("#waiting", "2 pairs of records wait");
  await visitor.sees(".current", /Another record fits.*height\s*(, differs)?\s*10\s*1[24].*Newport\s*<b>Newport<\/b>/s);
  await visitor.sees(".current thead", /survey\s*[23]\s*fits just as well/);

  await press(visitor, "d");
  await visitor.sees(".outcome", /atlas:2 and survey:\d are different/);
  await press(visitor, "s");
  await visitor.sees(".outcome", /atlas:2 and survey:\d are the same/);
  await visitor.sees("#waiting", "0 pairs");
  await press(visitor, "u");
  assert.equal(await visitor.count(".outcome:has-text('are different.')"), 2);

  await visitor.open("/console/decisions");
  await visitor.sees("tbody tr:first-child", /atlas:2 and survey:\d\s*They are different.*Undo: they are the same/s);
  await visitor.open("/console/table");
  await visitor.follow(visitor.page.locator("tr", { hasText: "Alderminster" }).locator("th a"));
  await visitor.audit();
  await visitor.follow(visitor.page.getByRole("button", { name: "Part from this row: survey:1" }));
  await visitor.sees(".notice", "a row of its own");
  assert.deepEqual(await site.values("atlas:1", "height"), ["120"]);
  assert.equal(await visitor.count(".records button"), 0);

  // The answer is about Quakers Yard, so an undo that gives its id back to Dunstable withdraws it.
  await loadTowns(cluster, folder, "Quakers Yard");
  const env = { STEMEDB_URL: cluster.url, STEMEDB_API_KEY: cluster.apiKey };
  await run(program("stemectl"), ["pairs", "different", "atlas:3", "survey:4"], { env });
  const admin = await site.visitor(t, { javaScriptEnabled: false });
  await admin.open("/console/imports");
  await admin.follow(admin.page.locator("#imports tbody a").first());
  await admin.submit("Undo this import…", {});
  await admin.sees("#state", "was undone");
  assert.deepEqual((await site.values("atlas:3", "height")).sort(), ["150", "7"]);
});

test("one key makes two values equal and says which is shown", async (t) => {
  const predicate = "country";
  for (const subject of ["firm/Acme", "firm/Globex", "firm/Hooli"]) {
    await site.state(subject, "United States", { predicate });
    await site.state(subject, "United States of America", { predicate, by: "Ben Pilot", source: "Register" });
  }
  const restricted = await site.visitor(t, { access: { role: "reviewer", subject_prefix: "firm/" } });
  await restricted.open(address("work", { kind: "recurring" }));
  await restricted.sees("#rest", /leaves out 1 pair.*need an API key without a prefix/s);
  assert.equal(await restricted.count(".dispute"), 0);

  const visitor = await site.visitor(t, { access: { role: "reviewer", name: "Rae" } });
  await visitor.open(address("work", { kind: "recurring" }));
  await visitor.audit();
  await press(visitor, "2");
  await visitor.sees(".outcome", "“United States” now counts as “United States of America”");
  const answer = await site.db.answer({ subject: "firm/Acme", predicate });
  assert.deepEqual([answer.value?.value, answer.verdict], ["United States of America", "confirmed"]);
  await press(visitor, "u");
  await visitor.sees(".current", "3 disputes on country");
});
