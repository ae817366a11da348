// Moving about in the timeline.

// What is under the pointer: an event, or how far a partition was.
function showTip(pointer, {lane, place, number}, scale) {
  const tip = $('tip');
  const time = place === undefined ? '' : clock(scale.timeAt(place) / 1000);
  tip.hidden = true;
  if (lane?.kind === 'partition' && place !== undefined) {
    const point = lane.points[countUpTo(lane.places, one => one, place) - 1];
    if (!point || point[2] < 0) return;
    const [, leader, epoch, start, leo, hw, lso] = point;
    tip.replaceChildren(lane.name, make('br'), `leader ${leader < 0 ? 'none' : leader}, epoch ${epoch}`, make('br'),
        leo < 0 ? 'no broker serves its log' : `start ${start}, LSO ${lso}, HW ${hw}, LEO ${leo}`, make('br'), make('span.quiet', {}, time));
  } else if (number >= 0) {
    const event = run.events[number];
    tip.replaceChildren(textOf(event).filter(Boolean).join(' · '), make('br'), make('span.quiet', {}, clock(event[AT] / 1000)));
  } else {
    return;
  }
  tip.hidden = false;
  const box = $('timeline').getBoundingClientRect();
  const left = pointer.clientX - box.left;
  tip.style.left = `${Math.min(left + 14, box.width - tip.offsetWidth - 8)}px`;
  tip.style.top = `${Math.min(pointer.clientY - box.top + 16, box.height - tip.offsetHeight - 8)}px`;
}

// The pointer and the keys move the part of the run that is in sight: `inSight` tells it, `see` chooses it.
function listenToMoves({labels, scale, inSight, placeAt, eventNear, see, zoom, move, fit, draw}) {
  const canvas = $('canvas');
  let drag = null;
  canvas.addEventListener('wheel', event => {
    const sideways = Math.abs(event.deltaX) > Math.abs(event.deltaY);
    if (!sideways && !event.ctrlKey && !event.metaKey && !event.altKey) return;  // scrolls the lanes
    event.preventDefault();
    if (sideways) return move(event.deltaX / inSight().width);
    zoom(Math.exp(event.deltaY * 0.004), placeAt(event.clientX - canvas.getBoundingClientRect().left));
  }, {passive: false});
  canvas.addEventListener('pointerdown', event => {
    canvas.setPointerCapture(event.pointerId);
    drag = {x: event.clientX, ...inSight(), moved: false};
  });
  canvas.addEventListener('pointermove', event => {
    if (!drag) return showTip(event, eventNear(event), scale);
    const by = event.clientX - drag.x;
    if (Math.abs(by) > 4) drag.moved = true;
    const shift = by / (drag.width - labels) * (drag.to - drag.from);
    if (drag.moved) see(drag.from - shift, drag.to - shift);
  });
  canvas.addEventListener('pointerup', event => {
    const {number} = eventNear(event);
    if (drag && !drag.moved && number >= 0) openEvent(number, true);
    drag = null;
  });
  canvas.addEventListener('pointercancel', () => { drag = null; });
  canvas.addEventListener('dblclick', event => zoom(0.35, placeAt(event.clientX - canvas.getBoundingClientRect().left)));
  canvas.addEventListener('pointerleave', () => { $('tip').hidden = true; });
  const jump = event => {
    if (!event.buttons) return;
    const {from, to, width, length} = inSight();
    const middle = (event.clientX - $('overview').getBoundingClientRect().left - labels) / (width - labels) * length;
    see(middle - (to - from) / 2, middle + (to - from) / 2);
  };
  $('overview').addEventListener('pointerdown', jump);
  $('overview').addEventListener('pointermove', jump);
  $('lanes').addEventListener('scroll', draw, {passive: true});
  $('lanes').addEventListener('keydown', event => {
    const does = {ArrowLeft: () => move(-0.15), ArrowRight: () => move(0.15), '+': () => zoom(0.6), '=': () => zoom(0.6),
                  '-': () => zoom(1 / 0.6), 0: fit}[event.key];
    if (!does) return;
    event.preventDefault();
    does();
  });
  $('in').addEventListener('click', () => zoom(0.5));
  $('out').addEventListener('click', () => zoom(2));
  $('fit').addEventListener('click', fit);
}
