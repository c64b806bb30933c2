// An administrator's actions, each checked against what the API says afterwards.
import assert from "node:assert/strict";
import { sourceHash } from "stemedb";
import { address, PREDICATE, questionPage, type Scenarios, SPAM } from "./site.js";
import type { Visitor } from "./visitor.js";

/** Finishes an entry of one of the review desk's lists, from any page. */
async function finish(visitor: Visitor, kind: string, subject: string, button: string): Promise<void> {
  const entry = visitor.page.locator(".inbox > li, .dispute", { hasText: subject });
  await visitor.follow("Review");
  if (kind === "quarantine") await visitor.follow(visitor.page.locator("#kinds a", { hasText: "Quarantine" }));
  else {
    if (kind === "names") await visitor.follow("Matches");
    await visitor.page.getByLabel("Show", { exact: true }).selectOption(kind);
    await visitor.follow("Filter");
  }
  await visitor.click(entry.getByRole("button", { name: button }));
  await visitor.sees(".notice, .outcome", /\w/);
  assert.equal(await entry.count(), 0, `${subject} is still on the list`);
}

export const settling: Scenarios = {
  async "settle a new dispute, keep the decision against new evidence, reopen and settle again"(t, site) {
    const subject = "North channel";
    const settled = async () => (await site.db.skeptic({ subject, predicate: PREDICATE })).settled?.value.value;
    const visitor = await site.visitor(t);
    await visitor.open("/console/work");
    await site.contest(subject);
    await finish(visitor, "new", subject, "Settle on 9");
    assert.equal(await settled(), 9);

    await site.state(subject, 15, { source: "Dredging report" });
    await finish(visitor, "decision", subject, "Keep");
    assert.equal(await settled(), 9);

    await visitor.open(questionPage(subject));
    await visitor.follow("Reopen");
    assert.equal(await settled(), undefined);
    await visitor.submit("Settle…", { value: "13.5", reason: "Measured again" });
    await visitor.sees(".settled", "Measured again");
    await visitor.sees(".settled", /(by|with) key [0-9a-f]{16}/);
    assert.equal(await settled(), 13.5);

    await site.contest("North sound");
    await visitor.open("/console/work?kind=new");
    await visitor.follow("Mark as seen");
    assert.equal(await visitor.count(".dispute"), 0);
  },

  async "review the quarantine, and join, separate and dismiss near names"(t, site) {
    const visitor = await site.visitor(t);
    await visitor.open("/");
    for (const [button, review] of Object.entries({ Approve: "approved", Reject: "rejected" })) {
      const hash = await site.state(`North ${review}`, SPAM, { predicate: "remark" });
      await finish(visitor, "quarantine", `North ${review}`, button);
      assert.equal((await site.db.get(hash)).review, review);
    }

    const [name, twin] = ["North Jetty", "North_jetty"];
    await site.state(name, 3);
    await site.state(twin, 4, { source: "Sonar run" });
    await finish(visitor, "names", twin, "Join them");
    assert.deepEqual((await site.values(name)).sort(), [3, 4]);

    await visitor.open(address("entity", { name }));
    await visitor.click("Join or separate names…");
    await visitor.follow("Separate");
    assert.deepEqual(await site.values(name), [3]);
    await visitor.submit("Join or separate names…", { name: "North landing" });
    assert.deepEqual(await site.values("North landing"), [3]);
    await finish(visitor, "names", twin, "Different things");
  },

  async "describe a predicate, and retract and reinstate a source, without JavaScript"(t, site) {
    const [predicate, source] = ["North weight", "North ledger"];
    await site.state("Anchor", "2 kg", { predicate, source });
    await site.state("Anchor", 2000, { predicate });
    const answer = () => site.db.skeptic({ subject: "Anchor", predicate });
    assert.equal((await answer()).values, 2);
    const visitor = await site.visitor(t, { javaScriptEnabled: false });
    await visitor.open(address("predicate", { name: predicate }));
    await visitor.submit("Edit schema…", { description: "Mass without chain", type: "number", unit: "g" });
    assert.equal((await answer()).values, 1);

    await visitor.open(`/console/source/${sourceHash(source)}`);
    await visitor.submit("Retract the source…", { reason: "Forged" });
    assert.equal((await answer()).voices, 1);
    await visitor.submit("Reinstate the source…", { reason: "Genuine" });
    assert.equal((await answer()).voices, 2);
  },
};
