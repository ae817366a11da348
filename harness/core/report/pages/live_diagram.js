// The diagram of the cluster's nodes and links, and the faults that can be started on them.

/**
 * @typedef { {sender: string, receiver: string, blocked: boolean, clogged: boolean}} CutLink
 * @typedef { {name: string, kind: string, title: string, note: string, status: string, id?: number, address?: string,
 *     active?: boolean, portClosed?: boolean}} DiagramNode `name` is the one that `block` takes.
 * @typedef { {connections: number, log_kind: string, bookies: string[], closed_ports: number[], links: CutLink[],
 *     brokers: {id: number, status: string, fenced: boolean, address?: string}[],
 *     quorum: {leader: number, controllers: {id: number, status: string, role: string, epoch: number}[]},
 *     registry?: {state: string, subjects: unknown[]}}} ClusterView
 */

const mostLinkedBrokers = 8;  // In a larger cluster, only the working links of the chosen node are drawn.
/** @type {DiagramNode[]} */
let diagramNodes = [];
/** @type {ClusterView} */
let clusterView;
let chosenNode = '';

/**
 * @param {ClusterView} view
 * @param {Map<number, number>} leads The number of partitions that each broker leads.
 * @returns {DiagramNode[][]} The rows of the diagram.
 */
function diagramRows({connections, quorum, brokers, closed_ports: closedPorts, bookies, registry, log_kind: logKind}, leads) {
  const isQuorum = quorum.controllers.length > 1;
  const controllers = quorum.controllers.map(({id, status, role, epoch}) => ({
    name: isQuorum ? `controller-${id}` : 'controller', kind: 'controller', id: isQuorum ? id : undefined, status,
    title: isQuorum ? `Controller ${id}` : 'Controller', active: id === quorum.leader,
    note: isQuorum ? `${role}, epoch ${epoch}` : 'active',
  }));
  const servers = brokers.map(({id, status, fenced, address}) => ({
    name: `broker-${id}`, kind: 'broker', id, status, address, title: `Broker ${id}`, portClosed: closedPorts.includes(id),
    note: fenced ? 'fenced' : closedPorts.includes(id) ? 'port closed' : `leads ${grouped(leads.get(id) ?? 0)}`,
  }));
  /** @type {(name: string, title: string) => DiagramNode} */
  const store = (name, title) => ({name, title, kind: 'store', status: 'running', note: ''});
  return [
    [{name: 'outside', kind: 'clients', title: 'Clients', status: 'running', note: counted(connections, 'connection')},
     ...controllers],
    servers,
    [...(logKind === 'shared' ? [store('object-store', 'Object store')] : []),
     ...bookies.map((status, i) => ({name: `bookie-${i + 1}`, kind: 'bookie', id: i + 1, status, title: `Bookie ${i + 1}`, note: ''})),
     store('metadata-store', 'Metadata store'),
     ...(registry ? [{name: 'registry', kind: 'registry', title: 'Registry', status: registry.state, note: ''}] : [])],
  ];
}

/** @param {DiagramNode} node */
function buildNode({name, kind, id, title, note, status, active, portClosed}) {
  const about = status === 'running' ? note : status;
  const style = kind === 'broker' && status === 'running' ? `--of: var(${brokerColour(id)})` : '';
  return make(`button.node.of-${kind}.${status}${active ? '.active' : ''}`, {type: 'button', style, onclick: () => openNode(name)},
      make('b', {}, make('i'), title), about && make(`span${portClosed || note === 'fenced' ? '.warn' : ''}`, {}, about));
}

/**
 * Returns the buttons of a node as label, command, style and further fields.
 * @param {DiagramNode} node
 * @returns {[string, string, string, Fields?][]}
 */
function nodeCommands({kind, status, portClosed}) {
  if (kind === 'store' || kind === 'clients') return [];
  /** @type {[string, string, string, Fields?][]} */
  const all = [status === 'down' ? ['Restart', `restart_${kind}`, 'main'] : ['Crash', `crash_${kind}`, 'harm']];
  if (kind === 'bookie') return status === 'down' ? all : [...all, ['Crash and lose its data', 'crash_bookie', 'harm', {lose_data: true}]];
  if (status !== 'down') all.push(status === 'paused' ? ['Resume', `resume_${kind}`, 'main'] : ['Pause', `pause_${kind}`, '']);
  if (kind !== 'broker') return all;
  if (status === 'running') all.push(['Stop', 'stop_broker', ''], portClosed ? ['Open port', 'open_port', 'main'] : ['Close port', 'close_port', '']);
  if (clusterView.log_kind === 'replicated') all.push(['Power off', 'power_off', 'harm'], ['Wipe disk', 'wipe_disk', 'harm']);
  return all;
}

/** @param {DiagramNode} node */
function buildNodeActions(node) {
  const target = node.id === undefined ? {} : {[node.kind]: node.id};
  return make('div', {}, make('strong', {}, node.title), node.address && make('span.quiet', {}, node.address),
      make('span.does', {}, ...nodeCommands(node).map(([label, command, style, more]) =>
          button(label, style, () => act(command, {...target, ...more})))));
}

/** @param {string} name */
const nodeTitle = name => diagramNodes.find(node => node.name === name)?.title ?? name;

/**
 * @param {string} name
 * @param {string} [peer] The other end of a link.
 */
function chooseNode(name, peer) {
  const node = diagramNodes.find(one => one.name === name);
  if (!node) return;
  chosenNode = name;
  for (const element of byId('diagram').querySelectorAll('.node'))
    element.ariaPressed = String(element.getAttribute('data-key') === name);
  keep(byId('node-actions'), [{...node, note: ''}], () => 'node', buildNodeActions);
  const peers = diagramNodes.filter(one => one !== node).map(one => one.name);
  const wanted = peer ?? byId('peer').value;
  keep(byId('peer'), peers, String, (/** @type {string} */ value) => make('option', {value}, nodeTitle(value)));
  if (peers.includes(wanted) && byId('peer').value !== wanted) byId('peer').value = wanted;
  drawLinks();
}

/**
 * @param {string} name
 * @param {string} [peer]
 */
function openNode(name, peer) {
  chooseNode(name, peer);
  reveal(byId('node-bar'));
}

/**
 * Returns the pairs of nodes that talk to each other in a healthy cluster.
 * @returns {[string, string][]}
 */
function workingLinks() {
  /** @param {(node: DiagramNode) => unknown} test */
  const names = test => diagramNodes.filter(test).map(node => node.name);
  const brokers = names(node => node.kind === 'broker');
  const isShared = clusterView.log_kind === 'shared';
  const peers = names(({kind, active}) => kind === 'clients' || active || (isShared && (kind === 'store' || kind === 'bookie')));
  /** @type {(some: string[], others: string[]) => [string, string][]} */
  const between = (some, others) => some.flatMap(one => others.map(other => /** @type {[string, string]} */ ([one, other])));
  const all = [...between(brokers, peers),
               ...between(names(node => node.active), names(node => node.kind === 'controller' && !node.active)),
               ...between(names(node => node.kind === 'registry'), ['metadata-store']),
               ...(isShared ? [] : brokers.flatMap((one, i) => between([one], brokers.slice(i + 1))))];
  return brokers.length <= mostLinkedBrokers ? all : all.filter(ends => ends.includes(chosenNode));
}

/**
 * Returns the path from one box to another. Boxes of one row that are not neighbours are joined by an arc.
 * @param {HTMLElement} from
 * @param {HTMLElement} to
 */
function linkPath(from, to) {
  const [x1, x2] = [from, to].map(box => box.offsetLeft + box.offsetWidth / 2);
  /** @param {HTMLElement} box */
  const bottom = box => box.offsetTop + box.offsetHeight;
  if (from.offsetTop >= bottom(to) || to.offsetTop >= bottom(from)) {
    const [y1, y2] = from.offsetTop < to.offsetTop ? [bottom(from), to.offsetTop] : [from.offsetTop, bottom(to)];
    const shift = Math.max(-24, Math.min(24, (x2 - x1) / 14));
    return `M${x1 + shift} ${y1} C${x1 + shift} ${(y1 + y2) / 2} ${x2 - shift} ${(y1 + y2) / 2} ${x2 - shift} ${y2}`;
  }
  const side = Math.sign(x2 - x1);
  if (from.nextElementSibling === to || to.nextElementSibling === from)
    return `M${x1 + side * from.offsetWidth / 2} ${from.offsetTop + from.offsetHeight / 2} H${x2 - side * to.offsetWidth / 2}`;
  const isTopRow = from.parentElement?.id === 'row-0';
  const [y, bend] = isTopRow ? [from.offsetTop, -24] : [bottom(from), 28];
  return `M${x1 + side * 36} ${y} C${x1 + side * 46} ${y + bend} ${x2 - side * 46} ${y + bend} ${x2 - side * 36} ${y}`;
}

function drawLinks() {
  const boxes = new Map([...byId('diagram').querySelectorAll('button')].map(box => [box.dataset.key, box]));
  const isCut = new Set(clusterView.links.flatMap(({sender, receiver}) => [`${sender} ${receiver}`, `${receiver} ${sender}`]));
  const isDown = new Set(diagramNodes.filter(node => node.status === 'down').map(node => node.name));
  const working = workingLinks().filter(ends => !isCut.has(ends.join(' ')) && !ends.some(end => isDown.has(end)));
  const wanted = [...working.map(ends => ({ends, style: ends.includes(chosenNode) ? 'near' : 'far'})),
                  ...cutsOf(clusterView.links).flatMap(({verb, directions}) => directions.map((ends, i) =>
                      ({ends, style: `${verb === 'block' ? 'blocked' : 'clogged'}${i ? ' reverse' : ''}`})))];
  const paths = wanted.flatMap(({ends, style}) => {
    const [from, to] = ends.map(end => boxes.get(end));
    return from && to && from !== to ? [{ends, style, d: linkPath(from, to)}] : [];
  });
  keep(byId('wires'), paths, (/** @type {typeof paths[0]} */ {ends, style}) => `${style} ${ends}`, (/** @type {typeof paths[0]} */ {ends, style, d}) => {
    const wire = document.createElementNS('http://www.w3.org/2000/svg', 'g');
    wire.setAttribute('class', style);
    // The second path is wide and invisible, so that a thin line is easy to click.
    for (const part of ['line', 'grip']) {
      const path = wire.appendChild(document.createElementNS('http://www.w3.org/2000/svg', 'path'));
      path.setAttribute('d', d);
      path.setAttribute('class', part);
    }
    wire.addEventListener('click', () => openNode(ends[0], ends[1]));
    return wire;
  });
}

/**
 * @param {string} command
 * @param {string[][]} directions Each is a sender and a receiver.
 */
async function changeLinks(command, directions) {
  for (const [from, to] of directions) await act(command, {from, to});
}

/**
 * Joins the two directions of a link that is cut in the same way in both.
 * @param {CutLink[]} links
 */
function cutsOf(links) {
  /** @type {Map<string, {key: string, verb: string, directions: string[][]}>} */
  const cuts = new Map();
  for (const {sender, receiver, blocked, clogged} of links) {
    for (const verb of [...(blocked ? ['block'] : []), ...(clogged ? ['clog'] : [])]) {
      const key = JSON.stringify([verb, [sender, receiver].sort()]);
      cuts.set(key, {key, verb, directions: [...cuts.get(key)?.directions ?? [], [sender, receiver]]});
    }
  }
  return [...cuts.values()];
}

/** @param {ReturnType<typeof cutsOf>[0]} cut */
function buildCut({verb, directions}) {
  const [from, to] = directions[0].map(nodeTitle);
  return make('li', {}, verb === 'block' ? make('span.pill.bad', {}, 'blocked') : make('span.pill.warn', {}, 'clogged'),
      `${from} ${directions.length > 1 ? '⇄' : '→'} ${to}`,
      make('span.does', {}, button(`Un${verb}`, '', () => changeLinks(`un${verb}`, directions))));
}

/**
 * @param {ClusterView} view
 * @param {Map<number, number>} leads
 */
function showDiagram(view, leads) {
  clusterView = view;
  const tiers = diagramRows(view, leads);
  diagramNodes = tiers.flat();
  tiers.forEach((tier, i) => keep(byId(`row-${i}`), tier, (/** @type {DiagramNode} */ node) => node.name, buildNode));
  keep(byId('cuts'), cutsOf(view.links), (/** @type { {key: string}} */ cut) => cut.key, buildCut);
  byId('heal').hidden = !view.links.length;
  const hasController = view.quorum.controllers.some(({id, status}) => id === view.quorum.leader && status === 'running');
  byId('cluster-note').textContent = `${view.log_kind} log${hasController ? '' : ' · no controller is active, so no leader moves'}`;
  chooseNode(diagramNodes.some(node => node.name === chosenNode) ? chosenNode : tiers[1][0].name);
}

for (const command of ['block', 'clog']) {
  byId(command).addEventListener('click', () => {
    const out = [chosenNode, byId('peer').value];
    const back = out.toReversed();
    changeLinks(command, {both: [out, back], out: [out], back: [back]}[byId('direction').value] ?? []);
  });
}
byId('heal').addEventListener('click', () => act('heal'));
new ResizeObserver(() => clusterView && drawLinks()).observe(byId('diagram'));
