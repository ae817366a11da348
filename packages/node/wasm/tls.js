// TLS ends here, so the module and its recording see plain text.
'use strict';
const {constants} = require('node:crypto');
const {mkdtempSync, readFileSync, rmSync, writeFileSync} = require('node:fs');
const {tmpdir} = require('node:os');
const {join} = require('node:path');
const tls = require('node:tls');
const {makeCertificates, subjectOf} = require('./certificates.js');

/**
 * @typedef {import('./engine.js').TlsSettings} TlsSettings
 * @typedef {import('node:net').Socket} Socket
 */

/**
 * @param {string} role
 * @param {string} path
 * @param {string} label
 */
function readPem(role, path, label) {
  try {
    const text = readFileSync(path, 'utf8');
    if (!text.includes(`${label}-----`)) throw new Error(`it has no ${label} in PEM form`);
    if (label === 'PRIVATE KEY' && text.includes('ENCRYPTED')) throw new Error('it is encrypted with a password');
    return text;
  } catch (error) {
    throw new Error(`The TLS ${role} '${path}' cannot be used: ${/** @type {Error} */ (error).message}.`, {cause: error});
  }
}

/** @param {string} suite It has Java's name. */
function openSslName(suite) {
  const name = !suite.includes('_WITH_') ? suite :
    suite.replace(/^TLS_(RSA_WITH_)?|WITH_|CBC_/g, '').replace('AES_', 'AES').replace(/(POLY1305)_.*/, '$1').replaceAll('_', '-');
  if (!tls.getCiphers().includes(name.toLowerCase())) throw new Error(`'ssl.cipher.suites' has the unknown suite '${suite}'.`);
  return name;
}

/**
 * @param {TlsSettings} settings
 * @returns {tls.TlsOptions}
 */
function handshakeLimits({protocols, cipherSuites}) {
  const ciphers = cipherSuites.map(openSslName).join(':') || undefined;
  /** @type {tls.SecureVersion[]} */
  const known = ['TLSv1.2', 'TLSv1.3'];
  const versions = known.filter(version => (protocols.length === 0 || protocols.includes(version)) &&
    (!ciphers || cipherSuites.some(suite => suite.includes('_WITH_') === (version === 'TLSv1.2'))));
  if (versions.length === 0) throw new Error("'ssl.enabled.protocols' and 'ssl.cipher.suites' leave neither TLSv1.2 nor TLSv1.3.");
  return {ciphers, minVersion: versions[0], maxVersion: versions.at(-1)};
}

/** @param {Socket} socket */
const endsOf = socket => `${socket.remoteAddress} ${socket.remotePort} ${socket.localPort}`;

class TlsEdge {
  /** @type {{tls_ca?: string, tls_client?: string}} These are the files of generated certificates. */
  files = {};
  #folder = '';
  #options;
  #engine;
  /** @type {tls.Server[]} They are indexed by listener, and do not listen themselves. */
  #servers = [];
  /** @type {Map<string, (secure: Socket, subject: string) => void>} */
  #waiting = new Map();

  /**
   * Throws an error with a sentence if the settings cannot be used.
   * @param {TlsSettings} settings
   * @param {import('./engine.js').Engine} engine
   */
  constructor(settings, engine) {
    const {certificateFile, keyFile, clientCaFile, requestsCertificate} = settings;
    if (!certificateFile !== !keyFile) throw new Error('A TLS certificate and its key are given together.');
    const own = certificateFile ? undefined : makeCertificates(settings.names);
    const ca = requestsCertificate && clientCaFile ? readPem('authority', clientCaFile, 'CERTIFICATE') : own?.ca;
    if (requestsCertificate && !ca) throw new Error('To ask clients for certificates, name the authority that signs them.');
    this.#engine = engine;
    this.#options = {
      cert: own?.cert ?? readPem('certificate', certificateFile, 'CERTIFICATE'), key: own?.key ?? readPem('key', keyFile, 'PRIVATE KEY'),
      ca, requestCert: requestsCertificate, rejectUnauthorized: settings.requiresCertificate, allowHalfOpen: true,
      secureOptions: constants.SSL_OP_NO_TICKET | constants.SSL_OP_NO_RENEGOTIATION, ...handshakeLimits(settings)};
    try {
      tls.createSecureContext(this.#options);
    } catch (error) {
      throw new Error(`The TLS certificate and its key cannot be used: ${/** @type {Error} */ (error).message}.`, {cause: error});
    }
    if (!own) return;
    this.#folder = mkdtempSync(join(tmpdir(), 'wavetank-node-tls-'));
    const [caFile, clientFile] = ['ca.pem', 'client.pem'].map(name => join(this.#folder, name));
    writeFileSync(caFile, own.ca);
    writeFileSync(clientFile, own.client);
    this.files = {tls_ca: caFile, tls_client: clientFile};
  }

  /** @type {import('./sockets.js').Handshake} */
  handshake = (listener, raw, adopt) => {
    if (raw.destroyed) return;
    const ends = endsOf(raw);
    this.#waiting.set(ends, adopt);
    raw.on('close', () => { if (this.#waiting.get(ends) === adopt) this.#waiting.delete(ends); });
    (this.#servers[listener] ??= this.#newServer(listener)).emit('connection', raw);
  };

  /** @param {number} listener */
  #newServer(listener) {
    /** @param {string} reason */
    const refuse = reason => this.#engine.refuseTls(
      listener, /wrong version number|http request/.test(reason) ? 'gateway.refused.plain_text' : `gateway.refused.tls: ${reason}`);
    return tls.createServer(this.#options, secure => {
      const adopt = this.#waiting.get(endsOf(secure));
      const certificate = secure.getPeerCertificate()?.raw;
      // Where a certificate is optional, Node also lets a wrong one pass.
      const isWrong = certificate && !secure.authorized;
      if (isWrong) refuse(String(secure.authorizationError));
      if (isWrong || !adopt) secure.destroy();
      else adopt(secure, certificate ? subjectOf(certificate) : '');
    }).on('tlsClientError', (/** @type {Error & {reason?: string}} */ error, secure) => {
      // Without either, the client has only gone away.
      const reason = error.reason ?? secure.authorizationError;
      if (reason) refuse(String(reason));
      secure.destroy();
    });
  }

  close() {
    if (this.#folder) rmSync(this.#folder, {recursive: true, force: true});
  }
}

module.exports = {TlsEdge};
