// Services without a local agent register through HAProxy, in its HTTP and TCP modes, at three servers
// with TLS and access control. The leader is killed; at that moment, some instances leave and some die.
//   node test/interop/agentless.mjs          with `@konsul/client` and npm's `consul`
//   node test/interop/agentless.mjs --full   also with Spring Cloud Consul, and then the same at Consul.
//                                            It needs Java 25 and Maven, and takes about six minutes.
import assert from 'node:assert/strict';
import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { eventually } from '../support/processes/agent-process.mjs';
import { findPrograms } from '../support/processes/programs.mjs';
import { isInOwnNetwork } from '../support/processes/separate-network.mjs';
import { Applications } from './agentless/applications.mjs';
import { BalancedServers, findHaproxy, prepareNetwork } from './agentless/balanced-servers.mjs';
import { Observer } from './agentless/observer.mjs';
import { builtSpring } from './agentless/spring.mjs';
import { step } from './peers/peer-test.mjs';

const isFull = process.argv.includes('--full');
/** `afterMs` outlasts twice the longest TTL, which is Spring's 30 s in the full run. */
const PLAN = isFull
  ? { copyCount: 3, ttlMs: 10_000, beforeMs: 35_000, afterMs: 65_000 }
  : { copyCount: 1, ttlMs: 4000, beforeMs: 3000, afterMs: 10_000 };

/** Runs the scenario at Konsul, or at the program `consul`. @returns the figures of each mode. */
async function run(directory, { haproxy, spring, consul }) {
  await mkdir(directory);
  const servers = new BalancedServers(directory, consul);
  await step('three servers start behind HAProxy', () => servers.start(haproxy));
  const applications = new Applications(directory, servers.access, { ...PLAN, spring });
  const observer = new Observer(servers, applications.instances);
  await step(`${applications.instances.length} instances register`, async () => {
    await applications.start();
    await observer.follow();
    await eventually('all are served everywhere', async () => {
      const ids = applications.instances.map(({ id }) => id);
      for (const { served, listed = ids } of await observer.look()) {
        // Consul may never serve all of them at once.
        const known = consul === undefined ? served : listed;
        assert.deepEqual(
          ids.filter((id) => !known.includes(id)),
          [],
        );
      }
    });
  });
  observer.start();
  await delay(PLAN.beforeMs);
  await step('the leader is killed, and instances leave or die', async () => {
    await servers.killLeader();
    observer.expectOnly('stays');
    await Promise.all([applications.end('dies'), applications.end('leaves'), servers.leader()]);
    await observer.noteGhosts();
  });
  await delay(PLAN.afterMs);
  if (consul === undefined) {
    await eventually('no dead instance is served', async () => {
      assert.deepEqual(await observer.servedDead(), []);
    });
  }
  const figures = await observer.stop();
  await Promise.all([applications.kill(), servers.stop()]);
  return figures;
}

async function main(programs) {
  prepareNetwork();
  const directory = await mkdtemp(join(tmpdir(), 'konsul-agentless-'));
  try {
    const figures = await run(join(directory, 'konsul'), { ...programs, consul: undefined });
    for (const { mode, summary } of figures) console.log(`Konsul, ${mode} mode: ${summary}`);
    assert.deepEqual(
      figures.flatMap(({ faults }) => faults),
      [],
    );
    for (const { mode, summary } of isFull ? await run(join(directory, 'consul'), programs) : []) {
      console.log(`Consul, ${mode} mode: ${summary}`);
    }
  } catch (error) {
    console.error(error);
    console.log(`FAILED: agentless. The logs are in ${directory}`);
    // Exit, because that ends the processes that still run.
    process.exit(1);
  }
  await rm(directory, { recursive: true, force: true, maxRetries: 5 });
  console.log(`OK: services without an agent, in ${Math.round(performance.now() / 1000)} s`);
}

const programs = {
  haproxy: findHaproxy(),
  ...(isFull && { consul: findPrograms('consul')?.consul, spring: builtSpring() }),
};
if (Object.values(programs).every(Boolean) && isInOwnNetwork()) await main(programs);
