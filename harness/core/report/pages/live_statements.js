// How each language expects an error, runs a call beside later ones, and asserts that a rule has fired. None of it needs
// a test framework, except for Go's `t`.

/**
 * @typedef {object} Statements
 * @property {string} comment
 * @property {(call: string, code: string, command: string) => string} failing
 * @property {(variable: string, call: string, command: string) => string} start
 * @property {(variable: string, code?: string) => string} join It expects an error if there is a code.
 * @property {string} pause It gives a started call the time to reach the cluster.
 * @property {(rule: string, holding?: number) => string} awaitRule For the result of a rule's builder.
 * @property {(call: string, rule: string) => string} requireHit For the call that returns a rule's state.
 */

/** @param {string} code */
const noFailure = code => `"The call should fail with ${code}."`;
/** @param {string} rule */
const notFired = rule => `"${rule} has not fired."`;

/** @type {(call: string, code: string) => string} */
const failingCpp = (call, code) => `try {\n  ${call};\n  throw std::logic_error(${noFailure(code)});\n` +
    `} catch (const wavetank::Error& error) {\n  if (error.control_code() != "${code}") throw;\n}`;
/** @type {(call: string, code: string) => string} */
const failingPython = (call, code) => `try:\n    ${call}\n    raise AssertionError(${noFailure(code)})\n` +
    `except WavetankError as error:\n    assert error.code == "${code}", error`;
/** @type {(call: string, code: string, type: string, isExpected: string) => string} */
const failingJava = (call, code, type, isExpected) => `try {\n  ${call};\n  throw new AssertionError(${noFailure(code)});\n` +
    `} catch (${type} error) {\n  if (!${isExpected}) throw error;\n}`;
/** @type {(call: string, code: string) => string} */
const failingNode = (call, code) => `await ${call}.then(\n  () => { throw new Error(${noFailure(code)}); },\n` +
    `  error => { if (error.code !== "${code}") throw error; });`;
/** @type {(call: string, command: string) => string} */
const goError = (call, command) => `${hasResponse(command) ? '_, ' : ''}err := ${call}`;
/** @type {(assignment: string, code?: string) => string} */
const goCheck = (assignment, code) => `if ${assignment}; err ${code ? '==' : '!='} nil {\n\tt.Fatal(${code ? noFailure(code) : 'err'})\n}`;

/** @type {Record<string, Statements>} */
const statements = {
  cpp: {
    comment: '//',
    failing: failingCpp,
    start: (variable, call) => `auto ${variable} = std::async(std::launch::async, [&] { ${call}; });`,
    join: (variable, code) => code ? failingCpp(`${variable}.get()`, code) : `${variable}.get();`,
    pause: 'std::this_thread::sleep_for(std::chrono::milliseconds(500));',
    awaitRule: (rule, holding) => `if (!${rule}.${holding ? `wait_held(${holding})` : 'wait()'}) throw std::logic_error(${notFired(rule)});`,
    requireHit: (call, rule) => `if (${call}.hits == 0) throw std::logic_error(${notFired(rule)});`,
  },
  python: {
    comment: '#',
    failing: failingPython,
    start: (variable, call) => `${variable} = ThreadPoolExecutor().submit(lambda: ${call})`,
    join: (variable, code) => code ? failingPython(`${variable}.result()`, code) : `${variable}.result()`,
    pause: 'time.sleep(0.5)',
    awaitRule: (rule, holding) => `${rule}.${holding ? `wait_held(${holding})` : 'wait()'}`,
    requireHit: (call, rule) => `assert ${call}["hits"] > 0, ${notFired(rule)}`,
  },
  java: {
    comment: '//',
    failing: (call, code) => failingJava(call, code, 'WavetankException', `error.code().equals("${code}")`),
    start: (variable, call) => `var ${variable} = CompletableFuture.runAsync(() -> ${call}, task -> new Thread(task).start());`,
    join: (variable, code) => !code ? `${variable}.join();` : failingJava(`${variable}.join()`, code, 'CompletionException',
        `(error.getCause() instanceof WavetankException cause && cause.code().equals("${code}"))`),
    pause: 'LockSupport.parkNanos(500_000_000);',
    awaitRule: (rule, holding) => `${rule}.${holding ? `awaitHeld(${holding}` : 'await(1'}, Duration.ofSeconds(5));`,
    requireHit: (call, rule) => `if (${call}.hits() == 0) throw new AssertionError(${notFired(rule)});`,
  },
  go: {
    comment: '//',
    failing: (call, code, command) => goCheck(goError(call, command), code),
    start: (variable, call, command) => `${variable} := make(chan error, 1)\ngo func() {\n\t${goError(call, command)}\n\t${variable} <- err\n}()`,
    join: (variable, code) => goCheck(`err := <-${variable}`, code),
    pause: 'time.Sleep(500 * time.Millisecond)',
    awaitRule: (rule, holding) => `${rule}.${holding ? `WaitHeld(${holding}` : 'Wait(1'}, 5 * time.Second)`,
    requireHit: (call, rule) => `if state, err := ${call}; err != nil || state.Hits == 0 {\n\tt.Fatal(${notFired(rule)}, err)\n}`,
  },
  node: {
    comment: '//',
    failing: failingNode,
    // An error that comes before its `await` would end the process.
    start: (variable, call) => `const ${variable} = ${call};\n${variable}.catch(() => {});`,
    join: (variable, code) => code ? failingNode(variable, code) : `await ${variable};`,
    pause: 'await new Promise(resolve => setTimeout(resolve, 500));',
    awaitRule: (rule, holding) => `await ${rule}.${holding ? `waitHeld(${holding})` : 'wait()'};`,
    requireHit: (call, rule) => `if ((await ${call}).hits === 0) throw new Error(${notFired(rule)});`,
  },
};
