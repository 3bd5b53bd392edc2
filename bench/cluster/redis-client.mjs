// One process of a service that uses Redis, with the commands of member.mjs.
import { Redis } from 'ioredis';
import { emit, serveCommands, startArgument } from '../../test-support/load/commands.mjs';
import { runLoad } from '../harness/load.mjs';
import { keyOf, messageCounter, publishInBursts } from './workload.mjs';

const options = { host: '127.0.0.1', port: startArgument().port, enableAutoPipelining: true };
const [redis, subscriber] = [new Redis(options), new Redis(options)];
for (const connection of [redis, subscriber]) connection.on('error', () => undefined);
const counter = messageCounter();
subscriber.on('message', (_, text) => counter.add(JSON.parse(text)));
await subscriber.subscribe('news');

serveCommands({
  async load({ conc, secs }) {
    const load = {
      operation: () => redis.incr(keyOf()),
      callerCount: conc,
      durationMs: secs * 1000,
    };
    emit({ ev: 'load', ...(await runLoad(load)) });
  },
  publish: (command) =>
    publishInBursts(command, (text) => redis.publish('news', JSON.stringify(text)), counter),
  heard: counter.report,
});
emit({ ev: 'up' });
