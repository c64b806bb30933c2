import assert from "node:assert/strict";
import { sourceHash } from "stemedb";
import { address, questionPage, type Scenarios } from "./site.js";

const MARKUP = `"'></title></svg><script>alert(1)</script><img data-injected src=x onerror=alert(1)>`;
const END = "the very end";

/** Markup, script and right-to-left marks, padded with words to about a length. */
function hostile(length: number): string {
  const words = Array.from({ length: length / 4 }, (_, i) => (i * 7919).toString(36)).join(" ");
  return `${`<b>\u202e${MARKUP}\u2067\u200f שלום {{.}} ${"W".repeat(120)} ${words}`.slice(0, length)} ${END}`;
}

export const hostileText: Scenarios = {
  async "hostile text in every field stays text, is cut, and can be read on"(t, site) {
    // The value takes 60 KB, and the other fields share the rest of what a claim may hold.
    const [name, value] = [hostile(400), hostile(60_000)];
    const link = "javascript:alert(1)";
    const common = { predicate: name, by: name };
    const source_metadata = { source: name, quote: name, url: link, [name]: name };
    const hash = await site.state(name, value, { ...common, source: name, source_metadata });
    await site.state(name, hostile(300), { ...common, derived_from: [hash] });
    const { agentId } = await site.agent(name);
    for await (const claim of site.db.all({ agent_id: agentId, include: "quarantined" })) {
      if (claim.review)
        await site.db.request("post", "/v1/admin/quarantine/{hash}/approve", {
          param: claim.hash,
          body: { reason: name },
        });
    }
    await site.db.registerSource({ hash: sourceHash(name), title: name, uri: link, content: name });
    await site.db.describePredicate({ name, description: name });
    await site.db.settle({ subject: name, predicate: name, value: hostile(300), reason: name });
    await site.state(name, value, { ...common, source: "Later report" });

    const visitor = await site.visitor(t, { viewport: { width: 768, height: 1024 } });
    const inertText = async () => {
      await visitor.sees("main", "<script>"); // a busy node first shows older figures
      assert.equal(await visitor.count('[data-injected], body script, [href^="javascript:" i]'), 0);
      const text = await visitor.page.innerText("main");
      assert.doesNotMatch(text + (await visitor.page.title()), /[\u202e\u2067]/);
      await visitor.audit();
      return text;
    };
    const pages = {
      front: "/",
      memory: "/console/memory",
      table: address("table", { show: name }),
      sources: address("sources", { predicate: name }),
      search: `/?${new URLSearchParams({ q: MARKUP })}`,
      work: "/console/work",
      question: questionPage(name, name),
      entity: address("entity", { name }),
      predicate: address("predicate", { name }),
      source: `/console/source/${sourceHash(name)}`,
      agent: `/console/agent/${agentId}`,
      claim: `/console/claim/${hash}`,
    };
    for (const [page, path] of Object.entries(pages)) {
      await t.test(page, async () => {
        await visitor.open(path);
        assert.ok((await inertText()).length < 10_000, "the text is not cut");
      });
    }
    await visitor.follow("Read on");
    assert.ok((await inertText()).includes(value.slice(200)));
  },
};
