import { silentLogger, silentMetrics } from '@konsul/runtime';
import { VirtualClock } from '@konsul/simulation';
import { describe, expect, test } from 'vitest';
import { held, outcomeOf, pass } from '../../../../../../../test/support/steps.js';
import { instanceAt } from '../../../../../test/support/instance-leader.js';
import type { AclPermissions } from '../../../../request/access-rule.js';
import { entryOf } from '../../../../store/command-set.js';
import { type State, treeOf } from '../../../../store/state.js';
import { StateHolder } from '../../../../store/state-holder.js';
import { StateTransaction } from '../../../../store/state-transaction.js';
import { AgentConditions } from '../../../../telemetry/conditions.js';
import { simulateFederation } from '../../../../testing/index.js';
import { setIsolated } from '../../../links/isolation/table.js';
import { stateSchema } from '../../../state-machine.js';
import { editCommand, registerCommand } from '../commands.js';
import type { Heartbeat } from '../endpoints.js';
import type { Instance } from '../model.js';
import { instanceTable } from '../table.js';
import { InstanceKeeper } from './instance-keeper.js';

const TTL = { ttlMs: 5000 };
const PROBE = { tcp: 'localhost:80', intervalMs: 10_000 };
const LIMITS = { instanceCountMax: 1000, probesPerSecondMax: 1000 };

/** A leader whose log the test can stall. */
class Leader {
  readonly clock = new VirtualClock();
  readonly holder = new StateHolder(stateSchema);
  readonly conditions = new AgentConditions({ clock: this.clock, logger: silentLogger });
  readonly gauges: Record<string, number> = {};
  readonly keeper: InstanceKeeper;
  verify = async (): Promise<void> => undefined;
  commit = async (): Promise<void> => undefined;
  #index = 0;

  constructor(...instances: readonly Instance[]) {
    const { clock, holder, conditions } = this;
    const consensus = {
      leaderClock: clock,
      propose: (entry: Uint8Array) => this.commit().then(() => this.#apply(entry)),
      verifyLeadership: () => this.verify(),
    };
    const gauge = (name: string, value: number) => Object.assign(this.gauges, { [name]: value });
    const config = { datacenter: 'dc1', checkOutputBytesMax: 4, agentless: LIMITS };
    const metrics = { ...silentMetrics, gauge };
    const context = { clock, conditions, config, metrics, logger: silentLogger };
    for (const instance of instances) this.register(instance);
    this.keeper = new InstanceKeeper({ context, holder, consensus } as never);
    this.keeper.begin();
  }

  get instances(): Instance[] {
    return Array.from(treeOf(this.holder.state, instanceTable).entries(''), ({ value }) => value);
  }

  get statuses(): string[] {
    return this.instances.flatMap(({ checks }) => checks.map(({ status }) => status));
  }

  register(instance: Instance): void {
    const input = {
      instance,
      replacesChecks: true,
      formerOwners: [],
      datacenter: 'dc1',
      ...LIMITS,
    };
    this.#apply(entryOf(registerCommand, input));
  }

  deregister({ node, id }: Instance): void {
    const edit = { type: 'deregister' } as const;
    this.#apply(
      entryOf(editCommand, { node, id, service: 'web', edit, datacenter: 'dc1', ...LIMITS }),
    );
  }

  restore(backup: State): void {
    this.#index += 1;
    this.holder.abandon(backup, this.#index);
  }

  beat(at: number, fields: Partial<Heartbeat> = {}, may: AclPermissions = () => true) {
    const beat = {
      caller: `10.7.0.${at}`,
      checkId: 'check-0',
      status: 'passing',
      output: '',
    } as const;
    return this.keeper.heartbeat({ ...beat, ...fields }, { may });
  }

  #apply(entry: Uint8Array) {
    this.#index += 1;
    return this.holder.apply(entry, this.#index);
  }
}

describe('a heartbeat', () => {
  test('is answered after its status and its shortened output are written', async () => {
    const leader = new Leader(instanceAt(1, TTL));
    const commit = held();
    leader.commit = commit;
    const answer = outcomeOf(leader.beat(1, { status: 'warning', output: 'slow disk' }));
    await pass(leader.clock, 100);
    expect(answer).toEqual({});
    await commit.calls[0]?.resolve();
    expect(answer).toEqual({ value: true });
    expect(leader.instances[0]?.checks).toMatchObject([
      { status: 'warning', output: 'slow ... (captured 4 of 9 bytes)' },
    ]);
  });

  test('is written again if a registration has overtaken it', async () => {
    const leader = new Leader(instanceAt(1, TTL));
    const answer = leader.beat(1, { status: 'critical' });
    leader.register(instanceAt(1, { ttlMs: 6000 }));
    expect([await answer, leader.statuses]).toEqual([true, ['critical']]);
  });

  test('is acknowledged by a deposed leader for a second at most', async () => {
    const leader = new Leader(instanceAt(1, TTL));
    await leader.beat(1);
    leader.verify = () => Promise.reject(new Error('deposed'));
    await pass(leader.clock, 999);
    expect(await leader.beat(1)).toBe(true);
    await expect(leader.beat(2)).rejects.toThrow('deposed');
    await pass(leader.clock, 1);
    await expect(leader.beat(1)).rejects.toThrow('deposed');
  });

  test('is refused for a probed check, and unknown for another address', async () => {
    const leader = new Leader(instanceAt(1, PROBE));
    await expect(leader.beat(1)).rejects.toThrow('does not have associated TTL');
    expect(await leader.beat(2)).toBe(false);
  });
});

describe('after a restore', () => {
  test('newer instances are back before a heartbeat is judged, and the others stay', async () => {
    const leader = new Leader(instanceAt(1, TTL), instanceAt(2, TTL));
    const backup = leader.holder.state;
    await leader.beat(1, { status: 'warning' });
    leader.deregister(instanceAt(2));
    for (let at = 3; at < 140; at += 1) leader.register(instanceAt(at, TTL));
    leader.restore(backup);
    const answers = [leader.beat(139), leader.beat(139, {}, () => false)].map(outcomeOf);
    await pass(leader.clock, 100);
    expect(answers).toMatchObject([{ value: true }, { error: { code: 'DENIED' } }]);
    expect([leader.statuses.length, leader.statuses[0]]).toEqual([139, 'warning']);
  });

  test('a failed write is repeated, and spares a registration that has come meanwhile', async () => {
    const leader = new Leader();
    const backup = leader.holder.state;
    for (const at of [1, 2]) leader.register(instanceAt(at, TTL));
    const { commit } = leader;
    leader.commit = () => Promise.reject(new Error('overloaded'));
    leader.restore(backup);
    await pass(leader.clock, 100);
    leader.commit = commit;
    leader.register(instanceAt(1, PROBE));
    await pass(leader.clock, 1000);
    expect(leader.instances.map(({ checks }) => checks[0]?.definition)).toEqual([PROBE, TTL]);
  });

  test('the former owner of an address and port stays away', async () => {
    const former = instanceAt(1, PROBE);
    const checks = former.checks.map((check) => ({ ...check, id: 'other' }));
    const leader = new Leader(former);
    const backup = leader.holder.state;
    leader.deregister(former);
    leader.register({ ...former, id: 'new', service: { ...former.service, id: 'new' }, checks });
    leader.restore(backup);
    await pass(leader.clock, 100);
    expect(leader.instances.map(({ id }) => id)).toEqual(['new']);
  });

  test('a living instance stays beside a newer one on its port', async () => {
    const older = instanceAt(1, PROBE);
    const leader = new Leader(older);
    const backup = leader.holder.state;
    leader.register({ ...older, id: 'new', service: { ...older.service, id: 'new' }, checks: [] });
    leader.restore(backup);
    await pass(leader.clock, 100);
    expect(leader.instances.map(({ id }) => id)).toEqual(['new', 'web']);
  });

  test.each([
    [false, 'critical'],
    [true, 'passing'],
  ])('with isolation %s, a silent instance is %s', async (isIsolated, status) => {
    const leader = new Leader(instanceAt(1, TTL));
    const transaction = new StateTransaction(leader.holder.state, 1);
    setIsolated(transaction, isIsolated);
    leader.restore(transaction.commit().state);
    await pass(leader.clock, 12_000);
    expect(leader.statuses).toEqual([status]);
  });
});

test('an outage is a condition, and a former leader keeps no condition, gauge or timer', async () => {
  const leader = new Leader(...[1, 2, 3].map((at) => instanceAt(at, TTL)));
  const names = (): string[] => leader.conditions.list().map(({ name }) => name);
  await pass(leader.clock, 6000);
  expect([names(), leader.gauges['agentless.instances.listed']]).toEqual([['expiry-held'], 3]);
  await leader.beat(1);
  expect(names()).toEqual([]);
  await pass(leader.clock, 6000);
  leader.keeper.end();
  expect([names(), leader.gauges['agentless.instances.listed']]).toEqual([[], Number.NaN]);
  expect(leader.clock.nextEventMs()).toBeUndefined();
  await expect(leader.beat(1)).rejects.toMatchObject({ code: 'NO_LEADER' });
});

test('a server hides a silent instance, brings it back, and reports a contested id', async () => {
  const contested: string[] = [];
  const federation = await simulateFederation({
    seed: 1,
    datacenters: ['dc1'],
    acl: false,
    config: () => 'agentless { callers = ["10.0.0.1/32"] }',
    onLog: (_, line) => void (line.includes('id-contested') && contested.push(line)),
  });
  const server = federation.agent('dc1');
  const put = async (path: string, body?: unknown): Promise<number> =>
    (await server.request('PUT', `/v1/agent/${path}`, { body })).status;
  const register = (Address: string) =>
    put('service/register', { Name: 'web', Address, Check: { TTL: '1s' } });
  const statuses = async (): Promise<string[]> =>
    (await server.request('GET', '/v1/health/checks/web'))
      .json<{ Status: string }[]>()
      .map(({ Status }) => Status);
  await federation.run(async () => {
    await register('10.7.0.1');
    await federation.sleep(5000);
    await register('10.7.0.2');
    await federation.sleep(64_000);
    expect([await statuses(), contested]).toEqual([[], []]);
    expect(await put('check/pass/service:web')).toBe(200);
    expect(await statuses()).toEqual(['passing']);
    await register('10.7.0.3');
    expect(contested).toEqual([expect.stringContaining('replaced the instance at 10.7.0.2')]);
  });
});
