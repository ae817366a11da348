// The HTTP server of the control API. The routes, and the check of where a request comes from, are the module's.
'use strict';
const http = require('node:http');
const {withKeptRecording} = require('./recordings.js');

const MOST_BODY_BYTES = 1024 * 1024;
const IDLE_MS = 30_000;

/**
 * @param {string} code
 * @param {string} message
 */
const errorBody = (code, message) => `${JSON.stringify({error: {code, message}})}\n`;

/**
 * @param {http.ServerResponse} response
 * @param {number} status
 * @param {string} code
 * @param {string} message
 */
function refuse(response, status, code, message) {
  response.writeHead(status, {'Content-Type': 'application/json', 'Connection': 'close'});
  response.end(errorBody(code, message));
}

/**
 * Node's own response to what it cannot parse has no body.
 * @param {Error & {code?: string, reason?: string}} error
 * @param {import('node:stream').Duplex} socket
 */
function refuseMalformed(error, socket) {
  if (!error.code?.startsWith('HPE_') || !socket.writable) return void socket.destroy();
  const [status, body] = error.code === 'HPE_HEADER_OVERFLOW' ? [431, errorBody('too_large', 'The header is too long.')] :
    [400, errorBody('bad_request', `This is no HTTP request: ${error.reason}.`)];
  socket.end(`HTTP/1.1 ${status} ${http.STATUS_CODES[status]}\r\nContent-Type: application/json\r\nConnection: close\r\n` +
             `Content-Length: ${Buffer.byteLength(body)}\r\n\r\n${body}`, () => socket.destroy());
}

/**
 * @param {import('./engine.js').Engine} engine
 * @param {import('./sockets.js').Sockets} sockets
 * @param {Promise<unknown>} started
 */
function createControlServer(engine, sockets, started) {
  const options = {requestTimeout: IDLE_MS, headersTimeout: IDLE_MS, noDelay: true, requireHostHeader: false};
  const server = http.createServer(options, (request, response) => {
    /** @type {Buffer[]} */
    const parts = [];
    let size = 0;
    request.on('data', part => {
      size += part.length;
      if (size <= MOST_BODY_BYTES) parts.push(part);
    });
    request.on('end', async () => {
      if (size > MOST_BODY_BYTES) return refuse(response, 413, 'too_large', `The body is longer than ${MOST_BODY_BYTES} bytes.`);
      await started;
      const head = {method: request.method, target: request.url, headers: request.headers};
      try {
        response.on('close', engine.request(head, Buffer.concat(parts), async result => {
          const {status, headers, body} = withKeptRecording(result);
          // The response to a restart promises an open port.
          await sockets.settled;
          response.writeHead(status, {...headers, 'Content-Length': body.length}).end(body);
        }));
      } catch (error) {
        refuse(response, 503, 'stopped', /** @type {Error} */ (error).message);
      }
    });
  });
  server.keepAliveTimeout = IDLE_MS;
  return server.on('clientError', refuseMalformed);
}

module.exports = {createControlServer};
