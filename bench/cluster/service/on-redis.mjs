// One process of the service on Redis. Its adapters share a connection, and so their packets.
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import KeyvRedis from '@keyv/redis';
import { RedisStore as RedisSessions } from 'connect-redis';
import { RedisStore as RedisLimits } from 'rate-limit-redis';
import { createClient } from 'redis';
import { startArgument } from '../../../test/support/load/commands.mjs';
import { readTlsFiles } from '../tls-files.mjs';
import { serve } from './app.mjs';

const WAIT_MS = 30_000;

const { port, tls, replicaCount } = startArgument();
const client = createClient({
  socket: { host: '127.0.0.1', port, ...(tls && { tls: true, ...readTlsFiles(tls) }) },
});
await client.on('error', () => undefined).connect();
while (String(await client.info('replication')).split('state=online').length <= replicaCount)
  await sleep(100);

let waiting;

/** `WAIT` blocks the connection, so the writes of one turn share one, which leaves in their packet. */
async function replicated(write) {
  waiting ??= nextTurn().then(() => {
    waiting = undefined;
    return client.wait(1, WAIT_MS);
  });
  const [answer, count] = await Promise.all([write(), waiting]);
  if (count < 1) throw new Error('no replica has confirmed a write');
  return answer;
}

const confirmed = replicaCount > 0 ? replicated : (write) => write();
const sessionClient = {
  get: (key) => client.get(key),
  set: (key, value, options) => confirmed(() => client.set(key, value, options)),
  expire: (key, secs) => confirmed(() => client.expire(key, secs)),
};

await serve({
  sessions: new RedisSessions({ client: sessionClient }),
  pages: new KeyvRedis(client),
  limits: (name) =>
    new RedisLimits({
      prefix: `${name}:`,
      sendCommand: (...words) => confirmed(() => client.sendCommand(words)),
    }),
});
