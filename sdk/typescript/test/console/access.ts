// Sessions, roles and scopes, as a browser enforces and meets them.
import assert from "node:assert/strict";
import { serve } from "../support/system.js";
import { PREDICATE, questionPage, type Scenarios } from "./site.js";
import { Visitor } from "./visitor.js";

export const access: Scenarios = {
  async "a session works on every node, for the console only, until signing out"(t, site) {
    const visitor = await Visitor.arrive(t, site.browser, site.cluster.url);
    const { page } = visitor;
    visitor.tolerated = /status of 40[134]/;
    await visitor.open("/console/work");
    await visitor.fill({ key: "wrong" });
    await visitor.follow("Sign in");
    await visitor.sees("[role=alert]", /key/);
    await visitor.audit();
    await visitor.fill({ key: site.cluster.apiKey ?? "" });
    await visitor.follow("Sign in");
    await visitor.sees("h1", "Review desk");

    const cookies = await page.context().cookies();
    assert.ok(cookies.length > 0 && cookies.every(({ httpOnly, sameSite }) => httpOnly && sameSite !== "None"));
    const statusOf = (path: string) => page.evaluate(async (path) => (await fetch(path)).status, path);
    assert.deepEqual(
      await Promise.all(["/console/api/v1/query", "/v1/query", "/console/api/v1/keys"].map(statusOf)),
      [200, 401, 404],
    );
    for (const node of site.cluster.nodes) {
      visitor.origin = node.url;
      await visitor.open("/console/cluster");
      await visitor.sees("h1", node.name);
    }
    await visitor.open("/console/nothing", 404);
    await visitor.audit();

    await visitor.open("/");
    await visitor.follow("Sign out");
    await visitor.open("/");
    await visitor.sees("h1", "Sign in");

    await page.context().addCookies(cookies); // as somebody would who had copied them
    for (const node of site.cluster.nodes) {
      visitor.origin = node.url;
      await visitor.open("/console/work");
      await visitor.sees("h1", "Sign in");
    }
  },

  async "a form on another origin changes nothing"(t, site) {
    await site.contest("Tobermory");
    const question = { subject: "Tobermory", predicate: PREDICATE };
    const fields = Object.entries({ ...question, value: 1, reason: "none" }).map(
      ([name, value]) => `<input name="${name}" value="${value}">`,
    );
    const form = `<form method="post" action="${site.cluster.url}/console/settle">${fields.join("")}<button>Go</button></form>`;
    const elsewhere = await serve(t, (_, response) => response.setHeader("Content-Type", "text/html").end(form));
    const visitor = await site.visitor(t);
    visitor.tolerated = /status of 403/;
    await visitor.page.goto(elsewhere);
    const [response] = await Promise.all([visitor.page.waitForResponse(/settle/), visitor.click("Go")]);
    assert.equal(response.status(), 403);
    assert.equal((await site.db.skeptic(question)).settled, undefined);

    // The API refuses the origin too, before it asks for a key.
    await visitor.page.goto(elsewhere);
    await visitor.page.evaluate(
      (url) => document.forms[0]?.setAttribute("action", url),
      `${site.cluster.url}/v1/cluster/purge`,
    );
    const [purge] = await Promise.all([visitor.page.waitForResponse(/purge/), visitor.click("Go")]);
    assert.equal(purge.status(), 403);
  },

  async "roles and scopes hold"(t, site) {
    const hash = await site.contest("public/Wick");
    await site.contest("private/Wick");

    const reader = await site.visitor(t, { access: { role: "read-only", subject_prefix: "public/" } });
    for (const path of ["/", "/?q=wick", questionPage("public/Wick")]) {
      await reader.open(path);
      await reader.sees("main", "public/Wick");
      assert.doesNotMatch(await reader.page.content(), /private/);
      assert.equal(await reader.count("main form:is([method=post], [data-sign])"), 0);
    }
    reader.tolerated = /status of 403/;
    await reader.open(questionPage("private/Wick"), 403);

    const writer = await site.visitor(t, { access: { role: "write" } });
    writer.tolerated = /status of 40[13]/;
    await writer.makeKey();
    await writer.open(`/console/claim/${hash}`);
    await writer.sees(".unsigned", "Only its author's signing key");
    assert.equal(await writer.count("[data-signers]:visible"), 0);
    await writer.page.context().clearCookies();
    await writer.click("Vote for it");
    await writer.sees("output.problem", "Your session has ended");
  },
};
