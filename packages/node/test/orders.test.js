// What README promises, with a real client. Run by `./dev package node --check` where the package is installed.
import assert from 'node:assert/strict';
import {spawn} from 'node:child_process';
import {createRequire} from 'node:module';
import test from 'node:test';
import {Kafka, logLevel} from 'kafkajs';
import {start, withWavetank, WavetankError} from 'wavetank';

const client = tank => new Kafka(tank.clientConfig({logLevel: logLevel.NOTHING}));

async function send(tank, topic, value) {
  const producer = client(tank).producer({idempotent: true});
  await producer.connect();
  await producer.send({topic, messages: [{value}]});
  await producer.disconnect();
}

// With the default session, kafkajs may give up before the failover.
test('orders', withWavetank({topics: ['orders'], settings: {'broker.session.timeout.ms': 500}}, async tank => {
  const rule = await tank.on('kafka.produce.appended').topic('orders').once().crashLeader();
  await send(tank, 'orders', 'a');
  assert.equal((await tank.partition('orders')).leo, 1);  // sent twice, kept once
  assert.equal(await rule.hits(), 1);
  assert.deepEqual((await tank.records('orders')).map(record => record.value), ['a']);
}));

test('clientConfig() leaves the retries to kafkajs', withWavetank({brokers: 1}, tank => {
  assert.deepEqual(tank.clientConfig(), {brokers: [tank.bootstrap]});
}));

test('a group reads and loses a member', withWavetank({brokers: 1, topics: ['totals:2']}, async tank => {
  await tank.write('totals', ['1', {sum: 3}], {key: 'a'});
  const consumer = client(tank).consumer({groupId: 'readers', maxWaitTimeInMs: 50});
  await consumer.connect();
  await consumer.subscribe({topic: 'totals', fromBeginning: true});
  await consumer.run({eachMessage: async () => {}});
  const group = await tank.wait({group: 'readers', state: 'Stable', members: 1, lag: 0, timeoutMs: 20_000});
  await tank.expire('readers', group.members[0].member_id);
  await consumer.disconnect();
  await tank.wait({group: 'readers', members: 0});
}));

test('time and brokers obey', withWavetank({clock: 'frozen', topics: ['orders']}, async tank => {
  await tank.write('orders', new Uint8Array([255]));
  assert.deepEqual((await tank.records('orders'))[0].value, Buffer.from([255]));
  const crashed = await tank.crashLeader('orders');
  await tank.restart(crashed);
  assert.equal(await tank.moveLeader('orders', 0, crashed), crashed);
  await tank.advance(3_600_000);
  await assert.rejects(tank.wait({topic: 'orders', leo: 9, timeoutMs: 10}), {code: 'timed_out'});
}));

test('a failed test tells the story', async () => {
  const failing = withWavetank({topics: 'orders'}, () => assert.fail('wrong'));
  await assert.rejects(failing(), error => {
    assert.match(error.message, /^wrong\n\nwhat the cluster saw\n[^]*orders-0: leader/);
    assert.match(error.stack, /^AssertionError[^]*: wrong\n\nwhat the cluster saw\n[^]*orders-0: leader[^]*\n    at /);
    assert.equal(error.stack.split('what the cluster saw').length, 2);
    return true;
  });
});

test('CommonJS finds the same', () => {
  assert.equal(createRequire(import.meta.url)('wavetank').start, start);
});

test('a cluster that cannot start says why', async () => {
  await assert.rejects(start({topics: ['a b']}), error =>
    error instanceof WavetankError && error.message.includes("Cannot create the topic 'a b'"));
});

test('the cluster ends with a test process that is killed', async () => {
  const code = `import {start} from 'wavetank';
    const tank = await start(); console.log(tank.control); setTimeout(() => {}, 60_000);`;
  const other = spawn(process.execPath, ['--input-type=module', '-e', code], {stdio: ['ignore', 'pipe', 'inherit']});
  const control = String(await new Promise(resolve => { other.stdout.once('data', resolve); })).trim();
  assert.equal((await fetch(`${control}/v1/status`)).status, 200);
  other.kill('SIGKILL');
  for (let tries = 0; tries < 100; ++tries) {
    try {
      await fetch(`${control}/v1/status`);
    } catch {
      return;
    }
    await new Promise(resolve => { setTimeout(resolve, 100); });
  }
  assert.fail('the cluster goes on');
});
