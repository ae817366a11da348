// The ports and connections of a cluster. What they carry is up to the module.
'use strict';
const net = require('node:net');

/**
 * @typedef {import('./engine.js').Engine} Engine
 * @typedef {import('./engine.js').Address} Address
 * @typedef {(listener: number, raw: net.Socket, adopt: (secure: net.Socket, subject: string) => void) => void} Handshake
 * @typedef {{raw: net.Socket, stream: net.Socket, isAhead: boolean, reportsDrain: boolean}} Connection
 * @typedef {Address & {server: net.Server, isWanted: boolean, isOpening: boolean, isWarned: boolean}} Port
 */

// These are the bits of harness/wasm/imports.h.
const END_WRITING = 1, CLOSE = 2, RESET = 4, REPORT_DRAIN = 8;
// A client that has left this much unread is not read from.
const MOST_QUEUED_BYTES = 1024 * 1024;
const RETRY_MS = 50;
const LINGER_MS = 2000;

/**
 * Resolves with the port.
 * @param {net.Server} server
 * @param {Address} address
 * @returns {Promise<number>}
 */
function listen(server, {host, port}) {
  return new Promise((resolve, reject) => {
    const onListening = () => {
      server.off('error', onError);
      resolve(/** @type {net.AddressInfo} */ (server.address()).port);
    };
    /** @param {NodeJS.ErrnoException} error */
    const onError = error => {
      server.off('listening', onListening);
      reject(new Error(`Cannot listen on ${host}:${port}: ${error.message.replace(/^listen \w+: | [\d.:]+$/g, '')}.`));
    };
    server.once('error', onError).once('listening', onListening).listen({host, port, exclusive: true, backlog: 4096});
  });
}

class Sockets {
  #engine;
  #warn;
  /** @type {Port[]} */
  #ports = [];
  /** @type {Map<number, Connection>} */
  #connections = new Map();
  #lastSocket = 0;
  #openCount = 0;
  #isCrowdTold = false;
  /** It resolves once the ports of restarted brokers have been tried. */
  settled = Promise.resolve();

  /**
   * @param {Engine} engine
   * @param {(sentence: string) => void} warn
   */
  constructor(engine, warn) {
    this.#engine = engine;
    this.#warn = warn;
  }

  /**
   * Opens the ports, and returns their numbers. Clients are served once `started` has resolved.
   * @param {import('./engine.js').Listen} wanted
   * @param {Handshake | undefined} handshake
   * @param {Promise<unknown>} started
   */
  async open({listeners, maxConnections}, handshake, started) {
    for (const [listener, {host, port, tls, mayMove}] of listeners.entries()) {
      const server = net.createServer({allowHalfOpen: true, noDelay: true}, raw => {
        raw.on('error', () => {});  // 'close' follows.
        if (!this.#admit(raw, maxConnections)) return;
        started.then(() => {
          if (tls) handshake?.(listener, raw, (secure, subject) => this.#adopt(listener, raw, secure, subject));
          else this.#adopt(listener, raw, raw, '');
        });
      });
      // The server goes on after it has failed to accept a connection.
      server.on('error', () => {});
      const opened = await listen(server, {host, port}).catch(error => mayMove ? listen(server, {host, port: 0}) : Promise.reject(error));
      this.#ports.push({host, port: opened, server, isWanted: true, isOpening: false, isWarned: false});
    }
    return this.#ports.map(({port}) => port);
  }

  /**
   * @param {net.Socket} raw
   * @param {number} maxConnections
   */
  #admit(raw, maxConnections) {
    if (this.#openCount < maxConnections) {
      ++this.#openCount;
      raw.on('close', () => { --this.#openCount; });
      return true;
    }
    if (!this.#isCrowdTold) this.#warn(`connections are rejected: there are more than ${maxConnections}`);
    this.#isCrowdTold = true;
    raw.destroy();
    return false;
  }

  /**
   * @param {number} listener
   * @param {net.Socket} raw
   * @param {net.Socket} stream It carries the plain text.
   * @param {string} subject
   */
  #adopt(listener, raw, stream, subject) {
    if (stream.destroyed) return;
    const socket = ++this.#lastSocket;
    const connection = {raw, stream, isAhead: false, reportsDrain: false};
    this.#connections.set(socket, connection);
    const isOpen = () => this.#connections.has(socket);
    const reset = () => { if (this.#connections.delete(socket)) this.#engine.end(socket, true); };
    stream.on('data', (/** @type {Buffer} */ bytes) => { if (isOpen()) this.#engine.receive(socket, bytes); });
    stream.on('end', () => { if (isOpen()) this.#engine.end(socket, false); });
    stream.on('drain', () => this.#updateFlow(socket, connection));
    stream.on('error', reset);
    // After both halves have ended in good order, the module still has to read the rest and lets go by itself.
    stream.on('close', () => { if (!stream.readableEnded || !stream.writableEnded) reset(); });
    this.#engine.accept({socket, listener, host: raw.remoteAddress, subject});
  }

  /**
   * @param {number} socket
   * @param {Connection} connection
   */
  #updateFlow(socket, connection) {
    const {stream} = connection;
    const isBehind = stream.writableLength > MOST_QUEUED_BYTES;
    if (isBehind || connection.isAhead) stream.pause();
    else if (stream.isPaused()) stream.resume();
    if (isBehind || !connection.reportsDrain) return;
    connection.reportsDrain = false;
    // The module is not called from within its own call.
    queueMicrotask(() => this.#engine.drain(socket));
  }

  /** @type {import('./engine.js').Network['send']} */
  send(socket, bytes, then) {
    const connection = this.#connections.get(socket);
    if (!connection) return;
    const {raw, stream} = connection;
    if (then & (RESET | CLOSE)) this.#connections.delete(socket);
    if (then & RESET) {
      // Node cannot reset a socket whose sending half is being closed.
      if (!stream.writableEnded && !raw.destroyed) raw.resetAndDestroy();
      stream.destroy();
      return;
    }
    if (bytes.length > 0 && stream.writable) stream.write(Buffer.from(bytes));
    if (then & (END_WRITING | CLOSE)) stream.end();
    if (then & CLOSE) {
      // Unread bytes would turn the close into a reset, which can overtake what was just sent.
      const linger = () => setTimeout(() => stream.destroy(), LINGER_MS);
      if (stream.resume().writableFinished) linger();
      else stream.once('finish', linger);
      return;
    }
    connection.reportsDrain ||= (then & REPORT_DRAIN) !== 0;
    if (connection.reportsDrain || stream.writableLength > MOST_QUEUED_BYTES) this.#updateFlow(socket, connection);
  }

  /** @type {import('./engine.js').Network['setPaused']} */
  setPaused(socket, isPaused) {
    const connection = this.#connections.get(socket);
    if (!connection) return;
    connection.isAhead = isPaused;
    this.#updateFlow(socket, connection);
  }

  /** @type {import('./engine.js').Network['setListening']} */
  setListening(listener, isListening) {
    const port = this.#ports[listener];
    port.isWanted = isListening;
    this.#follow(port);
  }

  /**
   * Node cannot keep a port without listening on it, so another program may have taken it meanwhile.
   * @param {Port} port
   */
  #follow(port) {
    if (port.isOpening || port.isWanted === port.server.listening) return;
    if (!port.isWanted) {
      port.server.close();
      return;
    }
    port.isOpening = true;
    const again = () => {
      port.isOpening = false;
      this.#follow(port);
    };
    const attempt = listen(port.server, port).then(again, error => {
      if (!port.isWarned) this.#warn(`${error.message} The broker gets its port back when that is free again.`);
      port.isWarned = true;
      setTimeout(again, RETRY_MS);
    });
    this.settled = this.settled.then(() => attempt);
  }
}

module.exports = {Sockets, listen};
