// What the package knows about each test runner.
'use strict';

/**
 * Returns the time limit of the running test in milliseconds, if the runner lets a test find it.
 * @param {any} self the test function's `this`
 * @param {any} context its first argument
 * @param {unknown} test the test function
 * @returns {number | undefined}
 */
function runnerTimeout(self, context, test) {
  const globals = /** @type {any} */ (globalThis);
  if (context?.task?.file) return context.task.timeout;
  if (typeof self?.test?.fullTitle === 'function') return self.timeout();
  // Vitest's test.each passes no context.
  const task = globals.__vitest_worker__?.current;
  if (task?.type === 'test') return task.concurrent ? undefined : task.timeout;
  const symbol = Object.getOwnPropertySymbols(globals).find(one => one.description === 'JEST_STATE_SYMBOL');
  const jest = symbol && globals[symbol];
  const running = jest?.currentlyRunningTest;
  /** @type {(node: any) => boolean} */
  const isConcurrent = node => node?.concurrent || node?.children?.some(isConcurrent);
  // Among concurrent tests, the one that Jest calls the running one may be another.
  if (!running || (running.fn !== test && isConcurrent(jest.rootDescribeBlock))) return undefined;
  return running.timeout || jest.testTimeout;
}

module.exports = {runnerTimeout};
