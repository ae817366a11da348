// Time on a screen: long times in which nothing happens are folded.

// How many of a sorted list are not above the value.
function countUpTo(list, key, value) {
  let low = 0;
  let high = list.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (key(list[middle]) <= value) low = middle + 1; else high = middle;
  }
  return low;
}

// Of sorted times in µs: `length` of the whole scale, `pieces` of time between folds as {at, to, place}, with how much
// was `folded` before each.
function foldedTime(times) {
  const gaps = times.map((time, i) => time - (i ? times[i - 1] : 0)).sort((a, b) => b - a);
  const usual = gaps.slice(12).reduce((sum, gap) => sum + gap, 0);
  const longest = Math.max(200e3, usual * 0.12);
  let piece = {at: 0, place: 0, folded: 0};
  let last = 0;
  const pieces = [piece];
  for (const time of times) {
    if (time - last > 2.5 * longest) {
      const half = longest / 2;
      piece.to = last + half;
      piece = {at: time - half, place: piece.place + piece.to - piece.at, folded: time - last - longest};
      pieces.push(piece);
    }
    last = Math.max(last, time);
  }
  piece.to = last;
  return {
    pieces,
    length: Math.max(1, piece.place + piece.to - piece.at),
    isFolded: time => time > pieces[Math.max(0, countUpTo(pieces, one => one.at, time) - 1)].to,
    placeOf(time) {
      const within = pieces[Math.max(0, countUpTo(pieces, one => one.at, time) - 1)];
      return within.place + Math.min(time, within.to) - within.at;
    },
    timeAt(place) {
      const within = pieces[Math.max(0, countUpTo(pieces, one => one.place, place) - 1)];
      return within.at + place - within.place;
    },
  };
}
