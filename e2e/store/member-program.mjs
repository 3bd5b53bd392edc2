// A member with a store, from the packages of any checkout. It runs the tasks that its parent sends.
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { fillingTasks } from './filling-tasks.mjs';
import { loadTasks } from './load-tasks.mjs';

const { checkout, directory, options, ...settings } = JSON.parse(process.env.MEMBER);

async function start() {
  const library = pathToFileURL(join(checkout, 'packages/cluster/dist/index.js'));
  const cluster = await (await import(library.href)).startCluster(settings.cluster);
  cluster.on('fault', (error) => {
    throw error;
  });
  const store = await cluster.openStore({ directory, expect: 3, ...options });
  const tasks = {
    async ready() {
      await store.map('ready').get('founded', { timeoutMs: 60_000 });
      await cluster.ready();
    },
    status: () => ({ ...store.status(), raft: undefined }),
    ...fillingTasks(store),
    ...loadTasks(store, (note) => process.send({ note })),
  };
  process.once('SIGTERM', async () => {
    await tasks.stopLoad();
    await cluster.close();
    process.disconnect();
  });
  return tasks;
}

const started = start();
process.on('message', async ({ id, task, input }) => {
  try {
    process.send({ id, result: await (await started)[task](...input) });
  } catch (error) {
    process.send({ id, error: error.stack });
  }
});
