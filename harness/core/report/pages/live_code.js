// "For your test": every click is one command, which leaves its line here unless the cluster rejects it.

const mostSteps = 500;
/** @type {Step[]} */
let testSteps = [];

// A host has no address that curl could call.
const languageLabels = Object.entries(languages).map(([name, {label}]) => [name, label]).concat(host ? [] : [['curl', 'curl']]);
let testLanguage = languageLabels.find(([name]) => name === remembered('wavetank-language'))?.[0] ?? 'python';

/**
 * Lets a long line break between the calls of a chain and before the members of a struct.
 * @param {string | HTMLElement} part
 */
const withBreaks = part => typeof part === 'string' ? part.split(/(?<=\))(?=\.)|(?<=\{)/).flatMap(piece => [piece, make('wbr')]).slice(0, -1) : [part];

function showCode() {
  const {imports, lines} = snippets(testLanguage, testSteps);
  byId('lines').replaceChildren(...lines.map((line, i) =>
      make('li', {ariaBusy: testSteps[i].pending ? 'true' : null}, make('code', {}, ...highlighted(line).flatMap(withBreaks)))));
  byId('imports').textContent = imports.join('\n');
  byId('imports').hidden = !imports.length;
  for (const id of ['listing', 'copy', 'clear']) byId(id).hidden = !lines.length;
  byId('code-hint').hidden = lines.length > 0;
  byId('listing').scrollTop = byId('listing').scrollHeight;
  for (const tab of byId('languages').children) tab.ariaPressed = String(tab.getAttribute('value') === testLanguage);
}

/** @param {Step} step */
function addTestStep(step) {
  testSteps = [...testSteps.slice(1 - mostSteps), step];
  showCode();
}

// The playground has buttons of its own around this page.
if (host) Object.assign(host, {async addTestStep(/** @type {Step} */ step) {
  if (!definitions) await readDefinitions();
  addTestStep(step);
}});

/**
 * Runs a command for a click, and returns its response, or nothing if it was rejected.
 * @param {string} command
 * @param {Fields} fields
 * @param {Partial<Step>} more
 */
async function act(command, fields = {}, more = {}) {
  /** @type {Step} */
  const step = {command, fields, ...more, pending: true};
  addTestStep(step);
  let response;
  try {
    response = await runCommand(command, fields);
    if (command === 'add_rule') step.addedRule = response.rule;
    complain(response.warning ?? '');
  } catch (error) {
    testSteps = testSteps.filter(one => one !== step);
    complain(/** @type {Error} */ (error).message);
  }
  await look().catch(() => {});  // The next round reports a cluster that is gone.
  step.pending = false;
  showCode();
  return response;
}

function clearCode() {
  testSteps = [];
  showCode();
}

byId('languages').append(...languageLabels.map(([value, label]) => make('button', {type: 'button', value, onclick() {
  testLanguage = value;
  remembered('wavetank-language', value);
  showCode();
}}, label)));
byId('clear').addEventListener('click', clearCode);
byId('copy').addEventListener('click', async () => {
  try {
    await navigator.clipboard.writeText(snippets(testLanguage, testSteps).lines.join('\n'));
    byId('copy').textContent = 'Copied';
    setTimeout(() => { byId('copy').textContent = 'Copy'; }, 1500);
  } catch {
    complain('The browser does not let this page copy; mark the lines instead.');
  }
});
