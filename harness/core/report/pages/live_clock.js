// Skipping time.

/** @type {Record<string, number>} */
const unitsMs = {ms: 1, s: 1000, sec: 1000, second: 1000, m: 60e3, min: 60e3, minute: 60e3, h: 3600e3, hour: 3600e3,
                 d: 86400e3, day: 86400e3, w: 604800e3, week: 604800e3};
let runningSkips = 0;

/**
 * Reads "90 s", "1.5 h" or "1h 30min". A number alone is seconds.
 * @param {string} text
 * @returns {number} Whole milliseconds, or NaN.
 */
function parseDuration(text) {
  const part = /(\d+(?:\.\d*)?|\.\d+)\s*([a-z]+)\s*/g;
  const whole = text.trim().toLowerCase().replace(/^[\d.]+$/, '$&s');
  if (!whole || whole.replace(part, '')) return NaN;
  /** @param {string} unit */
  const lengthMs = unit => Number(unitsMs[unit] ?? unitsMs[unit.replace(/(?<=...)s$/, '')]);
  return Math.round([...whole.matchAll(part)].reduce((sum, [, count, unit]) => sum + Number(count) * lengthMs(unit), 0));
}

/**
 * Returns how far a stopped advance has come, from the timeline's events for its beginning and its end.
 * @param {Step} step
 */
function skippedBy({lastEvent = 0}) {
  const times = [...events.values()].map(entry => entry.event).filter(event => event.id > lastEvent && event.kind === 'time')
      .map(event => event.ms);
  return times.length ? Math.floor(Math.max(...times) - Math.min(...times)) : 0;
}

/** @param {Step} step */
function endStoppedSkip(step) {
  step.fields.ms = skippedBy(step);
  if (!step.fields.ms) dropCall(step);
  endCall(step, undefined, state);
}

const orphanedSkip = () => pendingCalls().find(step => step.isOrphan);

function showSkips() {
  const orphan = orphanedSkip();
  if (orphan && virtualMs(state) >= (orphan.startMs ?? 0) + Number(orphan.fields.ms)) endCall(orphan, undefined, state);
  else if (orphan && skippedBy(orphan) > 0) endStoppedSkip(orphan);
  byId('stop-jump').hidden = runningSkips === 0 && !orphanedSkip();
}

/** @param {number} ms */
async function skip(ms) {
  runningSkips++;
  showSkips();
  try {
    await act('advance', {ms});
  } finally {
    runningSkips--;
    showSkips();
  }
}

async function stopSkip() {
  await runCommand('end_advance').catch(() => {});
  await look().catch(() => {});
  // The reload may have kept its request from the cluster.
  const orphan = orphanedSkip();
  if (orphan) endStoppedSkip(orphan);
}

for (const one of document.querySelectorAll('[data-skip]'))
  one.addEventListener('click', () => skip(Number(one.getAttribute('data-skip'))));
byId('skip').addEventListener('submit', event => {
  event.preventDefault();
  const ms = parseDuration(byId('skip-time').value);
  if (ms >= 1) skip(ms); else complain('Give a duration of at least 1 ms, such as 90 s, 10 min or 2 h.');
});
byId('stop-jump').addEventListener('click', stopSkip);
