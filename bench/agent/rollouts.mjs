// Measures whether rollouts make reads of global keys more expensive; see ../README.md.
import { setTimeout as sleep } from 'node:timers/promises';
import { ownAgentCommand, withCluster } from '../../test-support/load/agent-cluster.mjs';
import { HttpConnection, requestJson } from '../../test-support/load/http-connection.mjs';
import { readOptions } from '../../test-support/load/options.mjs';
import { withDirectory } from '../../test-support/load/paths.mjs';
import { compare } from '../harness/series.mjs';

const options = readOptions({ runs: 3, reads: 20_000, connections: 16, port: 27_700 });
const KEY_COUNT = 200;
/**
 * The warm-up is a number of reads, not a time, so that Node compiles the same code even on a busy
 * machine.
 */
const WARM_UP_READS = 12_000;
const keys = Array.from({ length: KEY_COUNT }, (_, at) => `global/bench/k${at}`);
const textOf = (letter) => letter.repeat(256);

async function measureReads(cluster) {
  const connections = Array.from(
    { length: options.connections },
    () => new HttpConnection(cluster.http(0)),
  );
  let count = 0;
  const readUpTo = (total) =>
    Promise.all(
      connections.map(async (connection) => {
        while (count < total) {
          count += 1;
          // Give each request a different URL, so that no cached response hides the cost of the
          // read.
          const path = `/v1/kv/${keys[count % KEY_COUNT]}?n=${count}`;
          const { status } = await connection.request('GET', path);
          if (status !== 200) throw new Error(`status ${status}`);
        }
      }),
    );
  await readUpTo(WARM_UP_READS);
  const beforeS = cluster.use().cpuS;
  await readUpTo(WARM_UP_READS + options.reads);
  const cpuS = cluster.use().cpuS - beforeS;
  for (const connection of connections) connection.close();
  return { 'server CPU us/read': (cpuS * 1e6) / options.reads };
}

/**
 * Starts a rollout that gives all keys a new value, and waits until the rollout is in its only wave
 * and reports `state`.
 */
async function rollOut(address, letter, { hold, state }) {
  const Changes = keys.map((Key) => ({ Key, Value: btoa(textOf(letter)) }));
  const body = JSON.stringify({ ID: letter, Changes, Waves: ['*'], Hold: hold });
  // Use fetch: these answers are long and come in chunks, which `requestJson` does not read.
  const url = `http://${address.host}:${address.port}/v1/rollout`;
  const started = await fetch(url, { method: 'PUT', body });
  if (!started.ok) throw new Error(await started.text());
  for (;;) {
    const { State, Wave, Reason } = JSON.parse(await (await fetch(`${url}/${letter}`)).text());
    if (State === state && Wave === 1) return;
    if (State !== 'open') throw new Error(`the rollout is ${State}: ${Reason}`);
    await sleep(50);
  }
}

/**
 * Measures reads before and during a rollout. If `usesRollouts` is false, no rollout is ever
 * started, and both measurements are a baseline.
 */
async function measureCluster(cluster, usesRollouts) {
  const address = cluster.http(0);
  await requestJson(address, 'PUT', '/v1/operator/federation/found');
  await Promise.all(keys.map((key) => requestJson(address, 'PUT', `/v1/kv/${key}`, textOf('a'))));
  if (usesRollouts) {
    await requestJson(address, 'PUT', '/v1/rollout-prefix/global/bench/', '{"Waves":["*"]}');
    await rollOut(address, 'b', { hold: '0s', state: 'done' });
  }
  const idle = await measureReads(cluster);
  if (usesRollouts) await rollOut(address, 'c', { hold: '1h', state: 'open' });
  return { 'nothing is rolled out': idle, 'the keys are rolled out': await measureReads(cluster) };
}

const side = (command, usesRollouts) => () =>
  withDirectory((directory) =>
    withCluster({ command, directory, basePort: options.port, size: 1 }, (cluster) =>
      measureCluster(cluster, usesRollouts),
    ),
  );

await compare({
  bench: 'rollouts',
  runCount: options.runs,
  sides: {
    'with rollouts': side(ownAgentCommand(), true),
    [options.peer === undefined ? 'never any' : 'peer']: side(
      options.peer ?? ownAgentCommand(),
      false,
    ),
  },
});
