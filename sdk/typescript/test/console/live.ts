// Pages that update by themselves, also while nodes fail.
import assert from "node:assert/strict";
import { waitFor } from "../support/wait.js";
import { address, questionPage, type Scenarios } from "./site.js";

export const live: Scenarios = {
  async "a question shows a new claim, and leaves a half-filled form alone"(t, site) {
    await site.contest("Ullapool");
    const visitor = await site.visitor(t);
    await visitor.open(questionPage("Ullapool"));
    await visitor.click("Settle…");
    await visitor.fill({ reason: "Half a thou" });
    await site.state("Ullapool", 20, { source: "Harbour master", source_class: "Regulatory" });
    await visitor.sees("#claims", "Harbour master");
    await visitor.sees("#live", "Updated");
    assert.equal(await visitor.page.inputValue("[name=reason]:focus"), "Half a thou");
  },

  async "a page catches up when its node comes back"(t, site) {
    await site.contest("Mallaig");
    const leader = await site.cluster.leader();
    const node = site.cluster.nodes.find((each) => each !== leader);
    assert.ok(node);
    const visitor = await site.visitor(t, { origin: node.url });
    visitor.tolerated = /net::ERR_|status of 503/;
    await visitor.open(questionPage("Mallaig"));
    await node.kill();
    await visitor.sees("#stale", /not current.*does not answer.*state of \d{4}-\d\d-\d\d \d\d:\d\d:\d\d UTC/s);
    await site.state("Mallaig", 20, { source: "Harbour master" });
    await node.start();
    await visitor.sees("#claims", "Harbour master");
    assert.equal(await visitor.count("#stale:visible"), 0);
  },

  async "the cluster page of a killed leader says so, offers the others, and freezes nowhere"(t, site) {
    const leader = await site.cluster.leader();
    const other = site.cluster.nodes.find((node) => node !== leader);
    assert.ok(other);
    const visitor = await site.visitor(t, { origin: leader.url });
    const reader = await site.visitor(t, { origin: other.url, access: { role: "read-only" } });
    for (const each of [visitor, reader]) each.tolerated = /net::ERR_|status of 503/;
    await visitor.open("/console/cluster");
    await reader.open("/console/cluster");
    await reader.click(reader.page.locator("#passed summary"));

    await leader.kill();
    await visitor.sees("#stale", "Its node does not answer");
    assert.equal(await visitor.count(".answer > :visible"), 0);
    for (const path of ["/console/cluster", "/console/runbook/node-down"]) {
      assert.equal(await visitor.count(`#stale a[href="${other.url}${path}"]:visible`), 1);
    }
    await visitor.audit();
    await reader.sees(".answer > b", "1 of 3 nodes is down");
    assert.doesNotMatch(await reader.page.innerText(`#nodes tr:has-text("${leader.url.slice(-6)}")`), /alive|leader/);
    await reader.page.locator("#passed details[open]", { hasNotText: "3 of 3 voters" }).waitFor();
    await reader.page.locator("#doctor a").first().focus();

    await leader.start();
    await visitor.page.locator("#stale").waitFor({ state: "hidden" });
    await reader.page.locator("#doctor", { hasNotText: "start it" }).waitFor();
    await reader.sees("#passed details[open]", "3 of 3 voters");
  },

  async "pages that were opened without a leader get their lists when there is one"(t, site) {
    await site.contest("Lochinver");
    const [desk, rules] = [await site.visitor(t), await site.visitor(t)];
    for (const visitor of [desk, rules]) visitor.tolerated = /status of 503/;
    const [own, ...others] = site.cluster.nodes;
    await Promise.all(others.map((node) => node.kill()));
    await waitFor("the leader to be missed", async () => !(await own?.get("/v1/health"))?.leader);

    await desk.open("/console/work?subject=Lochinver");
    await rules.open("/console/rules");
    for (const visitor of [desk, rules]) await visitor.sees("main", "once there is a leader");

    await Promise.all(others.map((node) => node.start()));
    await desk.sees("#queue", "Lochinver");
    await desk.sees("[data-shortcuts]", "settle");
    await rules.page.locator("main", { hasNotText: "leader" }).waitFor();
  },

  async "a list of memories changes around a correction that is being typed"(t, site) {
    const remember = (value: string) => site.state("skipper/boat", value, { predicate: `has ${value}` });
    await remember("radar");
    const visitor = await site.visitor(t);
    await visitor.open(address("memory", { scope: "skipper" }));
    await visitor.click("Correct");
    await visitor.fill({ value: "son" });
    await remember("winch");
    await visitor.sees("#memories", "winch");
    await visitor.page.keyboard.type("ar");
    assert.equal(await visitor.page.inputValue("li:has-text('has radar') [name=value]:focus"), "sonar");
    assert.equal(await visitor.count("#memories li"), 2);
  },
};

export const failover: Scenarios = {
  async "the leader is killed: a vote goes through, and the cluster page shows it"(t, site) {
    const hash = await site.contest("Portree");
    const leader = await site.cluster.leader();
    const origin = site.cluster.urls.find((url) => url !== leader.url);
    const [operator, voter] = [await site.visitor(t, { origin }), await site.visitor(t, { origin })];
    for (const visitor of [operator, voter]) visitor.tolerated = /status of 503/;
    await operator.open("/console/cluster");
    await operator.sees("#nodes tr", new RegExp(`${leader.name}.*leader`, "s"));
    await voter.makeKey();
    await voter.open(`/console/claim/${hash}`);

    await leader.kill();
    await voter.follow("Vote for it");
    assert.equal((await site.db.get(hash)).vote_weight, 1);
    await operator.sees("#nodes tr", new RegExp(`${(await site.cluster.leader()).name}.*leader`, "s"));
    await operator.sees(".answer > b", "1 of 3 nodes is down");
    await operator.sees("#doctor", leader.name);
    await operator.follow(operator.page.locator("#doctor a"));
    await operator.sees("article h1", /\w/);
  },
};
