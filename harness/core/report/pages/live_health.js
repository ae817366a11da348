// Whether the cluster still responds. A look at a large cluster may be slow, so a small query of its own tells that.

const healthPauseMs = 1000;
const longestSilenceMs = 3000;
let isGone = false;

/** @param {string} reason It is empty while the cluster responds. */
function showHealth(reason) {
  isGone = reason !== '';
  document.body.classList.toggle('gone', isGone);
  for (const id of ['controls', 'skip-controls', 'stop-jump']) byId(id).disabled = isGone;
  byId('silence').hidden = !isGone;
  const sentence = isGone ? `The cluster ${reason}. This page shows its last known state.` : '';
  if (byId('silence').textContent !== sentence) byId('silence').textContent = sentence;
  showStatusLine();
}

async function checkHealth() {
  if (!document.hidden) {
    const late = isGone ? undefined : setTimeout(showHealth, longestSilenceMs, 'does not respond');
    const reason = await call('GET', '/v1/status', undefined, longestLookMs).then(
        () => '', error => error.name === 'TimeoutError' || error.code === 'busy' ? 'does not respond' : 'has stopped');
    clearTimeout(late);
    showHealth(reason);
  }
  setTimeout(checkHealth, healthPauseMs);
}
