// Pages that update by themselves, also while nodes fail.
import assert from "node:assert/strict";
import { questionPage, type Scenarios } from "./site.js";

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
    await visitor.sees("#live", "Connection lost");
    await site.state("Mallaig", 20, { source: "Harbour master" });
    await node.start();
    await visitor.sees("#claims", "Harbour master");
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
