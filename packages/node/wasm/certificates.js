// Makes and reads X.509 certificates, for which Node has no functions. The results are those of
// harness/host/gateway/certificates.cc and subject_name.cc.
'use strict';
const {createHash, generateKeyPairSync, randomBytes, sign} = require('node:crypto');
const {isIPv4} = require('node:net');

const DAY_MS = 24 * 60 * 60 * 1000;
const BOOLEAN = 1, INTEGER = 2, BITS = 3, OCTETS = 4, OID = 6, UTF8 = 12, UTC_TIME = 23, GENERALIZED_TIME = 24, BMP = 30;
const SEQUENCE = 0x30, SET = 0x31, VERSION = 0xa0, EXTENSIONS = 0xa3, KEY_ID = 0x80, DNS_NAME = 0x82, IP_ADDRESS = 0x87;
/** @type {Record<string, string>} */
const KEYWORDS = {'2.5.4.3': 'CN', '2.5.4.7': 'L', '2.5.4.8': 'ST', '2.5.4.10': 'O', '2.5.4.11': 'OU', '2.5.4.6': 'C',
                  '2.5.4.9': 'STREET', '0.9.2342.19200300.100.1.25': 'DC', '0.9.2342.19200300.100.1.1': 'UID'};

/**
 * Encodes one value of less than 64 KiB in DER.
 * @param {number} tag
 * @param {(Uint8Array | number[])[]} parts
 */
function der(tag, ...parts) {
  const body = Buffer.concat(parts.map(part => Uint8Array.from(part)));
  const size = body.length;
  const length = size < 0x80 ? [size] : size < 0x100 ? [0x81, size] : [0x82, size >> 8, size & 0xff];
  return Buffer.concat([Uint8Array.from([tag, ...length]), body]);
}

/** @param {string} hex */
const oid = hex => der(OID, Buffer.from(hex, 'hex'));
const ECDSA_WITH_SHA256 = der(SEQUENCE, oid('2a8648ce3d040302'));
const TRUE = der(BOOLEAN, [0xff]);
/** @type {(id: string, isCritical: boolean, value: Buffer) => Buffer} */
const extension = (id, isCritical, value) => der(SEQUENCE, oid(id), isCritical ? TRUE : [], der(OCTETS, value));
/** @param {string} name */
const commonName = name => der(SEQUENCE, der(SET, der(SEQUENCE, oid('550403'), der(UTF8, Buffer.from(name)))));

/** @param {number} days */
function timeIn(days) {
  const text = new Date(Date.now() + days * DAY_MS).toISOString().replace(/[-:T]|\.\d+/g, '');
  return text < '2050' ? der(UTC_TIME, Buffer.from(text.slice(2))) : der(GENERALIZED_TIME, Buffer.from(text));
}

/** @param {string} name */
function newIdentity(name) {
  const {publicKey, privateKey} = generateKeyPairSync('ec', {namedCurve: 'P-256'});
  const info = publicKey.export({type: 'spki', format: 'der'});
  return {name: commonName(name), info, privateKey, keyId: createHash('sha1').update(info).digest(),
          key: String(privateKey.export({type: 'pkcs8', format: 'pem'}))};
}

/**
 * @param {ReturnType<typeof newIdentity>} subject
 * @param {ReturnType<typeof newIdentity>} issuer
 * @param {Buffer[]} extensions
 */
function issue(subject, issuer, extensions) {
  const body = der(SEQUENCE, der(VERSION, der(INTEGER, [2])), der(INTEGER, [1], randomBytes(8)), ECDSA_WITH_SHA256, issuer.name,
                   der(SEQUENCE, timeIn(-1), timeIn(3650)), subject.name, subject.info, der(EXTENSIONS, der(SEQUENCE, ...extensions)));
  const whole = der(SEQUENCE, body, ECDSA_WITH_SHA256, der(BITS, [0], sign('sha256', body, issuer.privateKey)));
  return `-----BEGIN CERTIFICATE-----\n${whole.toString('base64').replace(/.{1,64}/g, '$&\n')}-----END CERTIFICATE-----\n`;
}

/**
 * Returns an authority, and a server's and a client's certificate that it has signed, all as PEM text.
 * @param {string[]} hosts The server's certificate is for these, besides this machine.
 */
function makeCertificates(hosts) {
  const [basicConstraints, keyUsage, extendedKeyUsage, subjectKeyId, authorityKeyId, alternativeNames] =
    ['551d13', '551d0f', '551d25', '551d0e', '551d23', '551d11'];
  const [serverAuth, clientAuth] = ['2b06010505070301', '2b06010505070302'];
  const [signsCertificates, signsData] = [der(BITS, [1, 0x06]), der(BITS, [7, 0x80])];
  const [ca, server, client] = ['Wavetank test CA', 'localhost', 'client'].map(newIdentity);
  /** @param {string} purpose */
  const leaf = purpose => [
    extension(basicConstraints, true, der(SEQUENCE)), extension(keyUsage, true, signsData),
    extension(extendedKeyUsage, false, der(SEQUENCE, oid(purpose))),
    extension(authorityKeyId, false, der(SEQUENCE, der(KEY_ID, ca.keyId)))];
  const names = [...new Set(['localhost', '127.0.0.1', ...hosts])].map(
    host => isIPv4(host) ? der(IP_ADDRESS, host.split('.').map(Number)) : der(DNS_NAME, Buffer.from(host)));
  names.push(der(IP_ADDRESS, Buffer.alloc(15), [1]));
  return {
    ca: issue(ca, ca, [extension(basicConstraints, true, der(SEQUENCE, TRUE)), extension(keyUsage, true, signsCertificates),
                       extension(subjectKeyId, false, der(OCTETS, ca.keyId))]),
    cert: issue(server, ca, [...leaf(serverAuth), extension(alternativeNames, false, der(SEQUENCE, ...names))]),
    key: server.key,
    client: client.key + issue(client, ca, leaf(clientAuth)),
  };
}

/**
 * Splits valid DER into its values.
 * @param {Buffer} bytes
 */
function valuesIn(bytes) {
  const values = [];
  for (let at = 0; at < bytes.length;) {
    const lengthBytes = bytes[at + 1] < 0x80 ? 0 : bytes[at + 1] & 0x7f;
    const start = at + 2 + lengthBytes;
    const end = start + (lengthBytes === 0 ? bytes[at + 1] : bytes.readUIntBE(at + 2, lengthBytes));
    values.push({tag: bytes[at], whole: bytes.subarray(at, end), body: bytes.subarray(start, end)});
    at = end;
  }
  return values;
}

/** @param {Buffer} bytes */
function dottedOid(bytes) {
  const numbers = [];
  let number = 0n;
  for (const byte of bytes) {
    number = number << 7n | BigInt(byte & 0x7f);
    if (byte >= 0x80) continue;
    numbers.push(number);
    number = 0n;
  }
  const first = numbers[0] < 80n ? numbers[0] / 40n : 2n;
  return [first, numbers[0] - first * 40n, ...numbers.slice(1)].join('.');
}

/** @param {{body: Buffer}} attribute */
function attributeText({body}) {
  const [type, value] = valuesIn(body);
  const name = dottedOid(type.body);
  if (!KEYWORDS[name]) return `${name}=#${value.whole.toString('hex')}`;
  const text = value.tag === BMP ? Buffer.from(value.body).swap16().toString('utf16le') :
    value.body.toString(value.tag === UTF8 ? 'utf8' : 'latin1');
  const escaped = text.replace(/[,=+<>#;"\\]|(?<=^[ \r]*)[ \r]|[ \r](?=[ \r]*$)/g, '\\$&').replaceAll('\0', '\\00');
  return `${KEYWORDS[name]}=${escaped}`;
}

/**
 * Returns the subject of a certificate in DER as Java writes it, from which Kafka derives a principal.
 * @param {Buffer} certificate
 */
function subjectOf(certificate) {
  const fields = valuesIn(valuesIn(valuesIn(certificate)[0].body)[0].body);
  const subject = fields[fields[0].tag === VERSION ? 5 : 4];
  return valuesIn(subject.body).map(({body}) => valuesIn(body).map(attributeText).join('+')).reverse().join(',');
}

module.exports = {makeCertificates, subjectOf};
