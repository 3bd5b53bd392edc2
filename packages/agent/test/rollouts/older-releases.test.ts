// Tests rollouts beside servers of a release without them, which the simulation cannot run.
// `test/e2e/rollout-upgrade.mjs` does so with real agents of such a release.

import type { WriteOperation } from '@konsul/replicator/core';
import { expect, test } from 'vitest';
import { refusalText } from '../../src/features/global/federation/server/refusal-texts.js';
import { rivalOf } from '../../src/features/governance/rollouts/records.js';
import { steer } from '../../src/features/governance/rollouts/server/steering.js';
import { WaveCore } from '../../src/features/governance/rollouts/wave-core.js';
import { errorOfOlderAgent } from '../support/older-errors.js';
import { keyWrite } from '../support/primary-log.js';
import { openedLogs, partsOf } from './logs.js';

const MIXED = 'this needs servers that read log format 3; upgrade or remove first: old.dc3 (2)';
const writer = { token: '', onPending: (): void => undefined };
const members = ['dc1', 'dc2', 'dc3', 'dc4'];

test('10: a staged value gives way to any other version, and the rollout ends', () => {
  const { dc1, dc2 } = openedLogs();
  expect([dc2.value(), dc2.value('global/b')]).toEqual(['new', 'new']);
  dc1.kinds = dc1.kinds.map(({ writeBlocker: _, ...kind }) => kind);
  expect(dc1.write(keyWrite('global/app', 'rival')).refusal).toBeUndefined();
  dc2.follow(dc1);
  for (const log of [dc1, dc2]) {
    expect([log.value(), log.value('global/b')]).toEqual(['rival', undefined]);
  }
  const active = [{ rollout: dc1.rollout, rival: rivalOf(dc1.state, dc1.rollout) }];
  expect(new WaveCore().step({ type: 'look', members, active }, 0)[0]).toMatchObject({
    decision: { type: 'halt', reason: 'key "global/app" was written by somebody else' },
  });
});

test.each([
  ['runs an older release', errorOfOlderAgent('INVALID', `refused: ${refusalText('unfit')}`)],
  ['has an older server', errorOfOlderAgent('INTERNAL', MIXED)],
])('11: abort works with a primary that %s', async (_, refusal) => {
  const { dc1, dc2 } = openedLogs();
  const write = async (operations: readonly WriteOperation[]): Promise<unknown> => {
    if (operations.some(({ type }) => type === 'set')) throw refusal;
    return { isDone: dc1.write(...operations).refusal === undefined };
  };
  const request = { id: 'r', action: 'abort', conflictCount: 0 } as const;
  const aborted = await steer(partsOf(dc2, { federation: { write } }), request, writer);
  dc2.follow(dc1);
  expect([aborted.state, dc1.value(), dc2.value()]).toEqual(['aborted', 'old', 'old']);
});

test('an unknown rollout is reported as such under an older primary, too', async () => {
  const serve = (): Promise<never> =>
    Promise.reject(errorOfOlderAgent('INVALID', "rpc: can't find method Rollout.Steer"));
  const parts = partsOf(openedLogs().dc2, { requester: () => ({ serve }) });
  await expect(
    steer(parts, { id: 'other', action: 'abort', conflictCount: 0 }, writer),
  ).rejects.toThrow('there is no rollout "other"');
});
