// The finding of a search: its sentence, and the steps of its run beside those of the run without faults.
/* exported showFinding */

/**
 * @typedef {object} FindingStep One row, as harness/search/timeline_views.cc writes it.
 * @property {number} id
 * @property {number} us
 * @property {string} service
 * @property {number} instance
 * @property {string} peer
 * @property {string} text
 * @property {string} brief
 * @property {string} result
 * @property {string} mark
 * @property {string[]} traits
 * @property {number | null} counterpart
 */

// A service that restarts in a loop would push the text off the page.
const mostInstanceLanes = 4;
const stepsAroundCentre = 400;

/** @param {FindingStep} step */
function laneOfStep({service, instance}) {
  if (!instance) return service;
  return instance < mostInstanceLanes ? `${service}#${instance}` : `${service}#${mostInstanceLanes}…`;
}

/**
 * Returns the names of the instances, and then those of the peers.
 * @param {FindingStep[]} steps
 */
function lanesOfSteps(steps) {
  const instances = steps.filter(step => step.instance).map(laneOfStep).sort();
  return [...new Set([...instances, ...steps.flatMap(step => [laneOfStep(step), step.peer])])].filter(Boolean);
}

/**
 * @param {string} lane
 * @param {string[]} lanes
 */
function laneStyle(lane, lanes) {
  const place = lanes.indexOf(lane);
  return `--at: ${place}; --of: var(${lane.includes('#') ? brokerColour(place + 1) : '--ink-2'})`;
}

/**
 * @param {FindingStep} step
 * @param {string[]} lanes
 */
function buildStep(step, lanes) {
  const [own, peer] = [laneOfStep(step), step.peer].map(lane => lanes.indexOf(lane));
  const isInward = step.traits.includes('inward');
  const arrow = peer >= 0 && make(isInward === peer > own ? 'b.back' : 'b',
                                  {style: `--from: ${Math.min(own, peer)}; --span: ${Math.abs(own - peer)}`});
  return make(['div.step', ...step.traits].join('.'), {style: laneStyle(laneOfStep(step), lanes), tabIndex: 0},
    make('time', {}, clock(step.us / 1000)),
    make('div.track', {'aria-hidden': true}, arrow, make('i', isInward ? {style: `--at: ${peer}`} : {})),
    make('p', {}, make('span.actor', {}, step.instance ? `${step.service}#${step.instance}` : step.service),
         make('span.brief', {}, step.brief), make('span.whole', {}, step.text),
         step.result && make('span.answer', {}, `→ ${step.result}`), step.mark && make('strong', {}, step.mark)));
}

/**
 * Fills a pane with the steps around one of them, scrolls there, and returns its row.
 * @param {HTMLElement} pane
 * @param { {steps: FindingStep[], lanes: string[], onChoice?: (step: FindingStep) => void} } view
 * @param {number} centre
 * @returns {HTMLElement | undefined}
 */
function showSteps(pane, view, centre) {
  const {steps, lanes, onChoice} = view;
  const from = Math.max(0, centre - stepsAroundCentre);
  const to = Math.min(steps.length, centre + stepsAroundCentre);
  const built = steps.slice(from, to).map(step => {
    const row = buildStep(step, lanes);
    if (onChoice && step.counterpart !== null) row.onfocus = () => onChoice(step);
    return row;
  });
  const names = lanes.map(lane => make('span', {style: laneStyle(lane, lanes), title: lane}, lane));
  pane.style.setProperty('--lanes', String(lanes.length));
  pane.replaceChildren(
    make('div.heads', {}, make('div', {}, ...names), make('h3', {}, pane.getAttribute('aria-label'))),
    from > 0 ? make('button', {onclick: () => showSteps(pane, view, from)}, counted(from, 'earlier step')) : '',
    ...built,
    to < steps.length ? make('button', {onclick: () => showSteps(pane, view, to)}, counted(steps.length - to, 'later step')) : '');
  const row = built[centre - from];
  if (row) pane.scrollTop = row.offsetTop - pane.clientHeight * 0.4;
  return row;
}

/** @param {string} id */
const partOfFinding = id => /** @type {HTMLElement} */ (document.getElementById(id));

/** @param {boolean} showsSteps */
function chooseView(showsSteps) {
  document.body.classList.toggle('shows-steps', showsSteps);
  partOfFinding('of-steps').setAttribute('aria-pressed', String(showsSteps));
  partOfFinding('of-brokers').setAttribute('aria-pressed', String(!showsSteps));
  if (!showsSteps) dispatchEvent(new Event('resize'));
}

/**
 * `showBrokersAt` takes the time of the fault, which a finding without processes lacks.
 * @param { {verdict: string, sentence: string, fault: string, writes: string[], differences: string[],
 *   run?: FindingStep[], usual?: FindingStep[]} } finding
 * @param {(us?: number) => void} showBrokersAt
 */
function showFinding({verdict, sentence, fault, writes, differences, run: steps = [], usual = []}, showBrokersAt) {
  document.title = `${verdict}: ${sentence} – Wavetank`;
  partOfFinding('verdict').textContent = verdict.toUpperCase();
  partOfFinding('sentence').textContent = sentence;
  partOfFinding('evidence').textContent = [`Fault:    ${fault}`, ...writes, ...differences].join('\n');
  partOfFinding('finding').hidden = false;
  partOfFinding('views').hidden = !steps.length;
  if (!steps.length) return showBrokersAt();
  const struck = Math.max(0, steps.findIndex(step => step.traits.includes('fault')));
  partOfFinding('of-steps').onclick = () => chooseView(true);
  partOfFinding('of-brokers').onclick = () => {
    chooseView(false);
    showBrokersAt(steps[struck].us);
  };
  chooseView(true);
  const lanes = lanesOfSteps([...steps, ...usual]);
  /** @param {FindingStep} step */
  const onChoice = step => {
    const same = usual.findIndex(one => one.id === step.counterpart);
    const centre = same >= 0 ? same : Math.max(0, usual.findIndex(one => one.us >= step.us));
    showSteps(partOfFinding('without-faults'), {steps: usual, lanes}, centre)?.setAttribute('aria-current', 'true');
  };
  showSteps(partOfFinding('with-fault'), {steps, lanes, onChoice}, struck);
  onChoice(steps[struck]);
}
