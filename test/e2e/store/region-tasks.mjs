// A load that goes on through faults, and the latencies of single calls.
import { randomBytes, randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';

const LIMITS = { timeoutMs: 60_000 };
const PAUSE_MS = 50;
const SAMPLE_COUNT = 21;
const VALUE_BYTES = 100_000;

export function regionTasks(store, note) {
  const [runs, bulk, flags] = ['runs', 'bulk', 'flags'].map((name) => store.map(name));
  const jobs = store.queue('regions');
  const calls = {
    write: (id) => runs.increment(id, LIMITS),
    add: (id) => jobs.add(null, { id, ...LIMITS }),
    read: () => flags.get('sale', LIMITS),
  };
  const timed = {
    get: () => flags.get('sale'),
    'get with maxAgeMs': () => flags.get('sale', { maxAgeMs: 1_000 }),
    set: () => flags.set('sale', true),
    lock: () => store.lock('timed', () => undefined),
  };
  let isCalling = false;
  let calling;

  async function repeat([type, call]) {
    while (isCalling) {
      const id = randomUUID();
      await call(id).then(
        () => note({ type, id }),
        (error) => note({ type: 'failure', id: `${type}: ${error.message}` }),
      );
      await sleep(PAUSE_MS);
    }
  }

  return {
    startCalls() {
      isCalling = true;
      calling = Promise.all(Object.entries(calls).map(repeat));
      jobs.work((_, { id }) => note({ type: 'run', id }), { concurrency: 8 });
      store.schedule('regions', '* * * * * *', (at) => note({ type: 'tick', id: at.getTime() }));
    },
    async stopCalls() {
      isCalling = false;
      await calling;
    },
    term: () => store.status().raft.term,
    async medianLatencies() {
      const medians = {};
      for (const [name, call] of Object.entries(timed)) {
        const samples = [];
        while (samples.length < SAMPLE_COUNT) {
          const startMs = performance.now();
          await call();
          samples.push(performance.now() - startMs);
        }
        medians[name] = samples.sort((one, other) => one - other)[SAMPLE_COUNT >> 1];
      }
      return medians;
    },
    /** Writes random text, a megabyte at a time. */
    async writeBulk(megabytes) {
      const write = (key) =>
        bulk.set(key, randomBytes(0.75 * VALUE_BYTES).toString('base64'), LIMITS);
      for (let at = 0; at < megabytes; at += 1)
        await Promise.all(Array.from({ length: 10 }, (_, part) => write(10 * at + part)));
    },
    /** Counts in this member's own copy. */
    bulkBytes() {
      let bytes = 0;
      try {
        for (let key = 0; bulk.peek(key) !== undefined; key += 1) bytes += bulk.peek(key).length;
      } catch (error) {
        // The member has loaded nothing yet.
        if (error.code !== 'UNREACHABLE') throw error;
      }
      return bytes;
    },
  };
}
