import { bootstrapState } from '@konsul/raft/core';
import { type FederationRecord, homeOf } from '@konsul/replicator/core/internal';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { finish, pass } from '../../../../test/support/steps.js';
import { kvApply, kvGet, kvKeys, kvList } from '../../src/features/data/kv/endpoints.js';
import { dataLossServer } from '../../src/features/global/federation/server/data-loss-server.js';
import { federationServer } from '../../src/features/global/federation/server/federation-server.js';
import { HomeKeeper } from '../../src/features/global/federation/server/home-keeper.js';
import {
  isByMember,
  proveMember,
} from '../../src/features/global/federation/server/member-proof.js';
import { carryOut } from '../../src/features/global/federation/server/operator-actions.js';
import { stateSchema } from '../../src/features/state-machine.js';
import { RequestError } from '../../src/request/request-error.js';
import { encodeCommand } from '../support/commands.js';
import { keyWrite } from '../support/primary-log.js';
import {
  blockOf,
  callOf,
  Datacenter,
  ELECTED,
  homeAt,
  kvSet,
  rights,
  SECRET,
  serveBy,
} from './datacenter.js';

const FAILOVER = { globalData: { automaticFailover: true, primaryExecutes: 'auto' } };

/** The surroundings of a server module at dc1's leader, which has a route to dc2. */
function partsOf(holder: Datacenter, settings: object, modules: object = {}) {
  const serve = vi.fn(async (): Promise<object> => {
    throw new RequestError('DATACENTER_UNREACHABLE', 'no answer');
  });
  return {
    holder,
    serve,
    context: holder.context(settings),
    consensus: {
      isReadyLeader: true,
      isLeading: true,
      onLeaderChanged: () => () => {},
      verifyLeadership: vi.fn(async () => {}),
      propose: async (entry: Uint8Array) => holder.apply(entry, holder.appliedIndex + 1),
    },
    group: { replicated: { schema: stateSchema } },
    lan: { localMember: () => ({ tags: {} }), setTags: async () => {} },
    listener: {},
    widePools: () => [],
    whyNoSpace: () => undefined,
    requester: () => ({ serve }),
    use: () => ({
      reach: { routes: [{ datacenter: 'dc2' }], pathsTo: () => [] },
      whyShutOut() {},
      ...modules,
    }),
  };
}

describe("the federation's module", () => {
  function start(holder: Datacenter) {
    const parts = partsOf(holder, FAILOVER);
    const module = federationServer(parts as never);
    module.federation.connect(parts.requester() as never);
    module.federation.begin();
    onTestFinished(() => module.stop?.());
    return { ...parts, module, federation: module.federation };
  }

  test('asks its own servers before it speaks as a voter, and writes nothing without a lease', async () => {
    const holder = new Datacenter(ELECTED);
    const voters = ['dc1/1', 'dc2/1', 'dc3/1'].map((id) => ({ id, address: id }));
    const log = {
      ...bootstrapState({ voters, votersOutgoing: [], learners: [] }),
      snapshot: undefined,
    };
    holder.setRole({ voter: { id: 'dc1/1', saveCount: 0, claimTerm: 1, log } });
    const { consensus, federation } = start(holder);
    await pass(holder.clock, 1_000);
    expect(consensus.verifyLeadership).toHaveBeenCalled();
    expect(federation.hasLease).toBe(false);
    expect(await federation.writeAsPrimary([keyWrite('global/a', '1')])).toMatchObject({
      refusal: 'no-majority',
    });
  });

  test('passes on that a write of items must be durable, and tells that it is not held', async () => {
    const holder = new Datacenter({ primary: 'dc2' });
    const { federation, serve } = start(holder);
    await pass(holder.clock);
    const write = (options: object) => {
      serve.mockResolvedValueOnce({ refusal: '', run: 'later', index: 1 });
      return finish(holder.clock, federation.write([keyWrite('global/a', '1')], '', options));
    };
    await expect(write({ isDurable: true })).rejects.toMatchObject({ reason: 'NOT_DURABLE' });
    expect(await write({})).toMatchObject({ isHeld: false });
  });

  test('neither hears nor joins a tenant', async () => {
    const holder = new Datacenter({ members: ['dc1'] });
    holder.addTenant('dc2');
    const call = { from: 'dc2', message: new Uint8Array() };
    const { module, federation } = start(holder);
    await expect(federation.handle(call)).rejects.toThrow('no route is known');
    const join = serveBy(module, 'Federation.Act', { action: 'join', datacenter: 'dc2' });
    await expect(join).rejects.toMatchObject({ reason: 'TENANT' });
  });
});

describe('a datacenter that may have lost its data', () => {
  function start(holder: Datacenter, listings: object, settings: object = {}) {
    const requests = {
      takes: vi.fn(() => false),
      confirmRead: vi.fn(async () => {}),
      write: vi.fn(async (..._: unknown[]) => ({ answer: true, isHeld: false })),
      writeLocked: vi.fn(async () => ({ answer: true, isHeld: true })),
    };
    const parts = partsOf(holder, settings, {
      federation: { listings, requests },
      onCalled() {},
      delayBootstrap() {},
      share() {},
    });
    const { dataLossGuard: guard, callRule: rule, stop } = dataLossServer(parts as never);
    onTestFinished(() => stop?.());
    const write = async (request: object, options = {}) => {
      const call = callOf(kvApply, request, options);
      const pending = {
        endpoint: kvApply,
        call,
        command: encodeCommand(request as never),
        may: rights(() => true),
      };
      return await rule.interceptWrite!(pending as never, async () => ({ answer: 'local' }));
    };
    return { ...parts, requests, guard, rule, write };
  }
  const LOCK = { ...kvSet('global/a'), type: 'kv-acquire', session: 's' };

  test.each([
    ['is empty', undefined],
    ['has founded a federation again', { members: ['dc1'] }],
  ])('and %s serves no global data while another lists it', async (_, record) => {
    const { guard, rule, write } = start(new Datacenter(record), { listedBy: 'dc2' });
    await expect(write(kvSet('global/a'))).rejects.toThrow('accepts no global writes');
    await expect(write(LOCK)).rejects.toThrow('accepts no global locks');
    expect(await write(kvSet('a'))).toEqual({ answer: 'local' });
    for (const endpoint of [kvGet, kvList, kvKeys]) {
      const read = callOf(endpoint, { key: 'global/a', prefix: 'global/' }, { route: ['dc2'] });
      await expect(rule.beforeConsistentRead!(read)).rejects.toThrow('cannot read global data');
      expect(() => rule.onTokenRefused!(read)).toThrow('lacks tokens');
    }
    expect(guard.regionsBlocker()).toContain('counts it as a member');
  });

  test('takes no durable write until the others have said that they have no federation', async () => {
    const { holder, serve, guard, write } = start(new Datacenter(), {}, FAILOVER);
    const writeLater = async () => {
      await pass(holder.clock, 11_000);
      return await write(kvSet('global/a'), { isDurable: true });
    };
    await expect(writeLater()).rejects.toThrow('"dc2" has yet to answer');
    serve.mockResolvedValue({ primary: 'dc3' });
    await expect(writeLater()).rejects.toThrow('"dc2" has yet to answer');
    expect(guard.regionsBlocker()).toBeDefined();
    serve.mockResolvedValue({ primary: '' });
    expect(await writeLater()).toMatchObject({ answer: 'local' });
  });

  test('serves no global data while it waits for the peers of its area blocks', async () => {
    const settings = { settings: { primaryDatacenter: 'dc1' }, areas: [blockOf('dc2')] };
    const { holder, serve, rule, write } = start(new Datacenter(), {}, settings);
    const read = async () => await rule.beforeConsistentRead!(callOf(kvGet, { key: 'global/a' }));
    await pass(holder.clock, 60_000);
    await expect(write(kvSet('global/a'))).rejects.toThrow('datacenter federate -primary=dc1');
    await expect(read()).rejects.toThrow('waits for "dc2"');
    expect(await write(kvSet('a'))).toEqual({ answer: 'local' });
    serve.mockResolvedValue({ primary: '' });
    await pass(holder.clock, 2000);
    expect(await write(kvSet('global/a'))).toEqual({ answer: 'local' });
    await read();
  });

  test('does not know its regions before its first copy has ended', () => {
    const { holder, guard } = start(new Datacenter({ primary: 'dc2' }), {});
    expect(guard.regionsBlocker()).toBeUndefined();
    holder.setRole({ line: holder.role.line.map((run) => ({ ...run, end: 0 })) });
    expect(guard.regionsBlocker()).toContain('still copying');
  });

  test("leaves global requests to the primary's checks once it is a member", async () => {
    const { requests, rule, write } = start(new Datacenter(ELECTED), {});
    const atHome = rights(() => false);
    const may = rights(() => true, { globally: () => atHome });
    expect(await write(LOCK)).toMatchObject({ answer: true });
    expect(rule.rightsForRequest!(callOf(kvApply, LOCK), may)).toBe(atHome);
    await expect(write(kvSet('a'), { isDurable: true })).rejects.toThrow(
      'only writes of global data',
    );
    requests.takes.mockReturnValue(true);
    expect(rule.rightsForRequest!(callOf(kvApply, kvSet('global/a')), may)).toBe(atHome);
    const caller = { isDurable: true, token: 't' };
    expect(await write(kvSet('global/a'), caller)).toEqual({
      answer: true,
      metadata: { isPending: true },
    });
    expect(requests.write.mock.lastCall?.[2]).toMatchObject(caller);
    requests.confirmRead.mockRejectedValue(new Error('unconfirmed'));
    await expect(rule.beforeConsistentRead!(callOf(kvGet, { key: 'global/a' }))).rejects.toThrow(
      'unconfirmed',
    );
  });
});

describe("an operator's request", () => {
  function start(record: Partial<FederationRecord>, election: object = {}) {
    const holder = new Datacenter({ ...ELECTED, ...record });
    const propose = vi.fn(async (action: never): Promise<object> => holder.act(action));
    const replicator = { propose, hasLease: () => false, status: () => ({ election }) };
    const parts = { ...partsOf(holder, {}), replicator };
    const request = { action: 'promote', datacenter: 'dc2', epoch: 1, without: 'nobody' };
    const act = (fields = {}) =>
      finish(holder.clock, carryOut({ ...request, ...fields }, '', parts as never));
    return { ...parts, propose, act };
  }

  test('ends the elections only if it says so', async () => {
    const { holder, act } = start({ primary: 'dc2' });
    for (const without of ['nobody', 'silent', 'unmerged'])
      await expect(act({ without })).rejects.toThrow('no majority');
    await act({ without: 'majority' });
    expect(holder.role.record).toMatchObject({ primary: 'dc1', cuts: 1 });
  });

  test('does not end the elections while a majority has a leader', async () => {
    const known = start({ primary: 'dc2' }, { leader: 'dc2' });
    const answering = start({ primary: 'dc2' });
    answering.serve.mockResolvedValueOnce({});
    for (const { act } of [known, answering])
      await expect(act({ without: 'majority' })).rejects.toThrow('a majority has elected');
  });

  test('to promote a primary without a lease is no success', async () => {
    const { propose, act } = start({});
    propose.mockResolvedValue({ refusal: 'elected' });
    await expect(act()).rejects.toThrow('no majority');
  });

  test.each(['promote', 'remove'])(
    'to %s succeeds only once a majority knows it',
    async (action) => {
      const { act } = start({}, { isHomeDurable: false });
      await expect(act({ action })).rejects.toMatchObject({ reason: 'NOT_DURABLE' });
    },
  );

  test("needs a member's proof for this epoch if it has one in place of a token", async () => {
    const { holder, act } = start({});
    const sealsFor = (subject: string) =>
      proveMember(holder.state, { from: 'dc2', to: 'dc1', subject });
    for (const seals of [[], sealsFor('switch 0')])
      await expect(act({ action: 'switch', seals })).rejects.toMatchObject({ code: 'DENIED' });
    await act({ action: 'switch', seals: sealsFor('switch 1') });
  });
});

test('a proof of membership ends with a removal, and goes to no outsider', () => {
  const holder = new Datacenter({});
  const request = { from: 'dc2', to: 'dc1', subject: 's' };
  const seals = proveMember(holder.state, request);
  expect(isByMember(holder.state, request, seals)).toBe(true);
  expect(isByMember(holder.state, { ...request, from: 'dc3' }, seals)).toBe(false);
  holder.setRecord({ secrets: ['6'.repeat(32), SECRET] });
  expect(isByMember(holder.state, request, seals)).toBe(false);
  expect(proveMember(holder.state, { ...request, to: 'outsider' })).toEqual([]);
});

test.each([
  ['a primary with a lease records the first home', true, {}, ['dc1']],
  ['a primary without a lease records no home', false, {}, []],
  ["an elected primary leaves the home's default policy", true, homeAt('dc2', 'deny'), []],
])('%s', async (_, hasLease, record, expected) => {
  const holder = new Datacenter({ ...ELECTED, ...record });
  const homes = new Set<string>();
  const commit = ({ home }: FederationRecord) =>
    homes.add(homeOf({ ...holder.role.record!, home }));
  const keeper = new HomeKeeper(
    partsOf(holder, {}) as never,
    { hasLease, store: { commit } } as never,
    vi.fn(),
  );
  await pass(holder.clock, 2_000);
  keeper.stop();
  expect([...homes]).toEqual(expected);
});
