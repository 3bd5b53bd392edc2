// Tries an upgrade that skips 0.11, and then a restart of all servers from their old data, beside one
// forgotten client agent of the old release:
//   npm run e2e -- skipped-upgrade [--from COMMIT]
// Ends with 1 when a check fails.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { AgentProcess, eventually } from '../support/processes/agent-process.mjs';
import { builtRelease } from '../support/processes/build-release.mjs';
import { ip, isInOwnNetwork } from '../support/processes/separate-network.mjs';
import { konsul, log, runScript } from './rollouts/script.mjs';

const RELEASE_0_10 = 'c810ebf02';
const HOSTS = ['127.0.28.1', '127.0.28.2', '127.0.28.3'];
/** Gossip would declare a refused member failed within this time. */
const WATCH_MS = 20_000;

const options = { from: { type: 'string', default: RELEASE_0_10 } };
const { from } = parseArgs({ options, strict: false }).values;
// Build the release before entering the isolated network, since the build may need downloads.
const release = await builtRelease(from, log);

async function test(directory) {
  const config = { retry_join: HOSTS, retry_interval: '1s' };
  const flags = ['-server', '-bootstrap-expect=3'];
  const servers = HOSTS.map(
    (host, at) => new AgentProcess({ name: `server-${at + 1}`, host, directory, flags, config }),
  );
  const client = new AgentProcess({ name: 'forgotten', host: '127.0.28.4', directory, config });
  const agents = [...servers, client];
  const [first] = servers;
  const isServed = async () => {
    for (const agent of agents) {
      assert.equal((await agent.get('/v1/health/service/web?passing&stale')).length, 1, agent.name);
      assert.equal(await agent.get('/v1/kv/before?raw&stale'), 1, agent.name);
    }
  };
  const becomesWhole = (title) =>
    eventually(title, async () => {
      assert.equal((await first.get('/v1/operator/autopilot/health')).FailureTolerance, 1);
      await client.put('/v1/kv/probe', title);
      await isServed();
    });

  await Promise.all(agents.map((agent) => agent.start(release)));
  await eventually('the datacenter writes', () => client.put('/v1/kv/before', '1'));
  const Check = { TTL: '1h', Status: 'passing' };
  await client.put('/v1/agent/service/register', { Name: 'web', Port: 80, Check });
  await becomesWhole('the old release serves');

  await first.stop();
  for (let attempt = 0; attempt < 2; attempt += 1) {
    first.launch();
    await eventually('the upgraded server ends', () => assert(first.hasFailed), 30_000);
    assert.equal(await first.stop(), 1);
  }
  const refusal = /.*skips release 0.11.*server-2 runs 0\..*/.exec(await first.logTail());
  assert(refusal, await first.logTail());
  log(refusal[0]);
  await first.start(release);
  await becomesWhole('the old release opens the directory again');
  log('the skipped upgrade has stopped twice, and harmed nothing');

  await Promise.all(servers.map((server) => server.stop()));
  await Promise.all(servers.map((server) => server.start()));
  await becomesWhole('this release serves the old data');
  for (const endMs = performance.now() + WATCH_MS; performance.now() < endMs; await sleep(500))
    await isServed();
  const { text } = await konsul(first, 'explain');
  console.log(text);
  assert.match(text, /runs on forgotten/);
  for (const agent of agents) assert(!agent.hasFailed, `${agent.name} ended by itself`);
  log('all servers run on their old data, and the service of the forgotten agent stays served');
  await Promise.all(agents.map((agent) => agent.stop('SIGKILL')));
}

if (isInOwnNetwork()) {
  ip('link set lo up');
  await runScript('skipped-upgrade', test);
}
