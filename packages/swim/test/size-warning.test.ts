import { seededRng } from '@konsul/runtime';
import { expect, test } from 'vitest';
import { lanConfig } from '../src/core/config.js';
import { SwimCore } from '../src/core/swim-core.js';
import { createMemberlistCodec, Keyring } from '../src/index.js';
import { addressOf, alive, CoreBench, dead, endpointOf } from './support/core-bench.js';

test('the warning begins at 70 % of the members, once, and ends below 60 %', () => {
  const bench = new CoreBench({ memberCountMax: 10 });
  const warnings = () => bench.effects.filter(({ type }) => type === 'size-warning');
  for (const at of [1, 2, 3, 4, 5]) bench.hear('m1', alive(`m${at}`));
  expect(warnings()).toEqual([]);
  for (const at of [6, 7]) bench.hear('m1', alive(`m${at}`));
  for (const at of [6, 7]) bench.hear('m1', dead(`m${at}`, 1, `m${at}`));
  expect(bench.core.sizeWarning).toEqual({ limit: 'members', size: 6, sizeMax: 10 });
  bench.hear('m1', dead('m5', 1, 'm5'));
  expect(bench.core.sizeWarning).toBeUndefined();
  expect(warnings()).toMatchObject([
    { warning: { size: 7 }, isOver: false },
    { warning: { size: 5 }, isOver: true },
  ]);
});

test.each([
  [400, false, undefined],
  [400, true, 'bytes'],
  [100, true, undefined],
])(
  'a state with %i bytes of meta, encrypted: %s, nears the limit %s',
  (length, isSealed, limit) => {
    const codec = createMemberlistCodec({
      compression: false,
      limits: { sealedStreamBytesMax: 600, streamBytesMax: 1200 },
      ...(isSealed && { keyring: new Keyring([new Uint8Array(16)]) }),
    });
    const core = new SwimCore({ config: lanConfig('m0'), codec, rng: seededRng(1) });
    core.step(
      { type: 'start', address: addressOf('m0'), port: 1, meta: new Uint8Array(length) },
      0,
    );
    core.step({ type: 'join', commandId: 1, peers: [endpointOf('m1')] }, 0);
    core.step({ type: 'stream-opened', streamId: 1 }, 0);
    core.flush(0);
    expect(core.sizeWarning?.limit).toBe(limit);
  },
);
