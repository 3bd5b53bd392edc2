// A steady load of every kind of operation. Each call that has an answer is noted, with its unique id.
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';

const PAUSE_MS = 20;
const DAY_MS = 86_400_000;
const TICK_MS = 200;

export function loadTasks(store, note) {
  const [keys, counters, accounts] = ['keys', 'counters', 'accounts'].map((name) =>
    store.map(name),
  );
  const jobs = store.queue('load');
  const calls = {
    set: (id) => keys.set(id, { id }),
    setExpiring: (id) => keys.set(id, { id }, { ttlMs: DAY_MS }),
    delete: (id) => keys.set(id, { id }).then(() => keys.delete(id)),
    increment: () => counters.increment('increment'),
    update: () => counters.update('update', (count = 0) => count + 1),
    transaction: () =>
      store.transaction((tx) => {
        const count = (tx.get(accounts, 'to') ?? 0) + 1;
        tx.set(accounts, 'to', count);
        tx.set(accounts, 'from', (tx.get(accounts, 'from') ?? 0) - 1);
        return count;
      }),
    // Only the lock keeps two of these from writing the same count.
    lock: () =>
      store.lock('lock', async (signal) => {
        const count = ((await counters.get('lock')) ?? 0) + 1;
        await counters.set('lock', count, { signal });
        return count;
      }),
    add: (id) => jobs.add({ fails: false }, { id }),
    addFailing: (id) => jobs.add({ fails: true }, { id }),
    addDelayed: (id) => jobs.add({ fails: true }, { id, delayMs: DAY_MS }),
  };
  let isLoading = false;
  let stopping = [];

  async function repeat([type, call]) {
    while (isLoading) {
      const id = randomUUID();
      await call(id).then(
        (answer) => note({ type, id, answer }),
        (error) => note({ type: 'failure', answer: `${type}: ${error.message}` }),
      );
      await sleep(PAUSE_MS);
    }
  }

  function runJob({ fails }, { id }) {
    note({ type: 'run', id });
    if (fails) throw new Error(`${id} fails`);
  }

  async function all(readPage, keyOf) {
    const items = [];
    for (let page = await readPage({}); page.length > 0;) {
      items.push(...page);
      page = await readPage({ after: keyOf(page.at(-1)) });
    }
    return items;
  }

  return {
    startLoad() {
      isLoading = true;
      const load = Promise.all(Object.entries(calls).map(repeat));
      stopping = [
        () => load,
        jobs.work(runJob, { attempts: 1, concurrency: 8 }),
        store.schedule('tick', TICK_MS, (at) => note({ type: 'tick', answer: at.getTime() })),
      ];
    },
    async stopLoad() {
      isLoading = false;
      for (const stop of stopping.splice(0)) await stop();
    },
    async finishJobs(delayedCount) {
      const stop = jobs.work(runJob, { attempts: 1, concurrency: 8 });
      while ((await jobs.counts()).waiting > delayedCount) await sleep(PAUSE_MS);
      await stop();
    },
    async contents() {
      const entries = (map) => all(map.list, ([key]) => key).then(Object.fromEntries);
      const maps = await Promise.all([keys, counters, accounts].map(entries));
      const ttls = await Promise.all(Object.keys(maps[0]).map((key) => keys.ttl(key)));
      const expiring = Object.keys(maps[0]).filter((_, at) => ttls[at] <= DAY_MS);
      const failed = await all(jobs.failed, ({ id }) => id);
      return { maps, expiring, failed, counts: await jobs.counts() };
    },
  };
}
