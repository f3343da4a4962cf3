// An OpenID Connect provider on loopback, with the npm package oidc-provider. A request for /confirm?CODE stands for
// the user ann, who confirms a device in her browser. Usage: node provider.mjs PACKAGE_DIRECTORY PORT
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
      grant_types: ["urn:ietf:params:oauth:grant-type:device_code", "refresh_token"],
      response_types: [],
      redirect_uris: [],
    },
  ],
  claims: { openid: ["sub"], profile: ["groups"], email: ["email"] },
  conformIdTokenClaims: false,
  features: { deviceFlow: { enabled: true } },
  ttl: { IdToken: 6 },
  findAccount: () => ({ accountId: "ann", claims: () => ({ sub: "ann", groups: ["dev"] }) }),
});

/** @param {string} userCode */
async function confirm(userCode) {
  const code = await provider.DeviceCode.findByUserCode(userCode.replace("-", ""));
  const grant = new provider.Grant({ accountId: "ann", clientId: "mesos" });
  grant.addOIDCScope(SCOPE);
  Object.assign(code, { accountId: "ann", grantId: await grant.save(), scope: SCOPE });
  await code.save();
}

const handle = provider.callback();
createServer(async (request, response) => {
  const [path, userCode] = (request.url ?? "").split("?");
  if (path !== "/confirm") {
    return handle(request, response);
  }
  await confirm(userCode);
  return response.end();
}).listen(Number(port), "127.0.0.1");
