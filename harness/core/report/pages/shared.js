'use strict';
const $ = id => document.getElementById(id);

// make('button.main', {onclick}, 'Crash'): an element with classes, properties and children.
function make(name, properties, ...children) {
  const [tag, ...classes] = name.split('.');
  const element = document.createElement(tag || 'div');
  if (classes.length) element.className = classes.join(' ');
  for (const [key, value] of Object.entries(properties || {})) {
    if (key.startsWith('aria-') || key === 'role' || key === 'style') element.setAttribute(key, value);
    else element[key] = value;
  }
  element.append(...children.filter(child => child !== null && child !== undefined && child !== false));
  return element;
}

const brokerColour = id => `--b${((id - 1) % 8 + 8) % 8 + 1}`;
function brokerMark(id) {
  if (id < 0) return make('span.broker.none', {title: 'nobody leads'}, '–');
  return make('span.broker', {style: `--of: var(${brokerColour(id)})`, title: `broker ${id}`}, String(id));
}

const grouped = value => String(value).replace(/\B(?=(\d{3})+$)/g, '\u2009');
const counted = (count, noun) => `${grouped(count)} ${noun}${count === 1 ? '' : 's'}`;

// 83204.5 ms as "83.204 s". The diagnosis and the timeline of a failed test count in seconds too.
function clock(ms, digits = 3) {
  return `${(Math.floor(Math.max(0, ms) * 10 ** (digits - 3) + 1e-6) / 10 ** digits).toFixed(digits)} s`;
}
function duration(ms) {
  if (ms < 1) return `${Math.round(ms * 1000)} µs`;
  if (ms < 1000) return `${ms < 10 ? ms.toFixed(1) : Math.round(ms)} ms`;
  if (ms < 60000) return `${+(ms / 1000).toFixed(1)} s`;
  if (ms < 3600000) return `${+(ms / 60000).toFixed(1)} min`;
  return ms < 172800000 ? `${+(ms / 3600000).toFixed(1)} h` : `${+(ms / 86400000).toFixed(1)} days`;
}

// Light or dark: as the machine has it, until somebody says otherwise. A page may not be allowed to remember.
const rememberedHere = new Map();
function remembered(name, value) {
  if (value !== undefined) rememberedHere.set(name, value);
  try {
    if (value !== undefined) localStorage.setItem(name, value);
    return localStorage.getItem(name);
  } catch { return rememberedHere.get(name) ?? null; }
}
function showTheme() {
  const dark = matchMedia('(prefers-color-scheme: dark)').matches;
  document.documentElement.dataset.theme = remembered('wavetank-theme') || (dark ? 'dark' : 'light');
  dispatchEvent(new Event('theme'));
}
matchMedia('(prefers-color-scheme: dark)').addEventListener('change', showTheme);
showTheme();
addEventListener('DOMContentLoaded', () => $('theme').addEventListener('click', () => {
  remembered('wavetank-theme', document.documentElement.dataset.theme === 'dark' ? 'light' : 'dark');
  showTheme();
}));
