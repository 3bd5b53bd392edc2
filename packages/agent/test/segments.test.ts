import { expect, test } from 'vitest';
import { eventually } from '../../../test-support/eventually.js';
import { start, stopAgentsAfterEach, temporaryDirectory } from './federation/agents.js';

stopAgentsAfterEach();

const LEADER = '127.0.179.1';
const FOLLOWER = '127.0.179.2';
const QUICK = 'gossip_lan { probe_interval = "200ms", probe_timeout = "100ms" }';
const SERVER = `${QUICK}
  segments = [{ name = "alpha", port = 8303 }]
  autopilot { cleanup_dead_servers = false }`;

test('the leader sees a client that joined a follower on a segment, and forgets both when they are pruned', async () => {
  const [leader, ...others] = await Promise.all([
    start({ host: LEADER, name: 'leader', hcl: SERVER }),
    ...Object.entries({
      server: `${SERVER}\nserver = true\nread_replica = true\nretry_join = ["${LEADER}"]`,
      client: `${QUICK}\nsegment = "alpha"\nretry_join = ["${FOLLOWER}:8303"]`,
    }).map(([name, settings], at) => {
      const hcl = `${settings}\nretry_interval = "1s"`;
      return start({ host: `127.0.179.${at + 2}`, name, isClient: true, hcl });
    }),
  ]);
  type Named = readonly { readonly Node: string }[];
  const names = (list: Named): string[] => list.map(({ Node }) => Node).sort();
  const lists = async (): Promise<readonly string[][]> => [
    names(await leader.get<Named>('/v1/catalog/nodes')),
    names((await leader.get<{ Servers: Named }>('/v1/operator/raft/configuration')).Servers),
  ];
  await eventually(async () => {
    expect(await lists()).toEqual([
      ['client', 'leader', 'server'],
      ['leader', 'server'],
    ]);
  });

  await Promise.all(others.map((agent) => agent.stop()));
  await eventually(async () => {
    expect(names(await leader.get<Named>('/v1/health/state/critical'))).toEqual([
      'client',
      'server',
    ]);
  });
  for (const name of ['server', 'client']) {
    expect(await leader.put(`/v1/agent/force-leave/${name}?prune`)).toMatchObject({ status: 200 });
  }
  await eventually(async () => expect(await lists()).toEqual([['leader'], ['leader']]));
});

test('a client that moves into a segment is alive there, and is pruned from both pools', async () => {
  const host = '127.0.179.4';
  const server = await start({ host, hcl: SERVER });
  const directory = await temporaryDirectory();
  const startClient = (settings: string) => {
    const hcl = `${QUICK}\n${settings}\nretry_interval = "1s"`;
    return start({ host: '127.0.179.5', name: 'mover', isClient: true, directory, hcl });
  };
  const becomes = (Status: string) =>
    eventually(async () => {
      expect(await server.get('/v1/health/node/mover')).toMatchObject([{ Status }]);
    });
  const before = await startClient(`retry_join = ["${host}"]`);
  await becomes('passing');
  await before.stop();
  await becomes('critical');

  const after = await startClient(`segment = "alpha"\nretry_join = ["${host}:8303"]`);
  await becomes('passing');
  await eventually(async () => {
    const members = await server.get<readonly { Name: string }[]>('/v1/agent/members?segment=_all');
    expect(members.filter(({ Name }) => Name === 'mover')).toMatchObject([
      { Tags: { segment: 'alpha' } },
    ]);
  });

  await after.stop();
  await becomes('critical');
  await server.put('/v1/agent/force-leave/mover?prune');
  await eventually(async () => expect(await server.get('/v1/health/node/mover')).toEqual([]));
});
