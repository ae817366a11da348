// The generated interface, and what the fixture builds on it.
import assert from 'node:assert/strict';
import {test} from 'node:test';
import {attach, start, withWavetank} from 'wavetank';

test('records() reads to the end', withWavetank({topics: ['orders:2']}, async tank => {
  const values = Array.from({length: 12_000}, (_, index) => String(index));
  await tank.write('orders', values.slice(0, 6000), {partition: 0});
  await tank.write('orders', values.slice(6000), {partition: 0});
  await tank.write('orders', 'last', {partition: 1});
  assert.deepEqual((await tank.records('orders')).map(record => record.value), [...values, 'last']);
}));

test('records are encoded and decoded', withWavetank({topics: ['orders']}, async tank => {
  for (const [subject, schema] of [['totals', '{"type":"map","values":"long"}'], ['names', '"string"']]) {
    await tank.api.registryRequest({method: 'POST', path: `/subjects/${subject}/versions`, body: {schema}});
  }
  await tank.write('orders', [{a: 3}, null], {key: 'k', subject: 'totals', keySubject: 'names'});
  const [record, tombstone] = await tank.records('orders');
  assert.deepEqual([record.decoded, record.key_decoded, tombstone.value], [{a: 3}, 'k', null]);
  await assert.rejects(tank.write('orders', {a: 'b'}, {subject: 'totals'}), /At \$\.a/);
}));

test('repeated and binary headers survive', withWavetank({topics: ['orders']}, async tank => {
  const headers = [['via', 'b'], ['id', Buffer.from([255, 0])], ['via', 'a'], ['none', null]];
  await tank.write('orders', 'a', {headers});
  await tank.write('orders', 'b', {headers: {via: 'c'}});
  assert.deepEqual((await tank.records('orders')).map(record => record.header_list), [headers, [['via', 'c']]]);
}));

test('commands are typed methods', withWavetank({topics: ['orders']}, async tank => {
  await tank.api.setConfigs({type: 'topic', name: 'orders', configs: {'retention.ms': '60000'}});
  assert.deepEqual((await tank.api.getTopic({topic: 'orders'})).configs, {'retention.ms': '60000'});
  await assert.rejects(tank.api.block({from: 'broker-1', to: 'moon'}), /There is no node 'moon'/);
}));

test('a Buffer is stored as its bytes', withWavetank({topics: ['orders']}, async tank => {
  await tank.api.writeRecords({topic: 'orders', records: [{key: Buffer.from('k'), value: Buffer.from([0, 255])}]});
  const [record] = await tank.records('orders');
  assert.deepEqual([record.key, record.value], ['k', Buffer.from([0, 255])]);
  await assert.rejects(tank.write('orders', {inner: Buffer.from('x')}), /'inner' cannot hold bytes/);
}));

test('clear() and reset() delete records', withWavetank({topics: ['orders', 'totals']}, async tank => {
  await tank.write('orders', 'old');
  await tank.write('totals', 'old');
  await tank.clear('orders');
  assert.deepEqual([(await tank.records('orders')).length, (await tank.records('totals')).length], [0, 1]);
  await tank.reset();
  assert.deepEqual(await tank.records('totals'), []);
}));

test('the controllers can form a quorum', withWavetank({controllers: 3}, async tank => {
  await tank.api.crashController();
  assert.equal((await tank.api.getQuorum()).leader, 3001);
}));

test('the log can be replicated', withWavetank({topics: ['orders:1:3'], logKind: 'replicated'}, async tank => {
  await tank.write('orders', 'a');
  assert.deepEqual((await tank.api.getPartition({topic: 'orders'})).replica_logs.map(log => log.leo), [1, 1, 1]);
  assert.throws(() => tank.pulsarUrl, /closed with --log-kind replicated/);
}));

test('a warning fails a strict test', async () => {
  await assert.rejects(withWavetank({strict: true}, async tank => {
    await tank.api.load({data: JSON.stringify({topic: '_schemas', value: 'x'})});
    assert.equal((await tank.warnings()).length, 1);
  }), /Strict mode makes this an error/);
});

test('attach() uses a running cluster and leaves it running', withWavetank({topics: ['kept']}, async tank => {
  await tank.write('kept', 'a');
  const attached = await attach(tank.control, {topics: ['kept', 'new:2']});
  assert.equal(attached.bootstrap, tank.bootstrap);
  assert.equal((await attached.records('kept')).length, 1);
  await attached.close();
  assert.equal((await tank.partition('new', 1)).leo, 0);
}));

test('a machine without the program can only attach', withWavetank(async tank => {
  const {arch, env} = process;
  try {
    process.env = {...env, WAVETANK_PROGRAM: '/no/such/program'};
    await assert.rejects(start(), /cannot run here.*WAVETANK_ATTACH/);
    process.env.WAVETANK_PROGRAM = '';
    process.env.WAVETANK_ENGINE = 'other';
    await assert.rejects(start(), /WAVETANK_ENGINE is 'other'; set it to native or wasm/);
    process.env.WAVETANK_ENGINE = 'native';
    Object.defineProperty(process, 'arch', {value: 's390x'});
    await assert.rejects(start(), /no native program for this machine.*WAVETANK_ATTACH/);
    process.env.WAVETANK_ATTACH = tank.control;
    assert.equal((await start()).bootstrap, tank.bootstrap);
  } finally {
    Object.defineProperty(process, 'arch', {value: arch});
    process.env = env;
  }
}));
