// A hub of the last release is upgraded server by server, gets area blocks too early, and is rolled back:
//   npm run e2e -- declared-upgrade [--from COMMIT]
// Ends with 1 when a check fails.
import assert from 'node:assert/strict';
import { parseArgs } from 'node:util';
import { withDirectory } from '../support/load/paths.mjs';
import {
  AgentProcess,
  eventually,
  leaderOf,
  ownCheckout,
} from '../support/processes/agent-process.mjs';
import { builtRelease, LAST_RELEASE } from '../support/processes/build-release.mjs';
import { isInOwnNetwork } from '../support/processes/separate-network.mjs';

const HUB_HOSTS = ['127.0.71.1', '127.0.71.2', '127.0.71.3'];
const SPOKE_HOST = '127.0.72.1';
const COMMON = { server: true, primary_datacenter: 'hub', ports: { serf_wan: -1 } };
const BLOCKS = { area: [{ peer_datacenter: ['east', 'west'], relay_to: ['*'] }] };
const WAIT_MS_MAX = 90_000;

const options = { from: { type: 'string', default: LAST_RELEASE } };
const { from } = parseArgs({ options, strict: false }).values;
const until = (what, check) => eventually(what, check, WAIT_MS_MAX);

async function play(hub, east, release) {
  const [first, second, third] = hub;
  let round = 0;
  const relays = async () => {
    const areas = await first.get('/v1/operator/area?consistent');
    return areas.map(({ PeerDatacenter, RelayTo }) => `${PeerDatacenter}:${RelayTo}`).sort();
  };
  const check = async (title, expected) => {
    const value = String(++round);
    await until('the spoke writes', () => east.put('/v1/kv/global/round', value));
    await until(title, async () => {
      assert.equal((await first.http('/v1/kv/global/round?raw')).text, value);
      assert.deepEqual(await relays(), expected);
    });
    console.log(`  ${title}`);
  };
  const replace = async (server, checkout, more) => {
    await server.stop();
    await server.start(checkout, more);
    await until('all servers are healthy', () => server.get('/v1/operator/autopilot/health'));
  };
  const lead = (server) =>
    until(`${server.name} leads`, async () => {
      const { NodeID } = (await server.get('/v1/agent/self')).Config;
      if ((await leaderOf(server)).startsWith(`${server.host}:`)) return;
      await server.post(`/v1/operator/raft/transfer-leader?id=${NodeID}`);
      assert.fail('the leadership is on its way');
    });

  await Promise.all([...hub, east].map((server) => server.start(release)));
  await until('the hub has an area', () =>
    first.post('/v1/operator/area', { PeerDatacenter: 'east' }),
  );
  await until('the spoke has one', () =>
    east.post('/v1/operator/area', { PeerDatacenter: 'hub', RetryJoin: HUB_HOSTS }),
  );
  await check('commands link the datacenters', ['east:']);

  await replace(first, ownCheckout, BLOCKS);
  await lead(first);
  await until('explain names the old servers', async () => {
    const { text } = await first.http('/v1/internal/explain/hub');
    assert.match(
      text,
      /only 1 of 3 voting servers confirmed the leader's block; hub2, hub3 did not/,
    );
  });
  await check('one upgraded leader changes nothing', ['east:']);

  await replace(second, ownCheckout, BLOCKS);
  await lead(first);
  await check('two upgraded servers apply the blocks', ['east:*', 'west:*']);

  await lead(third);
  const west = (await third.get('/v1/operator/area')).find((one) => one.PeerDatacenter === 'west');
  await third.http(`/v1/operator/area/${west.ID}`, { method: 'DELETE' });
  await check('an old leader deletes a declared area', ['east:*']);
  await replace(third, ownCheckout, BLOCKS);
  await check('the area returns under the next leader', ['east:*', 'west:*']);

  for (const server of hub) await replace(server, release);
  await check('a rollback without the blocks keeps the areas', ['east:*', 'west:*']);
}

// Build the release before entering the isolated network, since the build may need downloads.
const release = await builtRelease(from, console.log);
if (isInOwnNetwork()) {
  await withDirectory(async (directory) => {
    const serverOf = (name, host, config) =>
      new AgentProcess({ name, host, directory, config: { ...COMMON, ...config } });
    const ofHub = {
      datacenter: 'hub',
      bootstrap_expect: 3,
      retry_join: HUB_HOSTS,
      retry_interval: '1s',
    };
    const hub = HUB_HOSTS.map((host, at) => serverOf(`hub${at + 1}`, host, ofHub));
    const east = serverOf('east1', SPOKE_HOST, { datacenter: 'east', bootstrap_expect: 1 });
    try {
      await play(hub, east, release);
    } finally {
      await Promise.all([...hub, east].map((server) => server.stop()));
    }
  });
}
