import type { CallContext } from '@konsul/rpc';
import { expect, test } from 'vitest';
import { encodeCommand } from '../../../../../test/support/commands.js';
import { StateHolder } from '../../../../store/state-holder.js';
import { stateSchema } from '../../../state-machine.js';
import { TenantPortGuard } from './tenant-port-guard.js';

const NO_BODY = new Uint8Array(0);

/** The guard of a hub with the tenant `a`, and with `far` in its WAN pool. */
function guardOfHub(unsentBytes = 0): TenantPortGuard {
  const holder = new StateHolder(stateSchema);
  const id = 'aaaaaaaa-0000-4000-8000-000000000000';
  const area = { id, peerDatacenter: 'a', datacenter: 'hub', retryJoin: [], useTls: true };
  holder.apply(encodeCommand({ type: 'area-create-with-trust', ...area, isTenant: true }), 1);
  const wan = { member: () => undefined, members: () => [{ tags: { dc: 'far' } }] };
  const listener = { unsentBytesOf: () => unsentBytes };
  return new TenantPortGuard({ datacenter: 'hub' } as never, { holder, wan, listener } as never);
}

const from = (datacenter: string) => ({ peer: { datacenter, nodeName: 'n' } }) as CallContext;

test('only a datacenter with an intermediate of its own needs a link', () => {
  const guard = guardOfHub();
  for (const name of ['hub', 'a', 'far'])
    expect(guard.objection(from(name).peer, name)).toBeUndefined();
  expect(guard.objection(from('b').peer, 'b')).toBe('"b" has no link with "hub"');
  expect(guard.objection(from('b').peer, undefined)).toBeUndefined();
});

test('a tenant is one in any letter case', () => {
  const guard = guardOfHub();
  expect(() => guard.direct('New.Method', async () => NO_BODY)(from('A'), NO_BODY)).toThrow(
    'closed to tenants',
  );
  expect([guard.connectionCountMaxOf('A'), guard.connectionCountMaxOf('far')]).toEqual([
    128,
    undefined,
  ]);
});

test('a tenant that does not read gets only short answers', async () => {
  const guard = guardOfHub(40_000_000);
  const ask = (datacenter: string, bytes: number) =>
    guard.whole(async () => new Uint8Array(bytes))(from(datacenter), NO_BODY);
  await expect(ask('a', 1000)).rejects.toThrow('unread answers');
  expect(await ask('a', 10)).toHaveLength(10);
  expect(await ask('far', 1000)).toHaveLength(1000);
});

test("a tenant's long answers count until they are closed", async () => {
  const handler = guardOfHub().long(async function* () {
    yield NO_BODY;
  });
  const open = () => handler(from('a'), NO_BODY) as AsyncGenerator<Uint8Array>;
  const unread = Array.from({ length: 512 }, open);
  await Promise.all(unread.map((answer) => answer.next()));
  await expect(open().next()).rejects.toThrow('512 open calls');
  await unread[0]?.return(undefined);
  expect(await open().next()).toMatchObject({ done: false });
});
