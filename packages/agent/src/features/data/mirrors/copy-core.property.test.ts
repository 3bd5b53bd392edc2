import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { MirroredPair } from '../../../../test/support/mirrored-pair.js';
import { acceptSource } from './commands.js';

const key = fc
  .array(fc.constantFrom('a', 'b', '/', '\xff'), { maxLength: 3 })
  .map((parts) => `out/${parts.join('')}`);
const event = fc.oneof(
  { weight: 8, arbitrary: fc.tuple(fc.constant('put'), key, fc.constantFrom('', 'x', 'y')) },
  { weight: 2, arbitrary: fc.tuple(fc.constant('delete'), key) },
  { weight: 1, arbitrary: fc.tuple(fc.constant('delete-tree'), fc.oneof(key, fc.constant('o'))) },
  { weight: 6, arbitrary: fc.tuple(fc.constant('answer')) },
  {
    weight: 4,
    arbitrary: fc.tuple(fc.constantFrom('reap', 'save', 'restore', 'restart', 'accept', 'rebuild')),
  },
);

test('a copy is a past state of its source, shrinks only on purpose, and catches up', async () => {
  await fc.assert(
    fc.property(fc.array(event, { minLength: 20, maxLength: 60 }), async (events) => {
      const pair = new MirroredPair({ entry: { countMax: 3, bytesMax: 999 } });
      const { source, reader } = pair;
      let backup = source.holder.state;
      let before = pair.values;
      /** The cluster whose deletions the copy may follow. */
      let trusted: string | undefined;
      pair.onCommit = () => {
        const { state, successor } = pair.copy;
        const lost = Object.keys(before).filter(
          (name) => !(name in pair.values) && name + before[name] !== '',
        );
        if (lost.length > 0) expect(source.clusterId).toBe(trusted);
        // An entry that only records another cluster leaves the keys as they are.
        if (successor !== undefined) expect(pair.values).toEqual(before);
        else trusted = source.clusterId;
        if (state === 'current' && !successor) expect(pair.values).toEqual(source.values('out/'));
        before = pair.values;
      };
      const accept = () => {
        const { successor } = pair.copy;
        if (reader.run(acceptSource, { id: pair.id, datacenter: 'a' }).type !== 'done') return;
        trusted = successor?.clusterId ?? trusted;
        pair.restart();
      };
      for (const [at, [type, name = '', value]] of events.entries()) {
        const { appliedIndex, state } = source.holder;
        if (type === 'put') source.put(name, value);
        if (type === 'delete') source.apply({ type: 'kv-delete', key: name });
        if (type === 'delete-tree') source.apply({ type: 'kv-delete-tree', prefix: name });
        if (type === 'answer') await pair.answer();
        if (type === 'reap') source.apply({ type: 'reap-tombstones', upToIndex: appliedIndex });
        if (type === 'save') backup = state;
        if (type === 'restore') source.holder.abandon(backup, appliedIndex + 100);
        if (type === 'restart') pair.restart();
        if (type === 'accept') accept();
        if (type === 'rebuild') source.rebuild(`cluster ${at}`);
      }
      for (let round = 0; round < 2; round += 1) {
        await pair.settle();
        accept();
      }
      await pair.settle();
      expect([pair.copy.state, pair.values]).toEqual(['current', source.values('out/')]);
    }),
  );
});
