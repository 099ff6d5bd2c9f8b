// Runs oidc-provider with the client credentials grant and short JWT access tokens.
// Usage: node token-provider.mjs INSTALL_DIR CLIENTS_JSON. Prints the issuer when ready.
import { createServer } from "node:http";
import { createRequire } from "node:module";
import { resolve } from "node:path";
import { pathToFileURL } from "node:url";

const entry = createRequire(resolve(process.argv[2], "package.json")).resolve("oidc-provider");
const { default: Provider } = await import(pathToFileURL(entry));
const clients = Object.entries(JSON.parse(process.argv[3])).map(([id, secret]) => ({
  client_id: id, client_secret: secret, grant_types: ["client_credentials"], redirect_uris: [], response_types: [],
}));

const server = createServer();
server.listen(0, "127.0.0.1", () => {
  const issuer = `http://127.0.0.1:${server.address().port}`;
  const provider = new Provider(issuer, {
    clients,
    ttl: { ClientCredentials: (_, token) => (token.clientId === "node" ? 3600 : 30) },
    features: {
      clientCredentials: { enabled: true },
      resourceIndicators: {
        defaultResource: () => "urn:kafka",
        getResourceServerInfo: () => ({ scope: "kafka", audience: "kafka", accessTokenFormat: "jwt" }),
      },
    },
  });
  server.on("request", provider.callback());
  console.log(`issuer ${issuer}`);
});
// Exits with the test, even if the test is killed.
process.stdin.on("end", () => process.exit()).resume();
