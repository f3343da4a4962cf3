// Elements, and how a page is brought up to date without losing what its reader is doing.
//
// Whatever comes from the cluster gets here as a text and stays one: nothing in these files parses HTML.

const SVG = 'http://www.w3.org/2000/svg';

/** An element. `props` are attributes; `on...` are listeners, `style` is an object of properties. */
export function h(tag, props, ...children) {
  return build(document.createElement(tag), props, children);
}

/** The same for SVG. */
export function svg(tag, props, ...children) {
  return build(document.createElementNS(SVG, tag), props, children);
}

function build(element, props, children) {
  for (const [name, value] of Object.entries(props ?? {})) {
    if (value === undefined || value === null || value === false) continue;
    if (name.startsWith('on')) {
      listen(element, name.slice(2), value);
    } else if (name === 'style') {
      for (const [property, to] of Object.entries(value)) element.style.setProperty(property, to);
    } else if (name === 'href') {
      const url = safeUrl(value);
      if (url !== null) element.setAttribute('href', url);
    } else {
      element.setAttribute(name, value === true ? '' : value);
    }
  }
  append(element, children);
  return element;
}

function append(element, children) {
  for (const child of children.flat(Infinity)) {
    if (child === undefined || child === null || child === false || child === '') continue;
    element.append(child instanceof Node ? child : visible(String(child)));
  }
}

/** What a link may lead to: frameworks choose their own addresses, and `javascript:` is one. */
export function safeUrl(text) {
  if (/^(#|[\w-]+([/?][^:]*)?$)/.test(text)) return text;
  try {
    const url = new URL(text, location.href);
    return ['http:', 'https:'].includes(url.protocol) ? url.href : null;
  } catch {
    return null;
  }
}

// Escape codes would vanish, and marks for the direction of text would turn what follows them round.
const INVISIBLE = /[\u0000-\u0008\u000b-\u001f\u007f-\u009f\u200e\u200f\u202a-\u202e\u2066-\u2069]/g;

/** A text with a picture in the place of each character that is none by itself. */
export function visible(text) {
  return text.replace(INVISIBLE, (character) => {
    const code = character.charCodeAt(0);
    if (code < 0x20) return String.fromCharCode(0x2400 + code);
    if (code === 0x7f) return '\u2421';
    return `\u27e8U+${code.toString(16).toUpperCase().padStart(4, '0')}\u27e9`;
  });
}

// Listeners are looked up when something happens, so that an element which takes over the looks of another one
// can take over its behaviour as well.
function listen(element, type, listener) {
  element.addEventListener(type, dispatch); // Once, however often it is said.
  (element.listeners ??= {})[type] = listener;
}

function dispatch(event) {
  return event.currentTarget.listeners?.[event.type]?.call(event.currentTarget, event);
}

/** Makes the children of an element those given, changing only what differs: focus, selection and scroll stay. */
export function show(element, ...children) {
  const fresh = element.cloneNode(false);
  append(fresh, children);
  patchChildren(element, fresh);
}

function patchChildren(old, fresh) {
  const keyed = new Map();
  for (const child of old.children) if (child.dataset?.key) keyed.set(child.dataset.key, child);
  let at = old.firstChild;
  for (const wanted of [...fresh.childNodes]) {
    const key = wanted.dataset?.key;
    const same = key ? keyed.get(key) : at && !at.dataset?.key && alike(at, wanted) ? at : null;
    if (!same) {
      old.insertBefore(wanted, at);
      continue;
    }
    if (same === at) at = at.nextSibling;
    else old.insertBefore(same, at);
    if (alike(same, wanted)) patch(same, wanted);
    else same.replaceWith(wanted);
  }
  while (at) {
    const next = at.nextSibling;
    at.remove();
    at = next;
  }
}

function alike(a, b) {
  return a.nodeType === b.nodeType && a.nodeName === b.nodeName;
}

function patch(old, fresh) {
  if (old === fresh || old.dataset?.own) return; // What looks after itself is left alone.
  if (old.nodeType !== Node.ELEMENT_NODE) {
    if (old.nodeValue !== fresh.nodeValue) old.nodeValue = fresh.nodeValue;
    return;
  }
  for (const { name } of [...old.attributes]) {
    if (name !== 'style' && !fresh.hasAttribute(name) && !(name === 'open' && old.nodeName === 'DETAILS')) {
      old.removeAttribute(name);
    }
  }
  for (const { name, value } of fresh.attributes) {
    if (name !== 'style' && old.getAttribute(name) !== value) old.setAttribute(name, value);
  }
  if (old.style.cssText !== fresh.style.cssText) old.style.cssText = fresh.style.cssText;
  old.listeners = undefined;
  for (const [type, listener] of Object.entries(fresh.listeners ?? {})) listen(old, type, listener);
  // What somebody has begun to write is theirs.
  if (['INPUT', 'TEXTAREA', 'SELECT'].includes(old.nodeName)) {
    if (old.nodeName !== 'SELECT') return;
    const chosen = old.value;
    patchChildren(old, fresh);
    old.value = chosen;
    return;
  }
  patchChildren(old, fresh);
}
