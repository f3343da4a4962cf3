// An OpenID Connect provider on loopback, with the npm package oidc-provider. A request for /confirm?CODE stands for
// the user ann, who confirms a device in her browser. She also agrees to each login of the web UI.
// Usage: node provider.mjs PACKAGE_DIRECTORY PORT
import { createServer } from "node:http";
import { createRequire } from "node:module";
import process from "node:process";

const [directory, port] = process.argv.slice(2);
const { default: Provider } = await import(createRequire(`${directory}/`).resolve("oidc-provider"));
const SCOPE = "openid profile email offline_access";

const provider = new Provider(`http://127.0.0.1:${port}`, {
  clients: [
    {
      client_id: "mesos",
      token_endpoint_auth_method: "none",
      grant_types: ["urn:ietf:params:oauth:grant-type:device_code", "authorization_code", "refresh_token"],
      response_types: ["code"],
      redirect_uris: ["https://127.0.0.1:5050/"],
    },
  ],
  claims: { openid: ["sub"], profile: ["groups"], email: ["email"] },
  conformIdTokenClaims: false,
  features: { deviceFlow: { enabled: true }, devInteractions: { enabled: false } },
  ttl: { IdToken: 6 },
  findAccount: () => ({ accountId: "ann", claims: () => ({ sub: "ann", groups: ["dev"] }) }),
});

/** @returns {Promise<string>} */
function grant() {
  const given = new provider.Grant({ accountId: "ann", clientId: "mesos" });
  given.addOIDCScope(SCOPE);
  return given.save();
}

/** @param {string} userCode */
async function confirm(userCode) {
  const code = await provider.DeviceCode.findByUserCode(userCode.replace("-", ""));
  Object.assign(code, { accountId: "ann", grantId: await grant(), scope: SCOPE });
  await code.save();
}

const handle = provider.callback();
createServer(async (request, response) => {
  const [path, userCode] = (request.url ?? "").split("?");
  if (path.startsWith("/interaction/")) {
    return provider.interactionFinished(request, response, { login: { accountId: "ann" }, consent: { grantId: await grant() } });
  }
  if (path !== "/confirm") {
    return handle(request, response);
  }
  await confirm(userCode);
  return response.end();
}).listen(Number(port), "127.0.0.1");
