// Large integers are never rounded without a word.
import assert from 'node:assert/strict';
import {mock, test} from 'node:test';
import {withWavetank} from 'wavetank';

test('a rounded integer is told once, and two that become equal are a warning', withWavetank({topics: ['ids']}, async tank => {
  await tank.api.load({data: JSON.stringify({subject: 'ids-value', version: 1, id: 1, schema: '"long"'})});
  const printed = mock.method(process.stderr, 'write', () => true).mock;
  try {
    await tank.api.writeRecords({topic: 'ids', records: [{value_json: '9007199254740993'}]});
    await tank.records('ids', {bigints: false});
    await tank.records('ids', {bigints: true});
    assert.equal(printed.callCount(), 0);
    await tank.records('ids');
    assert.match(String(printed.calls[0].arguments[0]), /rounded 9007199254740993 to 9007199254740992.*bigints: true/);
    assert.deepEqual(await tank.warnings(), []);
    await tank.api.writeRecords({topic: 'ids', records: [{value_json: '9007199254740992'}]});
    await tank.records('ids');
    assert.match((await tank.warnings())[0], /both 9007199254740993 and 9007199254740992/);
    assert.equal(printed.callCount(), 1);
  } finally {
    printed.restore();
  }
}));
