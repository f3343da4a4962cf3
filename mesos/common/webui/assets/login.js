// The choice between an OpenID Connect login and a password, before any page is shown.

import { h, show } from './dom.js';
import { card, heading, problem, tell } from './parts.js';
import { beginLogin, endSession, finishLogin, hasSession, issuer, withToken } from './session.js';

const USES_PASSWORD = 'uses-password';
const REASON = 'logout-reason';

/**
 * Returns when the pages can be shown.
 * @type {(main: HTMLElement) => Promise<void>}
 */
export async function requireLogin(main) {
  const failure = await finishLogin().then(() => sessionStorage.getItem(REASON), (error) => error.message);
  sessionStorage.removeItem(REASON);
  if (hasSession()) {
    addEventListener('click', downloadWithToken);
    return;
  }
  const provider = sessionStorage.getItem(USES_PASSWORD) ? null : await issuer().catch(() => null);
  if (!provider) return;
  const errors = h('div', {}, failure && problem({ message: failure }, 'You are not logged in'));
  await new Promise((resolve) => {
    const usePassword = () => {
      sessionStorage.setItem(USES_PASSWORD, 'true');
      resolve(undefined);
    };
    const useProvider = () => beginLogin().catch((error) => show(errors, problem(error, 'Failed to start the login')));
    main.replaceChildren(h('div', { class: 'page' }, heading('Log in'), errors, card('', h('p', { class: 'actions left' },
      h('button', { type: 'button', class: 'primary', onclick: useProvider }, `Log in at ${new URL(provider).host}`),
      h('button', { type: 'button', onclick: usePassword }, 'Use a password or certificate')))));
  });
}

/**
 * Returns to the login page. The user stays logged in at the provider.
 * @type {(reason?: string) => void}
 */
export function logOut(reason) {
  endSession();
  if (reason) sessionStorage.setItem(REASON, reason);
  location.reload();
}

/**
 * A link cannot carry the token, so its target is fetched and saved.
 * @type {(event: MouseEvent) => Promise<void>}
 */
async function downloadWithToken(event) {
  const link = event.target instanceof Element ? event.target.closest('a') : null;
  if (!link || link.origin !== location.origin || !link.matches('[download], [target]') || link.protocol === 'blob:') return;
  event.preventDefault();
  const response = await fetch(link.href, await withToken({})).catch(() => null);
  if (!response?.ok) {
    tell(`The download has failed: ${response ? await response.text() || response.status : 'the master is not responding'}`);
    return;
  }
  const file = document.createElement('a');
  file.href = URL.createObjectURL(new Blob([await response.blob()], { type: 'application/octet-stream' }));
  file.download = link.download || (link.pathname.split('/').at(-1) ?? '');
  file.click();
  URL.revokeObjectURL(file.href);
}
