// Runs the command of a click, and notes it for the test's code.

// A browser has six connections to a host, and the call that releases the others needs one.
const mostWaitingCalls = 3;
// A fault can make these wait.
const waitingCommands = /_records$|_leader$|^(crash|stop|restart)_broker$|^(abort_transaction|expire_member)$/;
const quickCallMs = 1000;
// With another error, the cluster itself has ended.
const repeatableErrors = ['unavailable', 'timed_out', 'invalid_argument', 'not_found', 'already_exists'];
/** @type {Promise<unknown>} */
let lastTurn = Promise.resolve();

/** @param {string} command */
function obstacleTo(command) {
  const waiting = pendingCalls();
  if (isGone) return 'The cluster does not respond.';
  if (waiting.some(step => step.command === 'advance')) return 'The clock is still skipping. Wait for it, or stop the jump.';
  // A restart may be what the others wait for.
  if (waiting.length >= mostWaitingCalls + Number(command === 'restart_broker') && waitingCommands.test(command))
    return `${waiting.length} calls are still waiting. End the fault that holds them first.`;
  return '';
}

/**
 * @param {Step} step
 * @param {CommandError | undefined} error
 */
function noteOutcome(step, error) {
  if (step.command === 'advance' && error?.code === 'interrupted') return endStoppedSkip(step);
  // These two fail only for a mistake in their form.
  if (error && (['add_rule', 'advance'].includes(step.command) || !repeatableErrors.includes(error.code))) dropCall(step);
  endCall(step, error?.code, state);
}

/**
 * @param {string} command
 * @param {Fields} fields
 * @param {Partial<Step>} more
 * @param {() => void} endTurn It lets the next click begin.
 */
async function runCall(command, fields, more, endTurn) {
  // What has happened by itself until now must not pass for the effect of this call.
  const obstacle = obstacleTo(command) || await look().then(() => '', error => error.message);
  if (obstacle || !state) return complain(obstacle);
  const step = beginCall(command, fields, {...more, lastEvent: lastEventId()}, state);
  showCode();
  setTimeout(endTurn, quickCallMs);
  let response, error;
  try {
    response = await runCommand(command, fields);
    if (command === 'add_rule') step.addedRule = response.rule;
  } catch (thrown) {
    error = /** @type {CommandError} */ (thrown);
  }
  await look().catch(() => {});  // The check of its health reports a cluster that is gone.
  if (state) noteOutcome(step, error);
  showCode();
  complain(error?.code === 'interrupted' ? '' : error?.message ?? response.warning ?? '');
  return response;
}

/**
 * Returns the response, or nothing after an error. Quick calls run one after the other, as they will in the test.
 * @param {string} command
 * @param {Fields} fields
 * @param {Partial<Step>} more
 */
async function act(command, fields = {}, more = {}) {
  const earlier = lastTurn;
  let endTurn = () => {};
  lastTurn = new Promise(resolve => { endTurn = () => resolve(undefined); });
  await earlier;
  return runCall(command, fields, more, endTurn).finally(endTurn);
}
