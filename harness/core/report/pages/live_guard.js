// Keeps the second half of a double click, and a stray Enter, from starting a fault.

const doubleClickMs = 500;
const doubleClickPixels = 6;
/** @type { {time: number, x: number, y: number, target: EventTarget | null} | undefined} */
let lastClick;

/**
 * The first click may have replaced its button or scrolled another one under the pointer, so for a mouse the place counts
 * and not the element.
 * @param {MouseEvent} event
 */
function repeatsLastClick({detail, timeStamp, clientX, clientY, target}) {
  if (detail > 1) return true;
  if (!lastClick || timeStamp - lastClick.time >= doubleClickMs) return false;
  return detail === 0 ? target === lastClick.target : Math.hypot(clientX - lastClick.x, clientY - lastClick.y) <= doubleClickPixels;
}

byId('controls').addEventListener('click', event => {
  if (!repeatsLastClick(event)) {
    lastClick = {time: event.timeStamp, x: event.clientX, y: event.clientY, target: event.target};
  } else if (event.target instanceof Element && event.target.closest('button:not(.fold, .plain, .node), #depth')) {
    event.preventDefault();
    event.stopPropagation();
  }
}, true);
// Whoever has typed another value means the next Enter.
byId('write').addEventListener('input', () => { lastClick = undefined; });

addEventListener('keydown', event => {
  if (event.key !== 'Enter') return;
  if (event.repeat) {
    event.preventDefault();
  } else if (event.target instanceof HTMLInputElement && byId('rule').contains(event.target)) {
    // Here Enter also accepts a suggestion, long before the rule is complete.
    event.preventDefault();
    byId('add-rule').focus();
  }
}, true);
