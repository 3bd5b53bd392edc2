// Makes the same random calls on a queue of `@konsul/cluster` and on BullMQ with a real Redis. After each
// call it compares the answer, the counts, the running handlers, and the order and state of all jobs.
//   node test/interop/bullmq-differential.mjs [--full]     the variable SEED chooses other calls
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { connect } from 'node:net';
import { join } from 'node:path';
import { startCluster } from '@konsul/cluster';
import { silentLogger } from '@konsul/runtime';
import * as fc from 'fast-check';
import { eventually } from '../support/processes/agent-process.mjs';
import { bullSide, ourSide } from './bullmq/sides.mjs';
import { calls, Player, settings } from './bullmq/trial.mjs';
import { programTest, step } from './peers/peer-test.mjs';

/** The test has a network of its own, so the port is free. */
const REDIS = { host: '127.0.0.1', port: 16379 };
const seed = Number(process.env.SEED || 1);
assert.ok(Number.isSafeInteger(seed), `SEED must be a whole number, not ${process.env.SEED}`);

async function startRedis(program, directory) {
  const words = ['--bind', REDIS.host, '--port', `${REDIS.port}`, '--save', '', '--dir', directory];
  const server = spawn(program, words, { stdio: 'ignore' });
  process.once('exit', () => server.kill('SIGKILL'));
  server.unref();
  await eventually('Redis listens', async () => {
    const socket = connect(REDIS);
    await once(socket, 'connect');
    socket.destroy();
  });
}

async function compare(store, numRuns) {
  let queueCount = 0;
  let callCount = 0;
  const property = fc.property(settings, calls, async (options, steps) => {
    queueCount += 1;
    const name = `queue${queueCount}`;
    const players = await Promise.all([
      new Player().open((handler) => ourSide(store, name, options, handler), options),
      new Player().open((handler) => bullSide(REDIS, name, options, handler), options),
    ]);
    try {
      for (const call of steps) {
        const [ours, theirs] = await Promise.all(players.map((player) => player.play(call)));
        assert.deepEqual(ours, theirs);
        callCount += 1;
      }
    } finally {
      await Promise.all(players.map((player) => player.close()));
    }
  });
  await fc.assert(property, { seed, numRuns });
  return `${callCount} calls on ${queueCount} queues, seed ${seed}`;
}

await programTest('bullmq-differential', 'redis-server', async ({ program, directory, isFull }) => {
  await startRedis(program, directory);
  const secret = randomBytes(32).toString('hex');
  const cluster = await startCluster({
    name: 'jobs',
    host: '127.0.0.1',
    secret,
    logger: silentLogger,
  });
  const store = await cluster.openStore({ directory: join(directory, 'data'), expect: 1 });
  await step('both queues show the same', () => compare(store, isFull ? 300 : 20));
  await cluster.close();
});
