// What only a browser enforces during a sign-in at another site: the policy's form-action, and SameSite.
import { generateKeyPairSync, sign } from "node:crypto";
import { test } from "node:test";
import { launchChromium } from "../support/chromium.js";
import { Cluster } from "../support/cluster.js";
import { serve } from "../support/system.js";
import { Visitor } from "./visitor.js";

const { publicKey, privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });

function idToken(claims: object): string {
  const signed = [{ alg: "RS256" }, claims].map((part) => Buffer.from(JSON.stringify(part)).toString("base64url"));
  return [...signed, sign("sha256", Buffer.from(signed.join(".")), privateKey).toString("base64url")].join(".");
}

test("signing in with a company account at another site, and out again", async (t) => {
  let asked = new URLSearchParams();
  const issuer: string = await serve(t, (request, response) => {
    const { pathname, searchParams } = new URL(request.url ?? "", issuer);
    const json = (body: object) => response.setHeader("Content-Type", "application/json").end(JSON.stringify(body));
    if (pathname === "/authorize") {
      asked = searchParams;
      response
        .setHeader("Content-Type", "text/html")
        .end('<form method="post" action="/ok"><button>Go</button></form>');
    } else if (pathname === "/ok") {
      response.writeHead(303, { Location: `${asked.get("redirect_uri")}?code=1&state=${asked.get("state")}` }).end();
    } else if (pathname === "/token") {
      const standard = { iss: issuer, aud: "console", sub: "1", exp: 2 ** 32, nonce: asked.get("nonce") };
      json({ access_token: "unused", id_token: idToken({ ...standard, email: "ada@example.com", groups: ["qa"] }) });
    } else if (pathname === "/keys") {
      json({ keys: [publicKey.export({ format: "jwk" })] });
    } else {
      const [authorization_endpoint, token_endpoint] = [`${issuer}/authorize`, `${issuer}/token`];
      json({ issuer, authorization_endpoint, token_endpoint, jwks_uri: `${issuer}/keys` });
    }
  });
  const flags = [`--oidc-issuer=${issuer}`, "--oidc-client-id=console", "--oidc-roles=qa=reviewer"];
  const [browser, cluster] = await Promise.all([launchChromium(), Cluster.start({ auth: true, flags })]);
  const ada = await Visitor.arrive(t, browser, cluster.url.replace("127.0.0.1", "insecure.test")); // another site
  t.after(() => Promise.all([browser.close(), cluster.stop()]));

  await ada.open("/console/key");
  await ada.audit();
  await ada.click("Sign in with SSO");
  await ada.page.waitForURL(/\/authorize/);
  await ada.follow("Go");
  await ada.sees("dl", /ada@example\.com\s*Role\s*reviewer/);
  await ada.follow("Sign out");
  await ada.open("/console/key");
  await ada.sees("h1", "Sign in");
});
