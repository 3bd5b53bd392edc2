import { seededRng, silentLogger } from '@konsul/runtime';
import { VirtualClock } from '@konsul/simulation';
import { beforeEach, expect, test } from 'vitest';
import { encodeCommand } from '../../../../../test/support/commands.js';
import { emptyState, treeOf } from '../../../../store/state.js';
import { StateHolder } from '../../../../store/state-holder.js';
import { stateSchema } from '../../../state-machine.js';
import { anonymousToken, emptyToken, managementPolicy } from '../built-in.js';
import type { AclToken } from '../model.js';
import { tokenTable } from '../table.js';
import { AclReconciler } from './acl-reconciler.js';

let clock: VirtualClock;
let holder: StateHolder;
let index: number;

function reconcilerOf(
  initialManagement: string | undefined,
  isEnabled = true,
  settings: { readonly primaryDatacenter?: string } = {},
): AclReconciler {
  return new AclReconciler({
    config: {
      datacenter: 'dc1',
      settings,
      acl: { isEnabled, tokens: { initialManagement } },
    },
    writeGlobally: () => Promise.reject(new Error('there is no federation')),
    consensus: { propose: (command) => Promise.resolve(holder.apply(command, ++index)) },
    holder,
    clock,
    rng: seededRng(1),
    logger: silentLogger,
  });
}

const settled = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

function tokens(): readonly AclToken[] {
  return Array.from(treeOf(holder.state, tokenTable).entries(''), ({ value }) => value);
}

beforeEach(() => {
  clock = new VirtualClock();
  holder = new StateHolder(stateSchema);
  index = 0;
});

test('a leader creates the built-in tokens and policies once, and again after a backup without them', async () => {
  const reconciler = reconcilerOf('root');
  await settled();
  expect(tokens()).toEqual([]);
  reconciler.begin();
  await settled();
  const initial = {
    secretId: 'root',
    description: 'Initial Management Token',
    policies: [{ id: managementPolicy.id }],
  };
  expect(tokens()).toHaveLength(2);
  expect(tokens()).toMatchObject(expect.arrayContaining([expect.objectContaining(anonymousToken)]));
  expect(tokens().find(({ secretId }) => secretId === 'root')).toMatchObject(initial);
  clock.advanceBy(60_000);
  await settled();
  expect(index).toBe(1);
  holder.abandon(emptyState(stateSchema), 7);
  await settled();
  expect(tokens()).toHaveLength(2);
  reconciler.stop();
});

test('expired tokens are deleted', async () => {
  const reconciler = reconcilerOf(undefined);
  reconciler.begin();
  await settled();
  const lifetimeMs = 60_000;
  const token = {
    ...emptyToken,
    accessorId: '11111111-1111-4111-8111-111111111111',
    secretId: '22222222-2222-4222-8222-222222222222',
    createTimeMs: clock.wallMs(),
    expirationTimeMs: clock.wallMs() + lifetimeMs,
  };
  index += 1;
  holder.apply(encodeCommand({ type: 'acl-token-create', ...token }), index);
  expect(tokens()).toHaveLength(2);
  clock.advanceBy(lifetimeMs + 10_000);
  await settled();
  expect(tokens()).toHaveLength(1);
  reconciler.stop();
});

test('nothing is written while access control is off', async () => {
  const reconciler = reconcilerOf('root', false);
  reconciler.begin();
  await settled();
  expect(index).toBe(0);
  reconciler.stop();
});

test('a secondary gets its tokens from the primary, unless it has global keys and does not join by itself', async () => {
  const reconciler = reconcilerOf('root', true, { primaryDatacenter: 'dc2' });
  reconciler.begin();
  await settled();
  expect(tokens()).toEqual([]);
  index += 1;
  holder.apply(
    encodeCommand({ type: 'kv-set', key: 'global/motd', value: new Uint8Array(1), flags: 0n }),
    index,
  );
  clock.advanceBy(60_000);
  await settled();
  expect(tokens().map(({ secretId }) => secretId)).toContain('root');
  reconciler.stop();
});
