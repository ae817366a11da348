// The timeline: lanes on a canvas, of which only what can be seen is drawn. Long times without events are folded, so
// that a run that skips a week is still about what happened.

const timeline = (() => {
  const labels = 148;  // px, on the left
  const axis = 26;     // px, on top
  const lanes = [];    // {name, kind, height, top, events: numbers}
  let places = null;   // of each event on the folded scale
  let scale = null;
  let length = 1;      // of the whole scale
  let from = 0;        // what is in sight
  let to = 1;
  let colours = {};
  let width = 0;
  let waiting = false;
  let hidden = null;   // for each event whether it lies in a fold
  const downs = [];  // places at which something broke

  // Clients send heartbeats, poll in vain and commit the same offsets again also while nothing happens.
  function busyTimes() {
    const lastCommit = new Map();
    const times = [];
    for (const event of run.events) {
      if (event[FLAGS] & ROUTINE) continue;
      if (!(event[FLAGS] & FAILED) && run.texts[event[WHAT]].startsWith('OffsetCommit ')) {
        if (lastCommit.get(event[WHO]) === event[WHAT]) continue;
        lastCommit.set(event[WHO], event[WHAT]);
      }
      times.push(event[AT]);
      if (event[TOOK] > 0) times.push(event[AT] + event[TOOK]);
    }
    return [...times, run.end_us].sort((a, b) => a - b);
  }

  // --- lanes ---

  function sortIntoLanes() {
    const byName = new Map();
    const lane = (group, name, kind, height = 24) => {
      const key = `${group}\n${name}`;
      if (!byName.has(key)) byName.set(key, {group, name, kind, height, events: [], failed: [], longest: 0});
      return byName.get(key);
    };
    const groups = {call: [0, 'test'], time: [0, 'test'], rule: [1, 'faults'], leader: [2, 'controller'], topic: [2, 'controller']};
    const losses = [];
    const ids = new Set(run.events.filter(event => event[BROKER] >= 0).map(event => event[BROKER]));
    for (const id of [...ids].sort((a, b) => a - b)) lane(3, `broker ${id}`, 'broker').broker = id;
    run.events.forEach((event, number) => {
      const kind = kindOf(event);
      const who = run.texts[event[WHO]];
      if (hidden[number]) return;
      if (isLoss(event)) return losses.push(number);
      const mine = kind === 'request' ? lane(4, who, 'client') :
          kind === 'broker' ? (event[BROKER] >= 0 ? lane(3, `broker ${event[BROKER]}`, 'broker') : lane(2, who, 'marks')) :
          kind === 'schema' ? lane(2, who === 'registry' ? who : 'schemas', 'marks') :
          kind in groups ? lane(...groups[kind], 'marks') : lane(5, who, 'marks');
      mine.events.push(number);
      if (event[FLAGS] & FAILED) mine.failed.push(number);
      mine.longest = Math.max(mine.longest, event[TOOK]);
      if (kind === 'broker' && event[FLAGS] & FAILED) downs.push(places[number]);
    });
    const partitions = run.partitions.map(partition => ({group: 6, name: partition.name, kind: 'partition', height: 40, events: [], failed: [], longest: 0,
        points: partition.points, places: Float64Array.from(partition.points, point => scale.placeOf(point[0])), most: partition.points.reduce((most, point) => Math.max(most, point[4]), 1)}));
    for (const number of losses) {
      const name = run.texts[run.events[number][PARTITION]];
      const mine = partitions.find(one => one.name === name) ?? lane(5, name, 'marks');  // Internal topics are not sampled.
      mine.events.push(number);
      mine.failed.push(number);
    }
    // Those in which most happens come first.
    partitions.sort((a, b) => b.failed.length - a.failed.length || b.points.length - a.points.length || a.name.localeCompare(b.name, undefined, {numeric: true}));
    // A few troubled ones stand above all other lanes, and the rest of them before the healthy ones.
    const ranks = troubledPartitions(run.diagnosis);
    const troubled = partitions.filter(one => ranks.has(one.name)).sort((a, b) => ranks.get(a.name) - ranks.get(b.name));
    lanes.push(...troubled.slice(0, 4), ...[...byName.values()].sort((a, b) => a.group - b.group), ...troubled.slice(4),
               ...partitions.filter(one => !ranks.has(one.name)));
    let top = axis;
    let group = 0;
    for (const one of lanes) {
      if (one.group !== group && one.group > 2) top += 10;
      group = one.group;
      one.top = top;
      top += one.height;
    }
    $('height').style.height = `${top + 20}px`;
  }

  // --- drawing ---

  function readColours() {
    const style = getComputedStyle(document.documentElement);
    for (const name of ['paper', 'surface', 'sunk', 'line', 'ink', 'ink-2', 'ink-3', 'water', 'bad', 'warn',
                        'b1', 'b2', 'b3', 'b4', 'b5', 'b6', 'b7', 'b8']) {
      colours[name] = style.getPropertyValue(`--${name}`).trim();
    }
    colours.font = style.getPropertyValue('--text');
  }
  const ofBroker = id => id < 0 ? colours.bad : colours[brokerColour(id).slice(2)];
  const x = place => labels + (place - from) / (to - from) * (width - labels);
  const placeAt = position => from + (position - labels) / (width - labels) * (to - from);

  function prepare(canvas, height) {
    const scale = devicePixelRatio || 1;
    width = canvas.clientWidth || canvas.parentElement.clientWidth;
    if (canvas.width !== Math.round(width * scale) || canvas.height !== Math.round(height * scale)) {
      canvas.width = Math.round(width * scale);
      canvas.height = Math.round(height * scale);
      if (canvas.id === 'canvas') canvas.style.height = `${height}px`;
    }
    const pen = canvas.getContext('2d');
    pen.setTransform(scale, 0, 0, scale, 0, 0);
    pen.clearRect(0, 0, width, height);
    pen.textBaseline = 'middle';
    return pen;
  }

  function fits(number) { return !found || found[number]; }

  // Calls visit(number, left, right, event) for the events in sight: of those that begin in one pixel for the first
  // only, so that a million cost no more than the screen is wide. Failures are never left out.
  function visible(lane, visit) {
    const pixel = (to - from) / (width - labels);
    const at = number => places[number];
    const tell = number => {
      const event = run.events[number];
      const left = x(places[number]);
      const right = event[TOOK] > 0 ? x(scale.placeOf(event[AT] + event[TOOK])) : left;
      if (right >= labels) visit(number, Math.max(left, labels), Math.min(right, width + 2), event);
    };
    const {events, failed} = lane;
    for (let i = countUpTo(events, at, from - lane.longest); i < events.length && places[events[i]] <= to;) {
      const next = places[events[i]] + 0.7 * pixel;
      tell(events[i]);
      i = i + 1 < events.length && places[events[i + 1]] < next ? countUpTo(events, at, next) : i + 1;
    }
    if (failed.length === events.length) return;
    for (let i = countUpTo(failed, at, from - lane.longest); i < failed.length && places[failed[i]] <= to; ++i) tell(failed[i]);
  }

  function drawMarks(pen, lane, top) {
    const middle = top + lane.height / 2;
    const marks = [];
    visible(lane, (number, at, right, event) => marks.push([number, at, event]));
    marks.sort((a, b) => a[0] - b[0]);
    marks.forEach(([number, at, event], i) => {
      const kind = kindOf(event);
      const colour = ['rule', 'replay', 'warning'].includes(kind) ? colours.warn : event[FLAGS] & FAILED ? colours.bad :
          kind === 'call' || kind === 'time' ? colours.water : colours['ink-2'];
      pen.globalAlpha = fits(number) ? 1 : 0.15;
      pen.fillStyle = colour;
      pen.beginPath();
      pen.arc(at, middle, 3.5, 0, 7);
      pen.fill();
      const room = (i + 1 < marks.length ? marks[i + 1][1] : width) - at - 16;
      // A mark may stand for several events, and what holds to its right is the last of them.
      const last = lane.events[countUpTo(lane.events, one => places[one], placeAt(at + 1)) - 1] ?? number;
      const text = run.texts[run.events[kind === 'transaction' || kind === 'group' ? last : number][WHAT]];
      if (room < 34) return;
      pen.fillText(pen.measureText(text).width <= room ? text : shortened(pen, text, room), at + 8, middle + 0.5);
    });
    pen.globalAlpha = 1;
  }
  function shortened(pen, text, room) {
    const letters = Math.floor(room / 6.6);
    return letters < 5 ? '' : `${text.slice(0, letters - 1)}…`;
  }

  function drawClient(pen, lane, top) {
    const draw = (number, at, right, event) => {
      const failed = event[FLAGS] & FAILED;
      const quiet = event[FLAGS] & ROUTINE;
      pen.globalAlpha = !fits(number) ? 0.1 : quiet ? 0.3 : 1;
      pen.fillStyle = failed ? colours.bad : ofBroker(event[BROKER]);
      const inset = quiet ? 9 : 5;
      pen.fillRect(at, top + inset, Math.max(failed ? 3 : 1.6, right - at), lane.height - 2 * inset);
    };
    visible(lane, draw);
    pen.globalAlpha = 1;
  }

  // While it is there a broker has a band; what it was asked stands on it.
  function drawBroker(pen, lane, top) {
    const middle = top + lane.height / 2;
    let since = 0;
    let up = true;
    let paused = false;
    const band = upto => {
      if (upto < from || since > to || !up) return;
      pen.globalAlpha = paused ? 0.18 : 0.55;
      pen.fillStyle = ofBroker(lane.broker);
      const left = Math.max(labels, x(since));
      pen.fillRect(left, middle - 2.5, Math.min(width, x(upto)) - left, 5);
    };
    const changes = lane.events.filter(number => kindOf(run.events[number]) === 'broker');
    for (const number of changes) {
      band(places[number]);
      const what = run.texts[run.events[number][WHAT]];
      since = places[number];
      up = what !== 'is down';
      paused = what === 'is paused';
    }
    band(length);
    pen.globalAlpha = 1;
    for (const number of changes) {
      const at = x(places[number]);
      if (at < labels || at > width) continue;
      const failed = run.events[number][FLAGS] & FAILED;
      pen.fillStyle = failed ? colours.bad : ofBroker(lane.broker);
      pen.beginPath();
      pen.arc(at, middle, 4.5, 0, 7);
      pen.fill();
      const next = changes[changes.indexOf(number) + 1];
      if (failed && (next === undefined || x(places[next]) > at + 48)) pen.fillText('down', at + 9, middle + 0.5);
    }
  }

  // Colour says who leads, the curve how far the log has grown; what is not readable yet is amber, and a time
  // without a working leader is red.
  function drawPartition(pen, lane, top) {
    const {points, places: at, most, height} = lane;
    const bottom = top + height - 4;
    const high = offset => bottom - Math.max(0, offset) / most * (height - 10);
    const pixel = (to - from) / (width - labels);
    for (let i = Math.max(0, countUpTo(at, place => place, from) - 1); i < points.length && at[i] <= to;) {
      const leader = points[i][1];
      let next = i + 1;
      while (next < points.length && points[next][1] === leader && (points[next][4] < 0) === (points[i][4] < 0) && at[next] - at[i] < pixel) ++next;
      const [, , epoch, , leo, , lso] = points[next - 1];
      const left = Math.max(labels, Math.round(x(at[i])));
      const right = Math.round(Math.min(width, x(next < points.length ? at[next] : length)));
      i = next;
      if (right <= labels || epoch < 0) continue;  // A deleted topic has no epoch.
      const span = Math.max(1, right - left);
      pen.fillStyle = leo < 0 ? colours.bad : ofBroker(leader);
      pen.globalAlpha = leo < 0 ? 0.3 : 0.1;
      pen.fillRect(left, top + 3, span, height - 7);
      pen.globalAlpha = 0.3;
      pen.fillStyle = colours.warn;
      pen.fillRect(left, high(leo), span, Math.max(0, high(lso) - high(leo)));
      pen.fillStyle = ofBroker(leader);
      pen.globalAlpha = 0.42;
      const level = leo < 0 ? bottom : high(lso);
      pen.fillRect(left, level, span, bottom - level);
      pen.globalAlpha = 1;
      if (leo > 0) pen.fillRect(left, high(leo) - 1, span, 1.5);
    }
    pen.globalAlpha = 1;
    const [, , , , , hw, lso] = points[Math.max(0, countUpTo(at, place => place, to) - 1)];
    if (lso < hw) {
      const text = `held at offset ${grouped(lso)}`;
      pen.fillStyle = colours.ink;
      pen.fillText(text, width - pen.measureText(text).width - 14, top + height / 2);
    }
    visible(lane, (number, left, right, event) => drawLoss(pen, event, left, top, height));
  }
  function drawLoss(pen, event, at, top, height) {
    const text = `${grouped(event[LAST_LOST] - event[FIRST_LOST] + 1)} lost`;
    const room = pen.measureText(text).width + 12;
    const left = at + room > width ? at - room : at;
    pen.fillStyle = colours.bad;
    pen.fillRect(at - 1, top + 2, 2, height - 5);
    pen.fillRect(left, top + 2, room, 17);
    pen.fillStyle = colours.paper;
    pen.fillText(text, left + 6, top + 11);
  }

  function drawAxis(pen, height) {
    pen.fillStyle = colours.paper;
    pen.fillRect(0, 0, width, axis);
    const second = (width - labels) / (to - from);  // px a µs
    const steps = [1, 2, 5, 10, 20, 50, 100, 200, 500].flatMap(step => [step, step * 1e3]).concat(
        [1e6, 2e6, 5e6, 1e7, 3e7, 6e7, 3e8, 6e8, 1.8e9, 3.6e9, 2.16e10, 8.64e10]).sort((a, b) => a - b);
    const step = steps.find(one => one * second > 88) || 8.64e10;
    pen.strokeStyle = colours.line;
    pen.fillStyle = colours['ink-3'];
    pen.lineWidth = 1;
    let free = labels;
    const folds = scale.pieces.filter(piece => piece.folded).map(piece => x(piece.place));
    for (const piece of scale.pieces) {
      const begin = Math.max(piece.at, piece.at + from - piece.place);
      const end = Math.min(piece.to, piece.at + to - piece.place);
      const left = x(piece.place);
      if (piece.folded && left > labels && left < width) {
        const text = `${duration(piece.folded / 1000)} later`;
        pen.save();
        pen.setLineDash([3, 4]);
        pen.strokeStyle = colours['ink-3'];
        pen.globalAlpha = 0.45;
        pen.beginPath();
        pen.moveTo(left, axis);
        pen.lineTo(left, height);
        pen.stroke();
        pen.restore();
        if (left >= free - 12 && left + pen.measureText(text).width < width) {
          pen.fillText(text, left + 4, 13);
          free = left + pen.measureText(text).width + 16;
        }
      }
      for (let time = Math.ceil(begin / step) * step; time <= end; time += step) {
        const at = x(piece.place + time - piece.at);
        pen.beginPath();
        pen.moveTo(at, axis);
        pen.lineTo(at, height);
        pen.stroke();
        const label = clock(time / 1000, step >= 1e6 ? 0 : step >= 1e3 ? 3 : 6);
        const right = at + pen.measureText(label).width + 8;
        if (at < free || right > width || folds.some(fold => fold > at && fold < right)) continue;
        pen.fillText(label, at + 4, 13);
        free = right + 8;
      }
    }
  }

  function drawLanes() {
    const box = $('lanes');
    const height = box.clientHeight;
    const pen = prepare($('canvas'), height);
    const scroll = box.scrollTop;
    pen.font = `12px ${colours.font}`;
    drawAxis(pen, height);
    for (const place of downs) {
      const at = x(place);
      if (at < labels || at > width) continue;
      pen.globalAlpha = 0.35;
      pen.fillStyle = colours.bad;
      pen.fillRect(at - 0.5, axis, 1, height);
      pen.globalAlpha = 1;
    }
    pen.save();
    pen.beginPath();
    pen.rect(0, axis, width, height);
    pen.clip();
    const drawn = lanes.filter(lane => lane.top + lane.height - scroll > axis && lane.top - scroll < height);
    const draw = {marks: drawMarks, client: drawClient, broker: drawBroker, partition: drawPartition};
    for (const lane of drawn) draw[lane.kind](pen, lane, lane.top - scroll);
    drawChosen(pen, height);
    pen.fillStyle = colours.paper;
    pen.fillRect(0, axis, labels - 4, height);
    for (const lane of drawn) drawLabel(pen, lane, lane.top - scroll);
    pen.restore();
  }
  function drawChosen(pen, height) {
    if (chosen < 0) return;
    const at = x(places[chosen]);
    if (at < labels || at > width) return;
    pen.fillStyle = colours.water;
    pen.fillRect(at - 1, axis, 2, height);
  }
  function drawLabel(pen, lane, top) {
    const middle = top + lane.height / 2 + 0.5;
    const plain = lane.kind === 'partition' || lane.kind === 'client' || lane.kind === 'marks';
    pen.fillStyle = plain ? colours['ink-2'] : ofBroker(lane.broker);
    const number = lane.kind === 'partition' ? lane.name.slice(lane.name.lastIndexOf('-')) : '';
    const room = labels - 30;
    pen.fillText(pen.measureText(lane.name).width < room ? lane.name : shortened(pen, lane.name, room - pen.measureText(number).width) + number, 20, middle);
  }

  // How many events there are, and how many failures, in each 3 px of the whole run.
  let binned = {};
  function countBins() {
    if (binned.width === width && binned.found === found) return binned.bins;
    const bins = new Array(Math.ceil((width - labels) / 3) + 1).fill(0).map(() => [0, 0]);
    run.events.forEach((event, number) => {
      if (!fits(number) || hidden[number]) return;
      const bin = bins[Math.floor(places[number] / length * (width - labels) / 3)];
      bin[0] += event[FLAGS] & ROUTINE ? 0.3 : 1;
      if (event[FLAGS] & FAILED) ++bin[1];
    });
    binned = {width, found, bins};
    return bins;
  }

  // Where something happens in the whole run, and which part of it is in sight.
  function drawOverview() {
    const height = 54;
    const pen = prepare($('overview'), height);
    const bins = countBins();
    const most = Math.max(1, ...bins.map(bin => bin[0]));
    const left = labels + from / length * (width - labels);
    const right = labels + to / length * (width - labels);
    pen.fillStyle = colours.sunk;
    pen.fillRect(labels, 0, width, height);
    pen.fillStyle = colours.surface;
    pen.fillRect(left, 0, right - left, height);
    bins.forEach(([all, failed], i) => {
      const part = count => Math.sqrt(count / most) * (height - 12);
      pen.fillStyle = colours['ink-3'];
      pen.fillRect(labels + i * 3, height - part(all), 2, part(all));
      pen.fillStyle = colours.bad;
      pen.fillRect(labels + i * 3, height - part(failed), 2, part(failed));
    });
    pen.fillStyle = colours.water;
    for (const edge of [left, right - 2]) pen.fillRect(edge, 0, 2, height);
    pen.font = `12px ${colours.font}`;
    pen.fillStyle = colours['ink-3'];
    pen.fillText('whole run', 20, height / 2);
  }

  function draw() {
    if (waiting) return;
    waiting = true;
    requestAnimationFrame(() => {
      waiting = false;
      if (!places) return;
      drawOverview();
      drawLanes();
    });
  }

  // --- moving about ---

  function see(begin, end) {
    const size = Math.min(length * 1.02, Math.max(20, end - begin));
    from = Math.min(Math.max(-length * 0.01, begin), length * 1.01 - size);
    to = from + size;
    $('tip').hidden = true;
    draw();
  }
  function zoom(by, around = (from + to) / 2) { see(around - (around - from) * by, around + (to - around) * by); }
  const move = by => see(from + (to - from) * by, to + (to - from) * by);
  const fit = () => see(-length * 0.01, length * 1.01);

  function eventNear(pointer) {
    const box = $('canvas').getBoundingClientRect();
    const [left, top] = [pointer.clientX - box.left, pointer.clientY - box.top + $('lanes').scrollTop];
    const lane = lanes.find(one => top >= one.top && top < one.top + one.height);
    if (!lane || left < labels) return {left, lane};
    const near = {number: -1, far: 9};
    const place = placeAt(left);
    visible(lane, (number, at, right, event) => {
      const far = left >= at && left <= right ? (event[FLAGS] & ROUTINE ? 3 : 0) : Math.min(Math.abs(left - at), Math.abs(left - right));
      if (far <= near.far && fits(number)) Object.assign(near, {number, far});
    });
    return {left, lane, place, number: near.number};
  }

  return {
    draw,
    lanes,
    placeOf: number => places[number] / length,
    begin() {
      scale = foldedTime(busyTimes());
      hidden = Uint8Array.from(run.events, event => scale.isFolded(event[AT]));
      length = scale.length;
      places = Float64Array.from(run.events, event => scale.placeOf(event[AT]));
      sortIntoLanes();
      readColours();
      listenToMoves({labels, scale, inSight: () => ({from, to, width, length}), placeAt, eventNear, see, zoom, move, fit, draw});
      addEventListener('resize', () => { draw(); showList(); });
      addEventListener('theme', () => { readColours(); draw(); });
      fit();
    },
    // Brings an event into sight.
    show(number) {
      const place = places[number];
      if (place < from || place > to) see(place - (to - from) / 2, place + (to - from) / 2); else draw();
    },
  };
})();
