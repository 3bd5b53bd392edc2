// A cluster of one process, which reports the time until its first command is answered.
import * as library from '@konsul/cluster';
import { emit, serveCommands, startArgument } from '../../test-support/load/commands.mjs';
import { clusterOptions } from './cluster-options.mjs';
import { memoryCounter } from './counter-machines.mjs';

const { port, directory, isPrivate } = startArgument();
// Release 0.4 has no private cluster.
const start = isPrivate
  ? Reflect.get(library, 'startPrivateCluster')
  : () => library.startCluster(clusterOptions(port));

async function firstAnswerMs() {
  const startMs = performance.now();
  const cluster = await start();
  const group = await cluster.replicate({ directory, expect: 1, machine: memoryCounter().machine });
  await group.submit(1);
  const ms = performance.now() - startMs;
  await cluster.close();
  return ms;
}

serveCommands({
  start: async () => emit({ ev: 'start', ms: start && (await firstAnswerMs()) }),
});
