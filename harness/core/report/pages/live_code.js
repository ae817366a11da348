// The panel "For your test", which shows the steps as code.

// A host has no address that curl could call.
const languageLabels = Object.entries(languages).map(([name, {label}]) => [name, label]).concat(host ? [] : [['curl', 'curl']]);
let testLanguage = languageLabels.find(([name]) => name === remembered('wavetank-language'))?.[0] ?? 'python';

/**
 * Lets a long line break between the calls of a chain and before the members of a struct.
 * @param {string | HTMLElement} part
 */
const withBreaks = part => typeof part === 'string' ? part.split(/(?<=\))(?=\.)|(?<=\{)/).flatMap(piece => [piece, make('wbr')]).slice(0, -1) : [part];

let shownScript = '';

function showCode() {
  saveScript();
  const look = JSON.stringify([testLanguage, script.steps.filter(step => !step.isHidden).map(step => ({...step, seen: null}))]);
  if (look === shownScript) return;
  shownScript = look;
  const {imports, lines} = snippets(testLanguage, script.steps, script.isCut);
  byId('lines').replaceChildren(...lines.map(({step, text}) => make(`li.of-${step.kind}`, {ariaBusy: step.isPending ? 'true' : null},
      make('code', {}, ...highlighted(text).flatMap(withBreaks)))));
  byId('imports').textContent = imports.join('\n');
  byId('imports').hidden = !imports.length;
  for (const id of ['listing', 'copy', 'clear']) byId(id).hidden = !lines.length;
  byId('code-hint').hidden = lines.length > 0;
  byId('listing').scrollTop = byId('listing').scrollHeight;
  for (const tab of byId('languages').children) tab.ariaPressed = String(tab.getAttribute('value') === testLanguage);
}

// The playground has buttons of its own around this page.
if (host) Object.assign(host, {async addTestStep(/** @type {Step} */ {command, fields}) {
  if (!definitions) await readDefinitions();
  addStep('call', command, fields);
  showCode();
}});

// A call that is still waiting would block the test.
function copiedCode() {
  const steps = script.steps.map(step => step.isPending && step.command !== 'advance' ? {...step, isBackground: true} : step);
  const {imports, lines} = snippets(testLanguage, steps, script.isCut);
  return [...imports, ...(imports.length ? [''] : []), ...lines.map(line => line.text)].join('\n');
}

function clearCode() {
  dropSteps(script.steps.length, state?.rules ?? []);
  script.isCut = false;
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
    await navigator.clipboard.writeText(copiedCode());
    byId('copy').textContent = 'Copied';
    setTimeout(() => { byId('copy').textContent = 'Copy'; }, 1500);
  } catch {
    complain('The browser does not let this page copy; mark the lines instead.');
  }
});
