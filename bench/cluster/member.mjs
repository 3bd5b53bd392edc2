// One member of a cluster with TLS, which the bench controls over stdin and stdout.
import { defineMethod, silentLogger, startCluster } from '@konsul/cluster';
import { z } from 'zod';
import { emit, serveCommands, startArgument } from '../../test-support/load/commands.mjs';
import { runLoad } from '../harness/load.mjs';
import { keyOf, messageCounter, publishInBursts, VALUE } from './workload.mjs';

const { port, directory } = startArgument();
const counts = new Map();
const increment = defineMethod({ name: 'increment', request: z.string(), response: z.number() });
const incrementHere = (key) => counts.set(key, (counts.get(key) ?? 0) + 1).get(key);
const cluster = await startCluster({
  name: `bench ${port}`,
  secret: 'only for this bench, on loopback',
  port,
  methods: [increment.handle(incrementHere)],
  logger: silentLogger,
});

const topic = cluster.topic('news', z.string());
const counter = messageCounter();
topic.subscribe(counter.add, { onGap: counter.addGap });

let values = new Map();
const group = await cluster.replicate({
  directory,
  expect: 3,
  commands: z.object({ key: z.string(), value: z.string() }),
  machine: {
    apply: ({ key, value }) => void values.set(key, value),
    snapshot: () => values,
    restore(saved) {
      values = saved;
    },
  },
});
await cluster.ready();

const OPERATIONS = {
  increment() {
    const key = keyOf();
    return cluster.callOwner(key, increment, key);
  },
  put: () => group.submit({ key: keyOf(), value: VALUE }),
};

serveCommands({
  role: () => emit({ ev: 'role', isLeader: group.status().isLeader }),
  async load({ op, conc, secs }) {
    const load = { operation: OPERATIONS[op], callerCount: conc, durationMs: secs * 1000 };
    emit({ ev: 'load', ...(await runLoad(load)) });
  },
  publish: (command) => publishInBursts(command, (text) => topic.publish(text), counter),
  heard: counter.report,
  close: () => cluster.close().then(() => emit({ ev: 'close' })),
});
emit({ ev: 'up' });
