// A short trial of the WebAssembly module that needs only Node, so it runs on every system. WT_WASM names its folder.
import assert from 'node:assert/strict';
import {execFileSync, spawn} from 'node:child_process';
import {once} from 'node:events';
import {mkdtempSync, rmSync} from 'node:fs';
import net from 'node:net';
import {tmpdir} from 'node:os';
import {join, resolve} from 'node:path';
import {createInterface} from 'node:readline';
import {test} from 'node:test';

const MAIN = resolve(process.env.WT_WASM, 'main.js');

test('the module serves Kafka, survives a leader crash and replays the run', {timeout: 120_000}, async t => {
  const folder = mkdtempSync(join(tmpdir(), 'wavetank-smoke-'));
  const recording = join(folder, 'run.wtj');
  const child = spawn(process.execPath, [MAIN, 'serve', '--topic', 'orders', '--record', recording],
                      {env: {...process.env, WAVETANK_STOP_ON_INPUT: '1'}, stdio: ['pipe', 'pipe', 'inherit']});
  t.after(() => {
    child.kill();
    rmSync(folder, {recursive: true, maxRetries: 5});
  });
  const ready = JSON.parse((await once(createInterface({input: child.stdout}), 'line'))[0]);
  const call = async (path, body) => {
    const response = await fetch(`${ready.control}/v1/${path}`, body && {method: 'POST', body: JSON.stringify(body)});
    assert.ok(response.ok, `${path}: ${response.status}`);
    return response.json();
  };

  const socket = net.connect(Number(ready.brokers[0].address.split(':')[1]), '127.0.0.1');
  socket.write(Buffer.from('0000000a0012000000000007ffff', 'hex'));  // ApiVersions with the correlation id 7
  const [frame] = await once(socket, 'data');
  socket.destroy();
  assert.deepEqual([frame.readInt32BE(4), frame.readInt16BE(8)], [7, 0]);

  await call('topics/orders/records', {records: [{value: 'a'}]});
  const {leader} = await call('commands/get_partition', {topic: 'orders', partition: 0});
  await call('commands/crash_broker', {broker: leader});
  await call('topics/orders/records', {records: [{value: 'b'}]});
  assert.deepEqual((await call('topics/orders/records')).records.map(record => record.value), ['a', 'b']);

  child.stdin.end();
  assert.equal((await once(child, 'close'))[0], 0);
  const replay = JSON.parse(execFileSync(process.execPath, [MAIN, 'replay', '--json', recording], {encoding: 'utf8'}));
  assert.deepEqual([replay.exact, replay.complete], [true, true]);
});
