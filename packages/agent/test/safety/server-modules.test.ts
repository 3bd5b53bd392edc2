import { createFederationRouter } from '@konsul/federation-router';
import { RaftError } from '@konsul/raft';
import {
  claimOf,
  itemKinds,
  type RoleAction,
  type WriteOperation,
} from '@konsul/replicator/core/internal';
import { describe, expect, test, vi } from 'vitest';
import { finish, held } from '../../../../test/support/steps.js';
import { Consensus } from '../../src/cluster/consensus.js';
import { policyDefinitionCodec, policyKey } from '../../src/features/access/acl/table.js';
import { globalLockServer } from '../../src/features/data/global-locks/server/global-lock-server.js';
import { kvApply } from '../../src/features/data/kv/endpoints.js';
import { unlockedKeysServer } from '../../src/features/data/kv/server/unlocked-keys-server.js';
import { summaryServer } from '../../src/features/data/summary/server/summary-server.js';
import { FederationStore } from '../../src/features/global/federation/server/federation-store.js';
import { proveMember } from '../../src/features/global/federation/server/member-proof.js';
import { revocationServer } from '../../src/features/governance/revocations/server/revocation-server.js';
import { reachServer } from '../../src/features/links/reach/server/reach-server.js';
import { keyringServer } from '../../src/features/operations/keyring/server/keyring-server.js';
import { whileLeading } from '../../src/request/while-leading.js';
import { keyWrite } from '../support/primary-log.js';
import { callOf, Datacenter, kvSet, serveBy } from './datacenter.js';

function serverOf(holder = new Datacenter({})) {
  const context = holder.context({ acl: { isEnabled: true }, tls: { internalRpc: {} } });
  const propose = async (entry: Uint8Array) => holder.apply(entry, holder.appliedIndex + 1);
  const store = new FederationStore({ ...context, datacenter: 'dc1', holder, propose });
  const writeAsPrimary = async (operations: WriteOperation[]) => holder.write(...operations);
  const serve = vi.fn(async (): Promise<string[]> => []);
  return {
    holder,
    context,
    store,
    serve,
    consensus: { isReadyLeader: true, isLeading: true, propose },
    requester: () => ({ serve }),
    use: () => ({ federation: { store, writeAsPrimary } }),
  };
}

test.each([
  ['Federation.Revoke', revocationServer, { report: new Uint8Array() }],
  ['KVS.DeleteUnlocked', unlockedKeysServer, { keys: [] }],
  ['Status.Summary', summaryServer, {}],
  [
    'GlobalLock.Decide',
    globalLockServer,
    { request: { ...kvSet('global/a'), action: 'read', holder: '', ttlMs: 0 } },
  ],
])('%s takes no false proof of membership', async (name, create, request) => {
  const call = { ...request, from: 'dc2', seals: [new Uint8Array(32)] };
  await expect(serveBy(create(serverOf() as never), name, call)).rejects.toThrow(
    /member of|not belong to the federation/,
  );
});

test("the end of a former primary's session deletes no key that was written since", async () => {
  const server = serverOf();
  const { holder, store } = server;
  const keys = ['global/a', 'global/b'].map((key) => ({
    key,
    ...holder.write(keyWrite(key, 'locked')).version!,
  }));
  holder.write(keyWrite('global/b', 'later'));
  const subject = JSON.stringify([
    'unlocked',
    ...keys.map(({ key, run, index }) => [key, run, index]),
  ]);
  const seals = proveMember(holder.state, { from: 'dc2', to: 'dc1', subject });
  await serveBy(unlockedKeysServer(server as never), 'KVS.DeleteUnlocked', {
    from: 'dc2',
    keys,
    seals,
  });
  expect(keys.map(({ key }) => store.head(key)?.isDeleted)).toEqual([true, false]);
});

test('a former primary keeps its revocation until the new one has judged it', async () => {
  const server = serverOf();
  const { holder, store, serve } = server;
  const policy = {
    id: '50000000-0000-4000-8000-000000000000',
    name: 'p',
    description: '',
    rules: '',
    datacenters: [],
  };
  const key = policyKey(policy.id);
  holder.write({
    type: 'set',
    key,
    kind: itemKinds.aclPolicy,
    value: policyDefinitionCodec.encode(policy),
  });
  const copied = {
    line: holder.role.line,
    items: [store.get(key)!],
    absent: [],
    isCompared: true,
    rest: undefined,
  };
  holder.write({ type: 'delete', key });
  holder.setRecord({ primary: 'dc2', epoch: 2 });
  revocationServer(server as never);
  const { record, revision } = holder.role;
  const action: RoleAction = {
    type: 'apply',
    ...record!,
    ...copied,
    claim: claimOf(record!),
    revision,
  };
  const apply = () => store.commit({ action, random: '2'.repeat(16), pool: [] });
  serve.mockRejectedValueOnce(new Error('no answer')).mockResolvedValueOnce([key]);
  await expect(apply()).rejects.toThrow('no answer');
  expect(await apply()).toMatchObject({ refusal: 'outdated' });
  expect(store.head(key)?.isDeleted).toBe(true);
});

describe('a hub', () => {
  const hub = new Datacenter({});
  hub.addTenant('acme');
  for (const [at, relayTo] of [['*'], ['dc4']].entries()) {
    const area = {
      id: `${at}0000000-0000-4000-8000-000000000000`,
      datacenter: 'dc1',
      retryJoin: [],
      useTls: true,
    };
    hub.run({ type: 'area-create-with-trust', ...area, peerDatacenter: `dc${at + 2}`, relayTo });
  }

  test.each([
    ['dc2', 'dc3', true],
    ['dc2', 'acme', false],
    ['acme', 'dc2', false],
    ['dc3', 'dc4', true],
    ['dc3', 'dc2', false],
    ['dc4', 'dc3', false],
  ])('lets %s reach and learn of %s: %s', (from, to, isAllowed) => {
    const router = createFederationRouter({
      localDatacenter: 'dc1',
      ping: async () => true,
      clock: hub.clock,
    });
    const { reach, mayLearn } = reachServer({
      ...serverOf(hub),
      router,
      connections: { call: held(), renew() {} },
    } as never);
    expect([reach.mayRelay(from, to), mayLearn(from, to)]).toEqual([isAllowed, isAllowed]);
  });

  test('spreads no gossip key while a tenant is in the WAN pool', async () => {
    const wan = { members: () => [{ status: 'alive', tags: { dc: 'acme' } }] };
    const module = keyringServer({ ...serverOf(hub), wan } as never);
    await expect(serveBy(module, 'Keyring.Operate', { operation: 'install' })).rejects.toThrow(
      'would give it the key',
    );
  });
});

test('a leader serves only after the barrier of its term, and not after its end', async () => {
  const listeners = new Map<string, (change: object) => void>();
  const status = { role: 'leader', term: 1 };
  const barrier = held();
  const propose = () => Promise.reject(new RaftError('OUTCOME_UNKNOWN', 'deposed'));
  const on = listeners.set.bind(listeners);
  const raft = { on, status: () => status, isInDoubt: () => false, barrier, propose };
  const handlers = { established: vi.fn(), lost: vi.fn() };
  const consensus = new Consensus({ ...new Datacenter().context(), raft, handlers } as never);
  const become = (role: string, term: number) =>
    listeners.get('role-changed')!(Object.assign(status, { role, term }));
  for (const term of [1, 3]) become('leader', term);
  await barrier.calls[0]!.resolve();
  expect(consensus.isReadyLeader).toBe(false);
  await barrier.calls[1]!.resolve();
  expect(consensus.isReadyLeader).toBe(true);
  const open = consensus.propose(new Uint8Array(1));
  become('follower', 4);
  expect([consensus.isReadyLeader, handlers.lost.mock.calls.length]).toEqual([false, 1]);
  await expect(open).rejects.toMatchObject({ code: 'UNKNOWN_OUTCOME' });
});

test('a write that was sent to a lost leader is not repeated', async () => {
  const { clock } = new Datacenter();
  const watch = { address: () => undefined, onChanged: () => () => {} };
  const writing = whileLeading(
    { leader: { host: 'h', port: 1 }, watch, clock },
    callOf(kvApply, kvSet('a')),
    ({ onSent, cancellation }) => {
      onSent();
      return new Promise((_, reject) =>
        cancellation?.addEventListener('abort', () => reject(new Error('cancelled'))),
      );
    },
  );
  await expect(finish(clock, writing)).rejects.toMatchObject({ code: 'UNKNOWN_OUTCOME' });
});
