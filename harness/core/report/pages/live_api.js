// The page's only way to the cluster. A host that has no network, such as a playground, defines `window.wavetankHost`
// before this script runs.

/**
 * @typedef { {status: number, text: string}} Reply
 * @typedef { {request: (method: string, path: string, body?: string) => Promise<Reply>}} Host
 * @typedef { {type?: string, format?: string, description?: string, default?: unknown, minimum?: number, maximum?: number,
 *     items?: Schema, $ref?: string, title?: string, properties?: Record<string, Schema>, required?: string[]}} Schema
 * @typedef { {paths: Record<string, {post: {requestBody: {content: Record<string, {schema: Schema}>},
 *     responses: Record<string, {content: Record<string, {schema: Schema}>}>}}>,
 *     components: {schemas: Record<string, Schema>}}} OpenApi
 */

const host = /** @type { {wavetankHost?: Host}} */ (/** @type {unknown} */ (window)).wavetankHost;

const longestLookMs = 30_000;

/** @typedef {Error & {code: string}} CommandError A failure of the network has no code of the control API. */

/**
 * @param {string} method
 * @param {string} path
 * @param {string} [body]
 * @param {number} [timeoutMs]
 * @returns {Promise<Reply>}
 */
async function send(method, path, body, timeoutMs) {
  if (host) return host.request(method, path, body);
  const response = await fetch(path, {method, body, signal: timeoutMs ? AbortSignal.timeout(timeoutMs) : null});
  return {status: response.status, text: await response.text()};
}

/**
 * Returns the parsed response, or throws a CommandError.
 * @param {string} method
 * @param {string} path
 * @param {object} [body]
 * @param {number} [timeoutMs]
 */
async function call(method, path, body, timeoutMs) {
  const {status, text} = await send(method, path, body && JSON.stringify(body), timeoutMs);
  const response = JSON.parse(text);
  if (status >= 400) throw Object.assign(new Error(response.error.message), {code: response.error.code});
  return response;
}

/**
 * @param {string} name
 * @param {object} fields
 */
const runCommand = (name, fields = {}) => call('POST', `/v1/commands/${name}`, fields);

/** @type {OpenApi} The rule form and the lines for a test follow these definitions. */
let definitions;

async function readDefinitions() {
  definitions = await call('GET', '/v1/openapi.json');
}

/** @param {Schema} schema */
const resolved = schema => schema.$ref ? definitions.components.schemas[schema.$ref.split('/').at(-1) ?? ''] : schema;

/** @param {string} command */
const requestSchema = command => definitions.paths[`/v1/commands/${command}`].post.requestBody.content['application/json'].schema;

/** @param {string} command */
function hasResponse(command) {
  const {schema} = definitions.paths[`/v1/commands/${command}`].post.responses[200].content['application/json'];
  return Object.keys(resolved(schema).properties ?? {}).length > 0;
}

/** @param {string} id */
const byId = id => /** @type {HTMLInputElement} */ (document.getElementById(id));
