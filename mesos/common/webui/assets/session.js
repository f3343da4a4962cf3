// The tokens of an OpenID Connect login. They stay in this tab's storage, which other ports of the host cannot read.

/** @typedef {{id_token: string, refresh_token: ?string, expires: number}} Session */
/** @typedef {{id_token: ?string, refresh_token: ?string, error: ?string, error_description: ?string}} Tokens */

/** The page is at `/` or at `/master`, maybe behind a proxy that puts something in front. */
export const ROOT = location.pathname.replace(/(master\/?|jobs)?$/, '');

const SESSION = 'session';
const PENDING = 'pending-login';
const REFRESH_MARGIN_SECONDS = 30;

/** @type {?Promise<void>} */
let refreshing = null;

/** @type {(key: string) => unknown} */
function stored(key) {
  try {
    return JSON.parse(sessionStorage.getItem(key) ?? 'null');
  } catch {
    return null;
  }
}

const session = () => /** @type {?Session} */ (stored(SESSION));

/** @type {() => boolean} */
export const hasSession = () => session() !== null;

/** @type {() => void} */
export const endSession = () => sessionStorage.removeItem(SESSION);

/** @type {(bytes: Uint8Array) => string} */
const base64url = (bytes) => btoa(String.fromCharCode(...bytes)).replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');

const randomText = () => base64url(crypto.getRandomValues(new Uint8Array(32)));

const redirectUri = () => location.origin + location.pathname;

/** @type {(query: string, options?: RequestInit) => Promise<unknown>} */
async function askMaster(query, options) {
  const response = await fetch(`${ROOT}login${query}`, options);
  if (!response.ok) throw new Error(await response.text() || `The master returned status ${response.status}.`);
  return response.json();
}

/** @type {() => Promise<?string>} */
export const issuer = async () => /** @type {{issuer: ?string}} */ (await askMaster('')).issuer;

/**
 * Returns the lifetime of a token by this browser's clock, which may differ from the provider's.
 * @type {(token: string) => number}
 */
function expiry(token) {
  const { exp, iat } = JSON.parse(atob(token.split('.')[1].replaceAll('-', '+').replaceAll('_', '/')));
  return iat ? Date.now() / 1000 + exp - iat : exp;
}

/** @type {(grant: Record<string, string>) => Promise<void>} */
async function redeem(grant) {
  const tokens = /** @type {Tokens} */ (await askMaster('', { method: 'POST', body: JSON.stringify(grant) }));
  if (!tokens.id_token) throw new Error(tokens.error_description ?? tokens.error ?? 'The provider has sent no ID token.');
  const refreshToken = tokens.refresh_token ?? grant.refresh_token ?? null;
  sessionStorage.setItem(SESSION, JSON.stringify({ id_token: tokens.id_token, refresh_token: refreshToken, expires: expiry(tokens.id_token) }));
}

/**
 * Leaves for the provider's login page.
 * @type {() => Promise<void>}
 */
export async function beginLogin() {
  if (!isSecureContext) throw new Error('This login needs HTTPS.');
  const provider = /** @type {{authorization_endpoint: ?string, client_id: string, scope: string}} */ (await askMaster('?start'));
  if (!/^https?:/.test(provider.authorization_endpoint ?? '')) throw new Error('The provider has no login page.');
  const pending = { state: randomText(), verifier: randomText(), page: location.hash };
  sessionStorage.setItem(PENDING, JSON.stringify(pending));
  const challenge = await crypto.subtle.digest('SHA-256', new TextEncoder().encode(pending.verifier));
  const url = new URL(provider.authorization_endpoint ?? '');
  const parameters = {
    response_type: 'code',
    client_id: provider.client_id,
    scope: provider.scope,
    redirect_uri: redirectUri(),
    state: pending.state,
    code_challenge: base64url(new Uint8Array(challenge)),
    code_challenge_method: 'S256',
    // OpenID Connect grants this scope only with the user's consent.
    ...(provider.scope.split(' ').includes('offline_access') && { prompt: 'consent' }),
  };
  for (const [name, value] of Object.entries(parameters)) url.searchParams.set(name, value);
  location.assign(url);
}

/**
 * Completes a login if the provider has just sent the browser back.
 * @type {() => Promise<void>}
 */
export async function finishLogin() {
  const response = new URLSearchParams(location.search);
  if (!response.has('state')) return;
  const pending = /** @type {?{state: string, verifier: string, page: string}} */ (stored(PENDING));
  sessionStorage.removeItem(PENDING);
  history.replaceState(null, '', redirectUri() + (pending?.page ?? ''));
  if (!pending || pending.state !== response.get('state')) throw new Error('This login was not started in this tab.');
  const code = response.get('code');
  if (!code) throw new Error(response.get('error_description') ?? response.get('error') ?? 'The provider has sent no code.');
  await redeem({ code, code_verifier: pending.verifier, redirect_uri: redirectUri() });
}

/**
 * Adds the token to the options of a request, if there is a login. The browser then does not ask for a password.
 * @type {(options: RequestInit) => Promise<RequestInit>}
 */
export async function withToken(options) {
  const current = session();
  if (current?.refresh_token && current.expires - Date.now() / 1000 < REFRESH_MARGIN_SECONDS) {
    // If this fails, the token works until it expires, and the master then ends the session.
    refreshing ??= redeem({ refresh_token: current.refresh_token }).catch(() => {}).finally(() => { refreshing = null; });
    await refreshing;
  }
  const token = session()?.id_token;
  return token ? { ...options, credentials: 'omit', headers: { ...options.headers, Authorization: `Bearer ${token}` } } : options;
}
