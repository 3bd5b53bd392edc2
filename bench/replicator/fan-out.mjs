import { VirtualClock } from '@konsul/simulation';
import { createNetwork, set, startDatacenter } from './datacenters.mjs';

/**
 * Measures one primary under writes and its secondaries, on virtual time and simulated links. The
 * lag therefore depends on the protocol only, not on the machine. The CPU time of the primary is
 * measured separately.
 */
export async function measureFanOut({ secondaries, rate, secs, delay, bytes }) {
  const clock = new VirtualClock();
  const network = createNetwork();
  const turns = new TurnMeter(clock);
  const home = startDatacenter(network, 'dc0', { clock: turns });
  const copies = Array.from({ length: secondaries }, (_, at) =>
    startDatacenter(network, `dc${at + 1}`, { clock, delayMs: delay }),
  );
  await until(clock, home.replicator.found());
  await until(clock, Promise.all(copies.map(({ replicator }) => replicator.join('dc0'))));

  const lagsMs = [];
  for (const { store } of copies) {
    store.watch((keys) => {
      for (const key of keys) {
        const { value } = store.get(key) ?? {};
        if (value !== undefined)
          lagsMs.push(clock.nowMs() - new DataView(value.buffer).getFloat64(0));
      }
    });
  }
  const idle = await load({ clock, turns, home }, { rate: 0, secs, bytes });
  const busy = await load({ clock, turns, home }, { rate, secs, bytes });
  for (const { replicator } of [home, ...copies]) replicator.stop();
  lagsMs.sort((a, b) => a - b);
  const at = (ratio) => Math.round(lagsMs[Math.floor(lagsMs.length * ratio)] ?? Number.NaN);
  return {
    [`${secondaries} secondaries: share of a core, no writes`]: idle.toFixed(3),
    [`${secondaries} secondaries: share of a core, ${rate} writes/s`]: busy.toFixed(3),
    'lag p50, ms': at(0.5),
    'lag p99, ms': at(0.99),
    'round trip, ms': 2 * delay,
  };
}

/** A clock that measures the CPU time of the callbacks that it runs. */
class TurnMeter {
  usedUs = 0;
  #clock;

  constructor(clock) {
    this.#clock = clock;
  }

  nowMs() {
    return this.#clock.nowMs();
  }

  wallMs() {
    return this.#clock.wallMs();
  }

  schedule(atMs, callback) {
    return this.#clock.schedule(atMs, () => this.measure(callback));
  }

  defer(callback) {
    this.#clock.defer(() => this.measure(callback));
  }

  measure(work) {
    const before = process.cpuUsage();
    work();
    const { user, system } = process.cpuUsage(before);
    this.usedUs += user + system;
  }
}

/**
 * Writes `rate` keys per second to the primary. Returns the CPU time of the primary's clock
 * callbacks as a share of one core, without the writes themselves.
 */
async function load({ clock, turns, home }, { rate, secs, bytes }) {
  turns.usedUs = 0;
  const endMs = clock.nowMs() + secs * 1_000;
  for (let count = 0; count < rate * secs; count += 1) {
    clock.schedule(clock.nowMs() + (count * 1_000) / rate, () => {
      const value = new Uint8Array(bytes);
      new DataView(value.buffer).setFloat64(0, clock.nowMs());
      void home.replicator.write([set(`global/${count % 10_000}`, value)]);
    });
  }
  await until(clock, new Promise((resolve) => clock.schedule(endMs, resolve)));
  return turns.usedUs / (secs * 1e6);
}

/**
 * Advances virtual time until a promise settles. Promise callbacks of an event run before the next
 * event.
 */
async function until(clock, promise) {
  let isSettled = false;
  const settle = () => {
    isSettled = true;
  };
  promise.then(settle, settle);
  while (!isSettled) {
    await new Promise((resolve) => setImmediate(resolve));
    clock.runNext();
  }
  return promise;
}
