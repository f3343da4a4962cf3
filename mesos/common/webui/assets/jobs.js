// The frame of the job server's own web UI.

import job from './pages/job.js';
import jobs from './pages/jobs.js';

let leaving = new AbortController();

/** @returns {void} */
function route() {
  if (location.hash === '#main') return;
  leaving.abort();
  leaving = new AbortController();
  const body = document.createElement('div');
  body.className = 'page';
  document.getElementById('main')?.replaceChildren(body);
  const name = /^#\/jobs\/([^/?]+)/.exec(location.hash)?.[1];
  const query = new URLSearchParams(location.hash.split('?')[1]);
  if (name) job(body, { arguments: [name], query, signal: leaving.signal });
  else jobs(body, { signal: leaving.signal });
}

addEventListener('hashchange', route);
route();
