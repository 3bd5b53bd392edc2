import type * as api from '@konsul/client/api';
import { expect, test } from 'vitest';
import { DatacenterCalls, inFederation, type Scenario } from '../federation/simulated-calls.js';

const nameOf = (number: number): string => `dc1-server${number}`;
const numberOf = (name: string): number => Number(name.at(-1));
/** Servers 1 and 4 are in zone a, 2 and 5 in b, 3 and 6 in c. */
const zoneOf = (number: number): string => 'cab'.charAt(number % 3);

/** Six servers and a client agent, with the steps of an operator. */
class Servers {
  readonly #scenario: Scenario;
  readonly calls: DatacenterCalls;

  constructor(scenario: Scenario) {
    this.#scenario = scenario;
    this.calls = scenario.dc1;
  }

  at(number: number): DatacenterCalls {
    return new DatacenterCalls(this.#scenario.federation, nameOf(number));
  }

  /** Waits until autopilot's state passes a check, then writes. @returns that state. */
  async reach(check: (state: api.AutopilotState) => boolean): Promise<api.AutopilotState> {
    for (let second = 0; ; second += 1) {
      const answer = await this.calls.ask('GET operator/autopilot/state');
      const state = answer.status === 200 ? answer.json<api.AutopilotState>() : undefined;
      if (state !== undefined && state.Leader !== '' && check(state)) {
        await this.calls.ok('PUT kv/latest', `${second}`);
        return state;
      }
      if (second === 120) throw new Error(`not ${check}: ${answer.text}`);
      await this.#scenario.federation.sleep(1000);
    }
  }

  /** Waits until the voters are healthy and in these zones. */
  reachZones(zones: RegExp, without = 0): Promise<api.AutopilotState> {
    return this.reach((state) => {
      const voters = votersOf(state);
      // A founder has no zone until its metadata is in the catalog.
      const text = voters.map(({ RedundancyZone, Healthy }) => (Healthy && RedundancyZone) || '!');
      return zones.test(text.sort().join('')) && !numbersOf(state).includes(without);
    });
  }

  crash(...numbers: number[]): void {
    for (const one of numbers)
      this.#scenario.federation.world.crash(nameOf(one), { type: 'process' });
  }

  restart(...numbers: number[]): void {
    for (const one of numbers) this.#scenario.federation.world.restart(nameOf(one));
  }

  /** Changes the metadata of servers by a reload. */
  async label(numbers: number[], meta: Record<string, string>): Promise<void> {
    for (const number of numbers) {
      const agent = this.#scenario.federation.agent(nameOf(number)).running;
      await agent?.reload({ ...agent.config, nodeMeta: { ...agent.config.nodeMeta, ...meta } });
    }
  }
}

function votersOf(state: api.AutopilotState): api.AutopilotServer[] {
  return Object.values(state.Servers).filter(({ Status }) => Status !== 'non-voter');
}

function numbersOf(state: api.AutopilotState): number[] {
  return votersOf(state)
    .map(({ Name }) => numberOf(Name))
    .sort();
}

function leaderOf(state: api.AutopilotState): number {
  return numberOf(state.Servers[state.Leader]?.Name ?? '');
}

function withServers(
  settings: (number: number) => string,
  play: (servers: Servers, scenario: Scenario, log: string[]) => Promise<void>,
): Promise<void> {
  const log: string[] = [];
  return inFederation(
    {
      ...{ datacenters: ['dc1'], serverCount: 6, clientCount: 1 },
      onLog: ({ name }, line) => log.push(`${name} ${line}`),
      config: ({ name, isServer }) => (isServer ? settings(numberOf(name)) : ''),
    },
    (scenario) => play(new Servers(scenario), scenario, log),
  );
}

test('six founders in three zones lose their leader, a zone and one more voter, and all return', () =>
  withServers(
    (number) =>
      `autopilot { redundancy_zone_tag = "zone" }\nnode_meta { zone = "${zoneOf(number)}" }`,
    async (servers, { federation }) => {
      const whole = await servers.reachZones(/^abc$/);
      expect(whole).toMatchObject({
        FailureTolerance: 1,
        OptimisticFailureTolerance: 4,
        Warnings: [],
      });
      expect(Object.values(whole.RedundancyZones ?? {})).toMatchObject(
        Array(3).fill({ FailureTolerance: 1, Voters: { length: 1 }, Servers: { length: 2 } }),
      );
      const first = leaderOf(whole);
      const standby = ((first + 2) % 6) + 1;
      await federation.sleep(500);
      await servers.at(standby).ok('GET status/ready');
      const others = federation.namesIn('dc1').filter((name) => name !== nameOf(standby));
      const heal = federation.world.block([nameOf(standby)], others);
      await servers.at(standby).ok('GET kv/latest?stale');
      heal();

      servers.crash(first);
      expect(numbersOf(await servers.reachZones(/^abc$/, first))).toContain(standby);
      const zone = [(first % 3) + 1, (first % 3) + 4];
      servers.crash(...zone);
      const reduced = await servers.reachZones(new RegExp(`^[^!${zoneOf(first + 1)}]{3}$`));
      expect(
        votersOf(reduced)
          .map(({ NodeType }) => NodeType)
          .sort(),
      ).toEqual(['zone-extra-voter', 'zone-voter', 'zone-voter']);
      expect(reduced.Warnings).toEqual([expect.stringContaining('has 2 of 3 voters')]);
      await servers.reach((state) => Object.keys(state.Servers).length === 3);
      expect((await servers.calls.ask('GET internal/explain/dc1')).text).toContain(
        'server-placement',
      );
      servers.crash(standby);
      await federation.sleep(60_000);
      expect(numbersOf(await servers.reach(() => true))).toEqual(numbersOf(reduced));

      servers.restart(first, standby, ...zone);
      await servers.reachZones(/^abc$/);
      const back = await servers.reach((state) => state.OptimisticFailureTolerance === 4);
      await federation.sleep(30_000);
      expect(numbersOf(await servers.reach(() => true))).toEqual(numbersOf(back));
    },
  ));

test('a standby reports no leader once all voters are lost', () =>
  withServers(
    (number) =>
      `autopilot { redundancy_zone_tag = "zone" }\nnode_meta { zone = "${zoneOf(number)}" }`,
    async (servers, { federation }) => {
      const state = await servers.reachZones(/^abc$/);
      const standby = servers.at(((leaderOf(state) + 2) % 6) + 1);
      await federation.sleep(500);
      servers.crash(...numbersOf(state));
      await federation.sleep(20_000);
      expect(await standby.ok('GET status/leader')).toBe('');
    },
  ));

test('the writes that only standbys hold survive a recovery by their snapshot', () =>
  withServers(
    (number) =>
      `autopilot { redundancy_zone_tag = "zone" }\nnode_meta { zone = "${zoneOf(number)}" }`,
    async (servers, { federation }, log) => {
      const { world } = federation;
      const state = await servers.reachZones(/^abc$/);
      const [survivor = 0] = numbersOf(state).filter((number) => number !== leaderOf(state));
      const lost = numbersOf(state).filter((number) => number !== survivor);
      const standbys = [1, 2, 3, 4, 5, 6].filter((number) => !numbersOf(state).includes(number));
      world.block(lost.map(nameOf), [nameOf(survivor)]);
      for (const key of 'abcde') await servers.at(leaderOf(state)).ok(`PUT kv/late/${key}`, 'x');
      await federation.sleep(500);
      servers.crash(...lost);
      await federation.sleep(20_000);
      const backup = await servers.at(standbys[0] ?? 0).ask('GET snapshot?stale');
      const plan = await servers.at(survivor).ok<api.RaftRecoveryPlan>('GET operator/raft/recover');
      expect(plan.AliveWithoutVote?.map(({ Node }) => numberOf(Node))).toEqual(standbys);
      await servers.at(survivor).ok('PUT operator/raft/recover');
      await federation.sleep(10_000);
      expect(await servers.at(survivor).key('late/e')).toBeUndefined();
      expect((await servers.at(standbys[0] ?? 0).ask('GET status/ready')).text).toMatch(
        /^Not ready/,
      );
      const warned = log.filter((line) => line.includes('writes that its leader lacks'));
      expect(warned.map((line) => numberOf(line.split(' ')[0] ?? '')).sort()).toEqual(standbys);
      await servers.at(survivor).ok('PUT snapshot', backup.bytes);
      await servers.at(survivor).ok('GET kv/late/e');
    },
  ));

test('zones that are set while the servers run follow a reload, and end with their tag', () =>
  withServers(
    (number) => (number === 6 ? '' : `node_meta { zone = "${zoneOf(number)}" }`),
    async (servers) => {
      const path = 'PUT operator/autopilot/configuration';
      const plain = await servers.reach((state) => state.Voters?.length === 6);
      expect([plain.RedundancyZones, plain.Upgrade]).toEqual([undefined, undefined]);
      await servers.calls.ok(path, { RedundancyZoneTag: 'zone' });
      const partial = await servers.reach((state) => state.Voters?.length === 4);
      expect(partial.Warnings).toEqual([
        expect.stringMatching(/no node_meta "zone".*dc1-server6$/),
      ]);
      await servers.label([6], { zone: 'c' });
      await servers.reachZones(/^abc$/);
      await servers.calls.ok(path, {});
      await servers.reach((state) => state.Voters?.length === 6);
    },
  ));

test.each([
  ['without zones', ''],
  ['with zones', 'redundancy_zone_tag = "zone"'],
])('new servers take over %s, and old ones return when the new ones die', (_, zones) =>
  withServers(
    (number) => `autopilot { upgrade_version_tag = "build" min_quorum = 3 ${zones} }
      node_meta { zone = "${zoneOf(number)}" build = "${number <= 3 ? '1.9' : '1.0'}" }`,
    async (servers, { federation }) => {
      const reachStatus = (status: string): Promise<api.AutopilotState> =>
        servers.reach((state) => state.Upgrade?.Status === status);
      expect(numbersOf(await reachStatus('await-server-removal'))).toEqual([1, 2, 3]);
      await servers.label([4, 5], { build: '1.10' });
      await federation.sleep(30_000);
      expect(numbersOf(await reachStatus('await-new-voters'))).toEqual([1, 2, 3]);
      await servers.label([6], { build: '1.10' });
      const upgraded = await reachStatus('await-server-removal');
      expect(numbersOf(upgraded)).toEqual([4, 5, 6]);
      expect(upgraded.Upgrade).toMatchObject({
        TargetVersion: '1.10',
        OtherVersionNonVoters: { length: 3 },
      });

      for (const number of [4, 5, 6]) {
        servers.crash(number);
        await servers.reach((state) => !numbersOf(state).includes(number));
      }
      expect(numbersOf(await reachStatus('idle'))).toEqual([1, 2, 3]);
    },
  ),
);
