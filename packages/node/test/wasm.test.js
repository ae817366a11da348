// The WebAssembly module in the package. A package that was made without it leaves these tests out.
import assert from 'node:assert/strict';
import {spawnSync} from 'node:child_process';
import {mkdtempSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {test} from 'node:test';
import {Kafka, logLevel} from 'kafkajs';
import {start, withWavetank} from 'wavetank';

const wavetank = (env, ...words) => spawnSync('node_modules/.bin/wavetank', words, {encoding: 'utf8', env: {...process.env, ...env}});

// With the default session, kafkajs may give up before the failover.
const quickFailover = {inProcess: true, topics: ['orders'], settings: {'broker.session.timeout.ms': 500}};

test('a cluster in this process serves its clients', withWavetank(quickFailover, async tank => {
  await tank.on('kafka.produce.appended').topic('orders').once().crashLeader();
  const producer = new Kafka(tank.clientConfig({logLevel: logLevel.NOTHING})).producer({idempotent: true});
  await producer.connect();
  await producer.send({topic: 'orders', messages: [{value: 'a'}]});
  await producer.disconnect();
  assert.deepEqual((await tank.records('orders')).map(record => record.value), ['a']);
}));

test('a cluster in this process responds while the test blocks', withWavetank({inProcess: true}, tank => {
  const code = "require('http').get(process.argv[1], response => console.log(response.statusCode, response.resume() && ''))";
  assert.equal(spawnSync(process.execPath, ['-e', code, `${tank.control}/v1/status`], {encoding: 'utf8'}).stdout.trim(), '200');
}));

test('an advance in this process warns that it does not move a shared clock', () => {
  const code = "require('wavetank').start({inProcess: true}).then(tank => tank.advance(60000))";
  const errors = setup => spawnSync(process.execPath, ['-e', setup + code], {encoding: 'utf8'}).stderr;
  const belowTestCommand = "const real = fs.existsSync; fs.existsSync = path => path === '/proc/wavetank' || real(path);";
  assert.match(errors(belowTestCommand), /does not move the shared clock/);
  assert.doesNotMatch(errors(''), /shared clock/);
});

test('a process that forgets its cluster ends, with a complete recording', t => {
  const folder = mkdtempSync(join(tmpdir(), 'wavetank-test-'));
  t.after(() => rmSync(folder, {recursive: true}));
  const record = join(folder, 'run.wtj');
  const code = "require('wavetank').start({inProcess: true, topics: ['orders'], record: process.argv[1]})";
  assert.equal(spawnSync(process.execPath, ['-e', code, record]).status, 0);
  assert.match(wavetank({}, 'replay', record).stdout, /^equal: /m);
  assert.equal(wavetank({}, 'replay', record).status, 0);
});

test('wrong options are an error in this process too', async () => {
  await assert.rejects(start({inProcess: true, settings: {'num.partitons': 1}}), {code: 'not_started', message: /num\.partitions/});
});

test('another system gets the module by itself', async t => {
  const {platform, env} = process;
  t.after(() => {
    Object.defineProperty(process, 'platform', {value: platform});
    process.env = env;
  });
  process.env = {...env, WAVETANK_ENGINE: ''};
  Object.defineProperty(process, 'platform', {value: 'darwin'});
  const tank = await start();
  await assert.rejects(tank.on('kafka.request.received').killClient(), /needs the native program for Linux/);
  await tank.close();
});

test('the command follows WAVETANK_ENGINE', () => {
  assert.match(wavetank({WAVETANK_ENGINE: 'wasm'}, 'fuzz', '--help').stderr, /needs the native program for Linux/);
  assert.match(wavetank({WAVETANK_ENGINE: ''}, 'fuzz', '--help').stdout, /--seeds/);
});
