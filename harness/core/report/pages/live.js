// Asks the control API how all stands, again and again, and shows it.

/** @type {LiveView} The last overview. It is null until the first look. */
let state = null;
let change = 0;       // the story is known up to here
let startedNs = null; // of which cluster
const events = new Map();  // of the story, by id

function complain(text) {
  $('trouble').textContent = text;
  $('trouble').hidden = !text;
  clearTimeout(complain.later);
  if (text) complain.later = setTimeout(complain, 7000, '');
}

function button(label, kind, what) {
  return make(`button${kind ? '.' + kind : ''}`, {type: 'button', onclick: what}, label);
}

// Brings what a click has opened into the window.
function reveal(element) {
  element.style.scrollMargin = `${document.querySelector('header').offsetHeight + 8}px 0 12px`;
  element.scrollIntoView({block: 'nearest'});
}

// The focus never passes to another button, where the next Enter would start a fault.
function refocus(element, label) {
  const same = [...element.querySelectorAll('button')].find(one => one.textContent === label);
  if (!same && element.tabIndex < 0) element.tabIndex = -1;
  (same ?? element).focus({preventScroll: true});
}

// Elements stay where they are while nothing about them changes: a button must not go away under the hand.
function keep(parent, items, keyOf, build) {
  const old = new Map([...parent.children].map(element => [element.dataset.key, element]));
  let before = null;
  for (const item of items) {
    const key = String(keyOf(item));
    const look = JSON.stringify(item);
    let element = old.get(key);
    if (!element || element.look !== look) {
      const fresh = build(item);
      fresh.dataset.key = key;
      fresh.look = look;
      if (element) {
        const focused = element.contains(document.activeElement) && document.activeElement;
        element.replaceWith(fresh);
        if (focused) refocus(fresh, focused === element ? null : focused.textContent);
      }
      element = fresh;
    }
    old.delete(key);
    const place = before ? before.nextSibling : parent.firstChild;
    if (place !== element) parent.insertBefore(element, place);
    before = element;
  }
  for (const element of old.values()) element.remove();
}

function setFolded(toggle, folded) {
  toggle.ariaExpanded = String(!folded);
  toggle.closest('section').classList.toggle('folded', folded);
}
for (const toggle of document.querySelectorAll('.fold')) toggle.onclick = () => {
  setFolded(toggle, toggle.ariaExpanded === 'true');
  reveal(toggle.closest('section'));
};

// Only a page that opens on a trouble folds by itself, because later somebody may be using the controls.
function showDiagnosis(isFirstLook) {
  const troubles = state.diagnosis;
  $('diagnosis-section').hidden = !troubles.length;
  keep($('diagnosis'), troubles.map(({kind, text}, place) => ({kind, text, place})), one => one.place, buildTrouble);
  if (isFirstLook) for (const toggle of document.querySelectorAll('.fold')) setFolded(toggle, troubles.length > 0);
}

function showDeliveries() {
  $('deliveries-section').hidden = !state.deliveries.length;
  keep($('deliveries'), state.deliveries.map((text, place) => ({text, place})), one => one.place, ({text}) => make('li', {}, text));
}

function showCluster() {
  const leads = new Map();
  for (const {topic, leader} of partitions) {
    if ($('internal').checked || !topic.startsWith('__')) leads.set(leader, (leads.get(leader) || 0) + 1);
  }
  showDiagram(state, leads);
}
