// Kills or cuts off the primary datacenter under writes, and measures until another takes writes:
//   npm run e2e -- failover [--rounds 20] [--witness] [--keep]
// Or checks that a slow disk and elections among the primary's servers do not move it:
//   npm run e2e -- failover --calm [--minutes 10]
import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { eventually } from '../support/processes/agent-process.mjs';
import { Fleet } from '../support/processes/closed-federation.mjs';
import { ip, isInOwnNetwork } from '../support/processes/separate-network.mjs';
import {
  cutOff,
  GlobalWriters,
  startVoters,
  wholePrimary,
} from './federation/voting-datacenters.mjs';
import { Coverage } from './production/coverage.mjs';

const MEDIAN_MS_MAX = 7_000;
const GAP_MS_MAX = 15_000;
const SLOW_DISK = fileURLToPath(new URL('federation/slow-disk.cjs', import.meta.url));

const seconds = (durationMs) => `${(durationMs / 1000).toFixed(1)} s`;
const median = (values) => [...values].sort((a, b) => a - b)[Math.floor(values.length / 2)];

async function keysOf(dc, prefix) {
  const answer = await dc.client.ask(`GET kv/${prefix}?keys&consistent`);
  assert.ok([200, 404].includes(answer.status), answer.text);
  return new Set(answer.status === 404 ? [] : JSON.parse(answer.text));
}

/** Loses the primary once. @returns the time until another took a write, and the lost writes. */
async function losePrimary(datacenters, round) {
  const { primary } = await wholePrimary(datacenters);
  const others = datacenters.filter((dc) => dc !== primary);
  const prefix = `global/${round}/`;
  const writers = new GlobalWriters(datacenters, { prefix, intervalMs: 100 });
  await delay(2_000);
  const isCut = round % 2 === 0;
  const lostAtMs = performance.now();
  const mend = isCut ? cutOff(primary, others) : undefined;
  if (!isCut) await Promise.all(primary.servers.map((server) => server.stop('SIGKILL')));
  const goneAtMs = performance.now();
  const first = await eventually('another primary takes a write', () => {
    const isAfter = ({ dc, startedAtMs }) => dc !== primary && startedAtMs > goneAtMs;
    return writers.acknowledged.find(isAfter) ?? assert.fail('none was acknowledged');
  });
  const { Primary: successor } = await first.dc.client.get('operator/federation');
  const next = others.find(({ name }) => name === successor) ?? assert.fail(successor);
  const acknowledged = writers.acknowledged.map(({ key }) => key);
  const held = await keysOf(next, prefix);
  assert.deepEqual(
    acknowledged.filter((key) => !held.has(key)),
    [],
    'acknowledged writes are lost',
  );
  const late = writers.acknowledged.filter(
    ({ dc, endedAtMs }) => dc === primary && endedAtMs > first.endedAtMs,
  );
  assert.deepEqual(
    late.map(({ key }) => key),
    [],
    'two primaries acknowledge writes',
  );

  const stopped = writers.stop();
  if (isCut) mend();
  else await primary.startServers();
  await stopped;
  await wholePrimary(datacenters);
  const kept = await keysOf(next, prefix);
  const lost = writers.acknowledged.filter(({ key }) => !kept.has(key));
  assert.deepEqual(
    lost.map(({ key }) => key),
    [],
    'acknowledged writes are lost',
  );
  const gapMs = first.endedAtMs - lostAtMs;
  const how = isCut ? 'cut off' : 'killed';
  console.log(
    `${round}: ${primary.name} ${how}, ${successor} writes after ${seconds(gapMs)}; all ${writers.acknowledged.length} acknowledged writes are kept`,
  );
  return { gapMs, successor };
}

async function loseRepeatedly(fleet, { rounds, witness: hasWitness }) {
  const datacenters = await startVoters(fleet, { hasWitness });
  const gaps = [];
  for (let round = 1; round <= Number(rounds ?? (hasWitness ? 5 : 20)); round += 1) {
    const { gapMs, successor } = await losePrimary(datacenters, round);
    assert.ok(!hasWitness || successor !== 'dc3', 'the witness is the primary');
    gaps.push(gapMs);
  }
  console.log(`failover: median ${seconds(median(gaps))}, longest ${seconds(Math.max(...gaps))}`);
  assert.ok(median(gaps) <= MEDIAN_MS_MAX && Math.max(...gaps) <= GAP_MS_MAX, 'too slow');
}

async function stayCalm(fleet, { minutes = '10' }) {
  const datacenters = await startVoters(fleet, {
    firstEntry: ['env', `NODE_OPTIONS=-r ${SLOW_DISK}`],
  });
  const { primary, status: before } = await wholePrimary(datacenters);
  assert.equal(primary.name, 'dc1');
  const writers = new GlobalWriters(datacenters, { prefix: 'global/', intervalMs: 50 });
  let count = 0;
  try {
    for (
      const untilMs = performance.now() + Number(minutes) * 60_000;
      performance.now() < untilMs;
      count += 1
    ) {
      const leader = await primary.leader();
      const isKilled = count % 2 === 0;
      if (isKilled) await leader.stop('SIGKILL');
      else leader.signal('SIGSTOP');
      await delay(7_000);
      if (isKilled) await leader.start();
      else leader.signal('SIGCONT');
      await delay(8_000);
      const { status } = await wholePrimary(datacenters);
      assert.equal(status.Primary, 'dc1', `the primary has moved at election ${count + 1}`);
    }
  } finally {
    await writers.stop();
  }
  const { status } = await wholePrimary(datacenters);
  const kept = await keysOf(primary, 'global/');
  assert.deepEqual(
    writers.acknowledged.map(({ key }) => key).filter((key) => !kept.has(key)),
    [],
  );
  const took = (isDurable) =>
    Math.round(
      median(
        writers.acknowledged
          .filter((one) => one.isDurable === isDurable)
          .map((one) => one.endedAtMs - one.startedAtMs),
      ),
    );
  console.log(
    `calm: dc1 stays the primary through ${count} lost leaders (epoch ${before.Epoch} to ${status.Epoch}); ${writers.acknowledged.length} writes are kept, ${writers.failedCount} failed; median ${took(false)} ms, and ${took(true)} ms with ?durable`,
  );
}

if (isInOwnNetwork()) {
  ip('link set lo up');
  const options = { rounds: { type: 'string' }, minutes: { type: 'string' } };
  const { values } = parseArgs({ options, strict: false });
  const fleet = new Fleet(await mkdtemp(join(tmpdir(), 'konsul-failover-')), await Coverage.load());
  try {
    await (values.calm ? stayCalm : loseRepeatedly)(fleet, values);
    assert.deepEqual([...fleet.coverage.problems], []);
    assert.deepEqual(
      fleet.agents.filter(({ hasFailed }) => hasFailed).map(({ name }) => name),
      [],
    );
  } catch (error) {
    console.log(`FAILED  ${error.stack}`);
    process.exitCode = 1;
  }
  await fleet.stop();
  if (values.keep || process.exitCode) console.log(`The logs and files are in ${fleet.directory}`);
  else await rm(fleet.directory, { recursive: true });
  // The writers of a failed round are still running.
  process.exit();
}
