import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { pass } from '../../../../test/support/steps.js';
import { encodeServerTags } from '../../src/cluster/gossip/member-tags.js';
import { serverFacts } from '../../src/cluster/server-port.js';
import type { AreaSettings } from '../../src/config/area-settings.js';
import { tokenTable } from '../../src/features/access/acl/table.js';
import {
  agentToken,
  dnsToken,
  initialToken,
  missingBuiltIns,
} from '../../src/features/access/acl/upkeep.js';
import { ConfiguredPrimary } from '../../src/features/global/federation/server/configured-primary.js';
import { DeclaredPeers } from '../../src/features/global/federation/server/declared-peers.js';
import type { AreaCommand } from '../../src/features/links/areas/commands.js';
import { areaApply } from '../../src/features/links/areas/endpoints.js';
import { confirmMethod } from '../../src/features/links/areas/server/block-agreement.js';
import { declaredAreasServer } from '../../src/features/links/areas/server/declared-areas.js';
import { areaWith } from '../../src/features/links/areas/table.js';
import { readEntry } from '../../src/features/mesh/config-entries/read-entry.js';
import { requireIsolable } from '../../src/features/operations/snapshots/server/restore-links.js';
import { treeOf } from '../../src/store/state.js';
import { serverTags } from '../support/pool-members.js';
import { blockOf, Datacenter, kvSet } from './datacenter.js';

const SECURED = {
  tls: {
    internalRpc: { certFile: 'c', caFile: 'a', verifyIncoming: true, verifyServerHostname: true },
  },
  acl: { isEnabled: true, defaultPolicy: 'deny', tokens: {} },
};
const RELAYING = [blockOf('dc2', { relayTo: ['dc3', 'dc4'] })];
const CLOSED = [blockOf('dc2')];
const TENANT = [blockOf('dc2', { isTenant: true })];

type Blocks = readonly AreaSettings[];
/** The blocks of another server, or the reason why it gives no answer. */
type Other = Blocks | 'failing' | 'silent';

/** The leader of four servers, of which the last always has the leader's blocks. By default, that one does not vote. */
function startLeader(holder = new Datacenter(), voterIds = ['s0', 's1', 's2']) {
  const lasting = { replace: vi.fn() };
  const context = { ...holder.context(SECURED), nodeId: 's0', conditions: lasting };
  let files: readonly Other[] = [];
  const call = vi.fn(async ({ port }: { port: number }, _: string, body: Uint8Array) => {
    const areas = files[port] ?? context.config.areas;
    if (areas === 'failing') throw new Error('the call failed');
    if (areas === 'silent') return await new Promise<never>(() => undefined);
    const [, confirm] = confirmMethod({ context: holder.context({ areas }) } as never);
    return await confirm({ peer: { datacenter: 'dc1' } } as never, body);
  });
  const others = [1, 2, 3].map((rpcPort) => {
    const id = `s${rpcPort}`;
    const tags = encodeServerTags(serverTags({ id, rpcPort }));
    return { name: id, status: 'alive', endpoint: { host: id }, tags };
  });
  const voters = voterIds.map((id) => ({ id }));
  const propose = async (entry: Uint8Array) => holder.apply(entry, holder.appliedIndex + 1);
  const module = declaredAreasServer({
    context,
    holder,
    connections: { call },
    lanServers: () => others,
    isBelieved: () => true,
    consensus: { isReadyLeader: true, propose },
    group: { raft: { configuration: () => ({ voters }) } },
  } as never);
  onTestFinished(() => module.stop?.());
  const area = () => areaWith(holder.state, 'dc2');
  return {
    holder,
    call,
    area,
    evidence: (): string | undefined => lasting.replace.mock.lastCall?.[1][0]?.evidence,
    async reload(own: Blocks, second: Other = own, third: Other = own, waitMs = 5000) {
      files = [own, second, third];
      Object.assign(context.config, { areas: own });
      module.reloaded?.();
      await pass(holder.clock, waitMs);
    },
    /** Runs an operator's command on the area, and returns its refusal. */
    command(type: AreaCommand['type'], change: object = {}): string | undefined {
      const asked = { ...area(), type, ...change } as AreaCommand;
      const entry = areaApply.command(asked, serverFacts(context.config), holder.state);
      if (!(entry instanceof Uint8Array)) return entry.message;
      holder.apply(entry, holder.appliedIndex + 1);
      return undefined;
    },
  };
}

describe('the leader applies its block', () => {
  test.each<[string, Other]>([
    ['another block', CLOSED],
    ['a key more', [blockOf('dc2', { relayTo: ['dc3', 'dc4'], hasTokenInOverviews: false })]],
    ['an address more', [blockOf('dc2', { relayTo: ['dc3', 'dc4'], retryJoin: ['old'] })]],
    ['no block', []],
    ['failing', 'failing'],
    ['no answer', 'silent'],
  ])('only once most voters have it, and not beside %s', async (_, other) => {
    const { reload, area, evidence } = startLeader();
    await reload(RELAYING, other, other);
    expect(area()).toBeUndefined();
    expect(evidence()).toMatch(/only 1 of 3 voting servers .*; s1, s2 did not/);
    await reload(RELAYING, other, [blockOf('DC2', { relayTo: ['dc4', 'dc3'] })]);
    expect(area()).toMatchObject({ relayTo: ['dc3', 'dc4'], useTls: true });
    expect(evidence()).toBeUndefined();
  });

  test('but not with half of the voters', async () => {
    const { reload, area, evidence } = startLeader(new Datacenter(), ['s0', 's1', 's2', 's3']);
    await reload(RELAYING, CLOSED, CLOSED);
    expect(area()).toBeUndefined();
    expect(evidence()).toContain('only 2 of 4');
  });

  test('but trusts no peer that most voters declare a tenant', async () => {
    const { reload, area } = startLeader();
    await reload(CLOSED, TENANT, TENANT);
    expect(area()).toBeUndefined();
  });

  test('but not one that a reload has removed while it asked', async () => {
    const { reload, area } = startLeader();
    await reload(RELAYING, RELAYING, 'silent', 500);
    await reload([]);
    expect(area()).toBeUndefined();
  });

  test('and asks nobody while the area follows it', async () => {
    const { reload, call } = startLeader();
    await reload([]);
    expect(call).not.toHaveBeenCalled();
    await reload(RELAYING);
    call.mockClear();
    await reload(RELAYING);
    expect(call).not.toHaveBeenCalled();
  });

  test('to the area of a command, whose token setting stays unless the block has the key', async () => {
    const { reload, area, command } = startLeader();
    const made = { id: 'a', peerDatacenter: 'DC2', datacenter: 'dc1', useTls: true };
    const settings = { retryJoin: ['old'], relayTo: ['*'], hasTokenInOverviews: true };
    expect(command('area-create-with-trust', { ...made, ...settings })).toBeUndefined();
    await reload(CLOSED);
    expect(area()).toMatchObject({ id: 'a', retryJoin: [], hasTokenInOverviews: true });
    expect(area()?.relayTo).toBeUndefined();
    await reload([blockOf('dc2', { hasTokenInOverviews: false })]);
    expect(area()?.hasTokenInOverviews).toBeUndefined();
  });
});

test('a server confirms its blocks only to its own datacenter', async () => {
  const { holder, reload, call } = startLeader();
  await reload(RELAYING);
  const [, , body] = call.mock.calls[0] ?? expect.unreachable();
  const [, confirm] = confirmMethod({ context: holder.context({ areas: RELAYING }) } as never);
  const answerTo = (datacenter: string) => confirm({ peer: { datacenter } } as never, body);
  expect(await answerTo('dc1')).toEqual(body);
  expect(await answerTo('dc2')).toHaveLength(0);
});

test('a command cannot contradict a block, and a removed block leaves its area to commands', async () => {
  const { reload, area, command } = startLeader();
  await reload(RELAYING);
  expect(command('area-delete')).toMatch(/area block .* remove "dc2" there/);
  expect(command('area-change', { relayTo: ['*'] })).toMatch(/area block .* change relay_to there/);
  expect(command('area-update')).toBeUndefined();
  expect(command('area-change-with-trust', { hasTokenInOverviews: true })).toBeUndefined();
  await reload([]);
  expect(area()).toMatchObject({ relayTo: ['dc3', 'dc4'] });
  expect(command('area-delete')).toBeUndefined();
  await reload(RELAYING, [], []);
  expect(area()).toBeUndefined();
});

test('a tenant becomes trusted only by both its changed block and a command', async () => {
  const { reload, area, command, evidence } = startLeader();
  const trust = () => command('area-change-with-trust', { isTenant: false });
  await reload(TENANT);
  expect(trust()).toContain('change tenant there');
  await reload(RELAYING);
  expect(area()?.isTenant).toBe(true);
  expect(evidence()).toContain('area update -tenant=false');
  expect(trust()).toBeUndefined();
  await reload(RELAYING);
  expect(area()).toMatchObject({ relayTo: ['dc3', 'dc4'] });
  expect(area()?.isTenant).toBeUndefined();
});

test('a member of the federation cannot be declared a tenant', async () => {
  const { reload, area, evidence } = startLeader(new Datacenter({}));
  await reload(CLOSED);
  await reload(TENANT);
  expect(area()?.isTenant).toBeUndefined();
  expect(evidence()).toContain('it is a member of the federation');
});

test('an isolated restore passes only declared areas that nobody has joined', async () => {
  const { holder, reload } = startLeader();
  await reload(CLOSED);
  const restore = (areas: Blocks, isJoined: boolean) => () =>
    requireIsolable({
      holder,
      context: holder.context({ areas, consulLinks: [] }),
      use: () => ({ wasJoined: () => isJoined }),
    } as never);
  expect(restore(CLOSED, false)).not.toThrow();
  expect(restore(CLOSED, true)).toThrow('a network area with dc2');
  expect(restore([], false)).toThrow('a network area with dc2');
});

describe('an empty primary', () => {
  const AS_PRIMARY = { settings: { primaryDatacenter: 'dc1' } };
  function start(settings: object = {}, holder = new Datacenter()) {
    const areas = [blockOf('dc2'), blockOf('dc3'), blockOf('shop', { isTenant: true })];
    const context = holder.context({ ...AS_PRIMARY, areas, ...settings });
    const answered: string[] = [];
    const peers = new DeclaredPeers({ context, holder }, () => answered);
    const isWaitingAfter = async (durationMs = 0): Promise<boolean> => {
      await pass(holder.clock, durationMs);
      return peers.blocker() !== undefined;
    };
    return { holder, context, answered, isWaitingAfter };
  }

  test('waits without an end for the first peer, and then 40 s for the others', async () => {
    const { answered, isWaitingAfter } = start();
    answered.push('shop', 'undeclared');
    expect(await isWaitingAfter()).toBe(true);
    expect(await isWaitingAfter(3_600_000)).toBe(true);
    answered.push('dc2');
    expect(await isWaitingAfter()).toBe(true);
    expect(await isWaitingAfter(39_000)).toBe(true);
    expect(await isWaitingAfter(1000)).toBe(false);
  });

  test('goes on once all peers but its tenants have answered', async () => {
    const { answered, isWaitingAfter } = start();
    answered.push('dc2', 'dc3');
    expect(await isWaitingAfter()).toBe(false);
  });

  test('does not wait as a secondary, with a federation, or with a global key', async () => {
    expect(await start({ settings: { primaryDatacenter: 'dc2' } }).isWaitingAfter()).toBe(false);
    expect(await start({}, new Datacenter({ members: ['dc1'] })).isWaitingAfter()).toBe(false);
    const { holder, isWaitingAfter } = start();
    holder.run(kvSet('local'));
    expect(await isWaitingAfter()).toBe(true);
    holder.run(kvSet('global/a'));
    expect(await isWaitingAfter()).toBe(false);
  });

  test('stays empty with the tokens of changed files and of logins, but not with a token of an operator', async () => {
    const { holder, isWaitingAfter } = start();
    let count = 0;
    const ids = () => ({ accessorId: `accessor-${++count}`, createTimeMs: 0 });
    const add = (...tokens: Parameters<typeof missingBuiltIns>[1]) =>
      holder.run({ type: 'acl-built-ins', ...missingBuiltIns(holder.state, tokens) } as never);
    for (const file of ['old', 'new'])
      add(...[initialToken, agentToken, dnsToken].map((of) => of(`${file}-${of.name}`, ids())));
    add({ ...initialToken('login', ids()), description: 'a login', authMethod: 'kubernetes' });
    expect(treeOf(holder.state, tokenTable).size).toBe(8);
    expect(await isWaitingAfter()).toBe(true);
    add({ ...initialToken('own', ids()), description: 'deployments' });
    expect(await isWaitingAfter()).toBe(false);
  });

  test('stays empty with as many config entries as its files bootstrap', async () => {
    const { holder, isWaitingAfter } = start({ configEntries: { bootstrap: [{}] } });
    const add = (Name: string) => {
      const entry = readEntry({ Kind: 'service-defaults', Name }) ?? expect.unreachable();
      holder.run({ type: 'config-set', entry, isConditional: false, expectedIndex: 0 });
    };
    add('web');
    expect(await isWaitingAfter()).toBe(true);
    add('db');
    expect(await isWaitingAfter()).toBe(false);
  });

  test('does not wait after its removal from a federation', async () => {
    const { role } = new Datacenter({});
    const { holder, isWaitingAfter } = start();
    holder.setRole({ removal: role.record });
    expect(await isWaitingAfter()).toBe(false);
  });

  test('bootstraps no federation while it waits', async () => {
    const { holder, context } = start();
    const propose = vi.fn(async () => ({}));
    const mustWait = vi.fn(() => true);
    const replicator = () => ({ status: () => ({}), propose }) as never;
    const primary = new ConfiguredPrimary({
      context,
      holder,
      replicator,
      seen: () => [],
      mustWait,
    });
    onTestFinished(() => primary.stop());
    primary.begin();
    await pass(holder.clock, 30_000);
    expect(propose).not.toHaveBeenCalled();
    mustWait.mockReturnValue(false);
    await pass(holder.clock, 10_000);
    expect(propose).toHaveBeenCalled();
  });
});
