// The Node host of the WebAssembly module, as a command. WT_WASM names its folder, and WT_NATIVE the native program.
import assert from 'node:assert/strict';
import {execFileSync, spawn, spawnSync} from 'node:child_process';
import {createHmac, generateKeyPairSync, sign} from 'node:crypto';
import {once} from 'node:events';
import {existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import http from 'node:http';
import net from 'node:net';
import {tmpdir} from 'node:os';
import {join, resolve} from 'node:path';
import {createInterface} from 'node:readline';
import {after, test as untimedTest} from 'node:test';
import {setTimeout as sleep} from 'node:timers/promises';
import tls from 'node:tls';
import {fileURLToPath} from 'node:url';
import {gunzipSync} from 'node:zlib';

const MAIN = resolve(process.env.WT_WASM, 'main.js');
const NATIVE = process.env.WT_NATIVE;
const folder = mkdtempSync(join(tmpdir(), 'wavetank-host-test-'));
after(() => rmSync(folder, {recursive: true}));
const test = (name, body) => untimedTest(name, {timeout: 600_000}, body);
const file = name => join(folder, name);
const wasm = (...words) => spawnSync(process.execPath, [MAIN, ...words], {encoding: 'utf8', timeout: 300_000});

async function serve(t, words, launch = [process.execPath, MAIN]) {
  const child = spawn(launch[0], [...launch.slice(1), 'serve', '--exit-with-parent', ...words]);
  const tank = {child, errors: '', ended: once(child, 'close').then(([code]) => code)};
  child.stderr.on('data', text => { tank.errors += text; });
  tank.stop = () => {
    child.kill();
    return tank.ended;
  };
  t.after(tank.stop);
  const [line] = await Promise.race([once(createInterface({input: child.stdout}), 'line'), tank.ended.then(() => assert.fail(tank.errors))]);
  Object.assign(tank, {ready: JSON.parse(line)}, JSON.parse(line));
  tank.http = (method, path, body, headers) => new Promise((done, fail) => {
    http.request(path.startsWith('/') ? tank.control + path : path, {method, headers, agent: false}, async response => {
      done({status: response.statusCode, text: Buffer.concat(await response.toArray()).toString()});
    }).on('error', fail).end(body && JSON.stringify(body));
  });
  tank.call = async (name, fields = {}) => {
    const {status, text} = await tank.http('POST', `/v1/commands/${name}`, fields);
    assert.ok(status < 400, text);
    return JSON.parse(text);
  };
  tank.port = broker => Number(tank.brokers[broker - 1].address.split(':')[1]);
  return tank;
}

async function until(condition) {
  while (!await condition()) await sleep(20, undefined, {ref: false});
}

async function connect(port) {
  const socket = net.connect({host: '127.0.0.1', port, allowHalfOpen: true});
  await once(socket, 'connect');
  return socket;
}

// This is ApiVersions v0 without a client id.
const apiVersions = Buffer.from('0000000a0012000000000007ffff', 'hex');
const kcat = (tank, input, ...words) => execFileSync('kcat', ['-b', tank.kafka, ...words], {input, encoding: 'utf8', maxBuffer: 1 << 28});

function assertReplaysNatively(recording) {
  const [native, ours] = [execFileSync(NATIVE, ['replay', '--json', recording], {encoding: 'utf8'}), wasm('replay', '--json', recording).stdout]
    .map(text => JSON.parse(text));
  assert.deepEqual([native.exact, native.complete, ours.exact, ours.hash], [true, true, true, native.hash]);
}

test('the ready line has the fields of the native program', async t => {
  const words = ['--security-protocol', 'SASL_SSL', '--sasl-user', 'alice:secret', '--token-key', 'k'.repeat(32), '--seed', '5'];
  const [ours, native] = await Promise.all([serve(t, words), serve(t, words, [NATIVE])]);
  const shape = ready => JSON.stringify(ready).replace(/:\d{4,5}\b|wavetank-[\w-]*tls-\w+/g, '');
  assert.equal(shape(ours.ready), shape(native.ready));
  assert.equal(await ours.stop(), 0);
  assert.ok(!existsSync(ours.tls_ca));
});

test('a recording with every codec, a crash and the registry replays natively', async t => {
  const tank = await serve(t, ['--topic', 'orders:1:3', '--record', file('codecs.wtj')]);
  const values = Array.from({length: 200}, (_, i) => `order ${i % 7}\n`).join('');
  for (const codec of ['gzip', 'snappy', 'lz4', 'zstd']) {
    await tank.call('create_topic', {name: codec, configs: {'compression.type': codec}});
    kcat(tank, values, '-P', '-t', codec);
    assert.equal(kcat(tank, '', '-C', '-e', '-q', '-t', codec), values);
    kcat(tank, values, '-P', '-t', 'orders', '-z', codec);
  }
  await tank.call('crash_broker', {broker: (await tank.call('get_partition', {topic: 'orders', partition: 0})).leader});
  assert.equal(kcat(tank, '', '-C', '-e', '-q', '-t', 'orders'), values.repeat(4));
  const schema = JSON.stringify({type: 'record', name: 'Size', doc: 'Größe', fields: []});
  const registered = await tank.http('POST', `${tank.registry}/subjects/s/versions`, {schema}, {'content-type': 'application/json'});
  assert.equal(JSON.parse(registered.text).id, 1);
  assert.match((await tank.http('GET', '/')).text, /<title>Wavetank/);
  assert.equal(await tank.stop(), 0);
  assertReplaysNatively(file('codecs.wtj'));
});

test('a report is that of the native program', () => {
  const recording = fileURLToPath(new URL('../compat/stored/2d2fec4/recordings/mixed.wtj', import.meta.url));
  wasm('report', recording, '-o', file('wasm.html'));
  spawnSync(NATIVE, ['report', recording, '-o', file('native.html')]);
  // The two may have been configured at different commits.
  const [ours, native] = ['wasm.html', 'native.html'].map(name => readFileSync(file(name), 'utf8')
    .replace(/(?<=id="run">)[^<]+/, packed => gunzipSync(Buffer.from(packed, 'base64'))).replace(/\+[0-9a-f]{12}(\.dirty)?/g, ''));
  assert.ok(ours.length > 10_000 && ours === native);
});

test('a reset reaches the client, and a crash ends connections and closes the port until the restart', async t => {
  const tank = await serve(t, []);
  const socket = await connect(tank.port(2));
  socket.write(apiVersions);
  await once(socket, 'data');
  const failure = once(socket, 'error');
  await tank.call('reset_connection', {connection: (await tank.call('get_connections')).connections[0].connection});
  assert.equal((await failure)[0].code, 'ECONNRESET');
  const second = await connect(tank.port(2));
  second.write(apiVersions);
  await once(second, 'data');
  const ending = once(second.resume(), 'end');
  await tank.call('crash_broker', {broker: 2});
  await ending;
  await assert.rejects(connect(tank.port(2)), {code: 'ECONNREFUSED'});
  await tank.call('restart_broker', {broker: 2});
  await until(() => connect(tank.port(2)).then(again => again.destroy(), () => false));
  assert.deepEqual(JSON.parse((await tank.http('GET', `${tank.admin}/admin/v2/tenants`)).text).includes('public'), true);
});

test('a client that has closed its half still gets its response', async t => {
  const tank = await serve(t, ['--clock', 'frozen']);
  const socket = await connect(tank.port(1));
  socket.end(apiVersions);
  const response = Buffer.concat(await socket.toArray());
  assert.deepEqual([response.readInt32BE(0), response.readInt32BE(4)], [response.length - 4, 7]);
  const before = (await tank.call('get_status')).time_ns;
  await tank.http('POST', '/v1/advance', {ms: 60_000});
  assert.equal(Math.round(((await tank.call('get_status')).time_ns - before) / 1e9), 60);
});

test('a client that does not read is held back, and loses no response', async t => {
  const tank = await serve(t, ['--brokers', '1', '--record', file('slow.wtj')]);
  const socket = (await connect(tank.port(1))).pause();
  const count = 60_000;
  socket.write(Buffer.concat(Array(count).fill(apiVersions)));
  let step = -1;
  await until(async () => {
    await sleep(500);
    const last = step;
    ({step} = await tank.call('get_status'));
    return step - last < 100;
  });
  let [size, frameSize] = [0, Infinity];
  for await (const part of socket) {
    if (size === 0) frameSize = part.readInt32BE(0) + 4;
    size += part.length;
    if (size >= count * frameSize) break;
  }
  assert.equal(size, count * frameSize);
  await tank.stop();
  assert.match(execFileSync(NATIVE, ['inspect', file('slow.wtj')], {encoding: 'utf8', maxBuffer: 1 << 28}), /unblocked/);
  assertReplaysNatively(file('slow.wtj'));
});

test('SCRAM over TLS works with the generated certificates', async t => {
  const tank = await serve(t, ['--security-protocol', 'SASL_SSL', '--sasl-user', `alice:${'s'.repeat(200)}`, '--tls-client-auth', 'required',
                               '--topic', 'orders', '--record', file('scram.wtj')]);
  for (const mechanism of ['SCRAM-SHA-256', 'SCRAM-SHA-512']) {
    const settings = Object.entries({
      'security.protocol': 'SASL_SSL', 'sasl.mechanism': mechanism, 'sasl.username': 'alice', 'sasl.password': 's'.repeat(200),
      'ssl.ca.location': tank.tls_ca, 'ssl.certificate.location': tank.tls_client, 'ssl.key.location': tank.tls_client});
    kcat(tank, 'a\n', '-P', '-t', 'orders', ...settings.flatMap(setting => ['-X', setting.join('=')]));
  }
  assert.equal((await tank.call('get_partition', {topic: 'orders', partition: 0})).leo, 2);
  (await connect(tank.port(1))).on('error', () => {}).end(apiVersions).resume();
  tls.connect({port: tank.port(2), host: '127.0.0.1', ca: readFileSync(tank.tls_ca)}).on('error', () => {}).resume();
  await until(() => /speaks plain text to the TLS listener of broker 1/.test(tank.errors) &&
                    /failed at the TLS listener of broker 2/.test(tank.errors));
  await tank.stop();
  assertReplaysNatively(file('scram.wtj'));
});

test('a certificate has the principal that it has in the native program', async t => {
  execFileSync('openssl', ['req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-utf8', '-keyout', file('key.pem'),
                           '-out', file('cert.pem'), '-subj', '/C=DE/O=Müller, Söhne/CN=shop+UID=7/emailAddress=a@example.com'], {stdio: 'ignore'});
  const subjects = [];
  for (const launch of [[process.execPath, MAIN], [NATIVE]]) {
    const tank = await serve(t, ['--security-protocol', 'SSL', '--tls-client-auth', 'requested', '--tls-ca', file('cert.pem'),
                                 '--record', file('subject.wtj')], launch);
    const ask = async (cert, key) => {
      const socket = tls.connect({port: tank.port(1), host: '127.0.0.1', ca: readFileSync(tank.tls_ca), cert: readFileSync(cert), key: readFileSync(key)});
      socket.write(apiVersions);
      return new Promise(done => socket.on('data', () => done(true)).on('error', () => {}).on('close', () => done(false)));
    };
    assert.equal(await ask(file('cert.pem'), file('key.pem')), true);
    assert.equal(await ask(tank.tls_client, tank.tls_client), false);
    await tank.stop();
    subjects.push(/"certificate_subject":"(.*?)","connection"/.exec(readFileSync(file('subject.wtj'), 'utf8'))[1]);
  }
  assert.match(subjects[0], /^1\.2\.840\.113549\.1\.9\.1=#16.*CN=shop.*O=Müller\\\\, Söhne,C=DE$/);
  assert.equal(subjects[0], subjects[1]);
});

test('tokens are checked with a secret and with public keys', async t => {
  const keys = {RS256: generateKeyPairSync('rsa', {modulusLength: 2048}), ES384: generateKeyPairSync('ec', {namedCurve: 'P-384'})};
  for (const alg of ['HS384', 'RS256', 'ES384']) {
    const secret = 'k'.repeat(48);
    const key = keys[alg]?.publicKey.export({type: 'spki', format: 'pem'}) ?? secret;
    const tank = await serve(t, ['--security-protocol', 'SASL_PLAINTEXT', '--sasl-user', 'alice:secret', `--token-key=${key}`]);
    const signed = [{alg}, {sub: 'alice'}].map(part => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.');
    const signature = text => (keys[alg] ? sign(`sha${alg.slice(2)}`, Buffer.from(text), {key: keys[alg].privateKey, dsaEncoding: 'ieee-p1363'}) :
      createHmac('sha384', secret).update(text).digest()).toString('base64url');
    const status = async text =>
      (await tank.http('GET', `${tank.admin}/admin/v2/tenants`, undefined, {authorization: `Bearer ${signed}.${signature(text)}`})).status;
    assert.deepEqual([alg, await status(signed), await status('another text')], [alg, 200, 401]);
  }
  const statusWith = alg => wasm('serve', '--set', 'authenticationEnabled=true', '--set', `tokenPublicAlg=${alg}`, '--set',
                                 `tokenPublicKey=${keys.ES384.publicKey.export({type: 'spki', format: 'der'}).toString('base64')}`, '--', 'true').status;
  assert.deepEqual(['ES384', 'RS256'].map(statusWith), [0, 2]);
});

test('data is loaded, kept across starts and locked', async t => {
  const words = ['--data', file('kept.jsonl'), '--topic', 'orders', '--clock', 'frozen'];
  const first = await serve(t, words.slice(0, -2));
  kcat(first, 'a\nb\n', '-P', '-t', 'orders');
  const second = wasm('serve', ...words);
  assert.deepEqual([second.status, /another cluster is using it/.test(second.stderr)], [4, true]);
  assert.equal(await first.stop(), 0);
  assert.ok(!existsSync(file('kept.jsonl.wavetank-lock')));
  // This is the lock of a process that was killed.
  writeFileSync(file('kept.jsonl.wavetank-lock'), String(second.pid));
  for (const [again, launch] of [[words], [['--load', file('kept.jsonl')]], [words, [NATIVE]]]) {
    const tank = await serve(t, again, launch);
    assert.equal(kcat(tank, '', '-C', '-e', '-q', '-t', 'orders'), 'a\nb\n');
    assert.equal(await tank.stop(), 0);
  }
});

test('what was sent before the end is read', async t => {
  const COUNT = 5000;
  const request = execFileSync('python3', ['-B', '-c', `import raw, sys
sys.stdout.buffer.write(raw.frame(0, 3, raw.produce_body('t', ${Date.now()}, acks=0)))`], {cwd: new URL('../interop', import.meta.url)});
  const common = ['--brokers', '1', '--topic', 't'];
  const endings = [
    {words: ['--data', file('last.jsonl')], end: child => child.kill(), again: [...common, '--data', file('last.jsonl')]},
    {words: ['--real-delays', '--data', file('slow.jsonl')], end: child => child.kill(), again: [...common, '--data', file('slow.jsonl')]},
    {words: ['--record', file('last.wtj'), '--ready-file', file('last.json'), '--', 'cat', file('last.json'), '-'],
     end: child => child.stdin.end(), again: ['--resume', file('last.wtj')]}];
  const counts = [];
  for (const {words, end, again} of endings) {
    const tank = await serve(t, [...common, ...words]);
    await tank.http('POST', '/v1/advance', {ms: 1000});  // With real delays, the new topic's leader needs time to serve.
    tank.child.kill('SIGSTOP');
    try {
      const socket = (await connect(tank.port(1))).on('error', () => {});
      t.after(() => socket.destroy());
      await new Promise(done => socket.write(Buffer.concat(Array(COUNT).fill(request)), done));
      end(tank.child);
      await sleep(100);  // The command exits meanwhile.
    } finally {
      tank.child.kill('SIGCONT');
    }
    assert.equal(await tank.ended, 0);
    counts.push(kcat(await serve(t, again), '', '-C', '-e', '-q', '-t', 't', '-f', 'x').length);
  }
  assert.deepEqual(counts, [COUNT, COUNT, COUNT]);

  const tank = await serve(t, [...common, '--data', file('held.jsonl')]);
  await tank.http('POST', '/v1/rules', {point: 'kafka.produce.received', action: 'delay', delay_ms: 3_600_000});
  const socket = (await connect(tank.port(1))).on('error', () => {});
  t.after(() => socket.destroy());
  socket.write(Buffer.concat(Array(3).fill(request)));
  await until(async () => JSON.parse((await tank.http('GET', '/v1/rules')).text).rules[0].hits > 0);
  assert.equal(await tank.stop(), 0);
  assert.match(tank.errors, /stops before it has handled 3 Produce requests on 1 connection/);
});

test('only one run writes a recording', async t => {
  const first = await serve(t, ['--topic', 'orders', '--record', file('locked.wtj')]);
  const second = wasm('serve', '--record', file('locked.wtj'), '--', 'true');
  assert.deepEqual([second.status, /another run is writing it/.test(second.stderr)], [1, true]);
  await first.stop();
  assertReplaysNatively(file('locked.wtj'));
  assert.ok(!existsSync(file('locked.wtj.wavetank-lock')));
  assert.equal(wasm('serve', '--record', file('locked.wtj'), '--', 'true').status, 0);
});

test('the control API explains what is no request', async t => {
  const {control} = await serve(t, []);
  const ask = async text => {
    const socket = await connect(Number(new URL(control).port));
    socket.write(text);
    return Buffer.concat(await socket.toArray()).toString();
  };
  assert.match(await ask('\0\r\n\r\n'), /^HTTP.1.1 400 [^]*"code":"bad_request"/);
  assert.match(await ask(`GET /v1 HTTP/1.1\r\nX: ${'a'.repeat(20_000)}\r\n\r\n`), /^HTTP.1.1 431 [^]*"code":"too_large"/);
  assert.match(await ask('GET /v1/status HTTP/1.1\r\nConnection: close\r\n\r\n'), /^HTTP.1.1 200 /);
});

test('a recording is resumed, and recorded further', async t => {
  const first = await serve(t, ['--topic', 'orders:1:3', '--record', file('first.wtj')]);
  kcat(first, 'a\n', '-P', '-t', 'orders');
  await first.call('crash_broker', {broker: 3});
  await first.stop();
  assert.match(wasm('serve', '--resume', file('first.wtj'), '--record', file('first.wtj')).stderr, /--record would overwrite it/);
  writeFileSync(file('second.wtj'), '');
  const tank = await serve(t, ['--resume', file('first.wtj'), '--record', file('second.wtj')]);
  assert.equal(tank.kafka, first.kafka);
  await assert.rejects(connect(tank.port(3)), {code: 'ECONNREFUSED'});
  kcat(tank, 'b\n', '-P', '-t', 'orders');
  assert.equal(kcat(tank, '', '-C', '-e', '-q', '-t', 'orders'), 'a\nb\n');
  await tank.stop();
  assertReplaysNatively(file('second.wtj'));
});

test('what needs Linux is refused with the reason', async t => {
  const help = wasm('--help').stdout;
  const nativeOnly = [...execFileSync(NATIVE, ['--help'], {encoding: 'utf8'}).matchAll(/^ {2}([a-z]+) {2}/gm)].map(([, name]) => name)
    .filter(name => !['serve', 'replay', 'report', 'inspect', 'version'].includes(name));
  assert.ok(nativeOnly.includes('test'));
  for (const name of nativeOnly) {
    assert.match(help, new RegExp(`^  ${name} +Needs the native program`, 'm'));
    assert.doesNotMatch(help, new RegExp(`wavetank ${name}`));
  }
  for (const words of [...nativeOnly.map(name => [name]), ['test', '--', 'true']]) {
    const {status, stderr} = wasm(...words);
    assert.equal(status, 2);
    assert.match(stderr, /needs the native program for Linux, because/);
  }
  const tank = await serve(t, ['--security-protocol', 'SSL', '--set', 'ssl.truststore.location=/no/such/store']);
  for (const rule of [{action: 'kill_client'}, {action: 'pause_client'}, {steps: [{action: 'observe'}, {action: 'kill_client_after'}]}]) {
    const {status, text} = await tank.http('POST', '/v1/rules', {point: 'kafka.request.received', ...rule});
    assert.equal(status, 422);
    assert.match(text, /needs the native program for Linux/);
  }
  assert.match((await tank.call('get_warnings')).warnings[0].message, /WebAssembly module reads no key store/);
  assert.match(wasm('serve', '--security-protocol', 'SSL', '--set', 'ssl.keystore.location=/no/such/store').stderr, /cannot be applied/);
  assert.equal((await tank.http('GET', '/v1/status', undefined, {origin: 'http://evil.example'})).status, 403);
});

test('files, commands and mistakes end as they do natively', async t => {
  writeFileSync(file('server.properties'), 'num.partitions=4\n');
  const tank = await serve(t, ['--config', file('server.properties'), '--topic', 'orders', '--follow', '--ready-file', file('ready.json')]);
  assert.equal((await tank.call('get_partition', {topic: 'orders', partition: 3})).leo, 0);
  assert.equal(JSON.parse(readFileSync(file('ready.json'))).kafka, tank.kafka);
  await until(() => /orders/.test(tank.errors));
  for (const words of [['serve', '--config', file('missing')], ['serve', '--config', folder], ['serve', '--brokers', '0'], ['serve', '--topic', 'a/b'],
                       ['serve', '--load', file('missing')], ['serve', '--data', folder], ['serve', '--resume', file('missing')],
                       ['serve', '--record', file('no/folder')], ['replay', file('server.properties')], ['replay', file('missing')],
                       ['serve', '--listen', '::1', '--', 'true'], ['serve', '--listen', 'localhost', '--', 'true'],
                       ['report', file('server.properties'), '-o', file('server.properties')],
                       ['serve', '--', 'sh', '-c', 'test -n "$KAFKA_BOOTSTRAP_SERVERS" && echo yes; exit 9']]) {
    const result = ({status, stdout, stderr}) => ({words, status, stdout, stderr});
    assert.deepEqual(result(wasm(...words)), result(spawnSync(NATIVE, words, {encoding: 'utf8'})));
  }
  for (const [program, reason] of [[file('missing'), 'no such file or directory'], [file('server.properties/x'), 'not a directory']]) {
    const {status, stderr} = wasm('serve', '--', program);
    assert.deepEqual([status, stderr], [127, `wavetank: Cannot run '${program}': ${reason}.\n`]);
  }
  const taken = wasm('serve', '--port', String(tank.port(1)));
  assert.equal(taken.status, 1);
  assert.match(taken.stderr, /Cannot listen on 127.0.0.1:\d+: address already in use/);
});

test('an output that cannot be written costs no recording', async t => {
  const child = spawn(process.execPath, [MAIN, 'serve', '--exit-with-parent', '--follow', '--record', file('unread.wtj'), '--topic', 'orders']);
  const ended = once(child, 'close');
  t.after(() => child.kill());
  child.stderr.destroy();
  const [line] = await once(createInterface({input: child.stdout}), 'line');
  kcat(JSON.parse(line), 'a\n', '-P', '-t', 'orders');
  child.kill();
  assert.equal((await ended)[0], 0);
  assertReplaysNatively(file('unread.wtj'));
  const replay = (...launch) => {
    const {status, stderr} = spawnSync('sh', ['-c', '"$@" >/dev/full', 'sh', ...launch, 'replay', file('unread.wtj')], {encoding: 'utf8'});
    return {status, stderr};
  };
  assert.deepEqual(replay(process.execPath, MAIN), replay(NATIVE));
});

test('the end of the memory is an error that says so', async t => {
  const tank = await serve(t, ['--topic', 'orders'], [process.execPath, '--wasm-max-mem-pages=768', MAIN]);
  const write = () => tank.http('POST', '/v1/topics/orders/records', {records: [{value: 'x'.repeat(900_000)}]});
  let response;
  do response = await write(); while (response.status < 400);
  assert.match(response.text, /out of memory at \d+ MiB/);
  assert.equal(await tank.ended, 7);
  assert.match(tank.errors, /out of memory.*--keep-bytes/);
});
