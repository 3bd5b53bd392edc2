// One member with a state of one number, which measures the turns of its event loop.
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { startCluster } from '@konsul/cluster';
import { emit, serveCommands, startArgument } from '../../test/support/load/commands.mjs';
import { clusterOptions } from './cluster-options.mjs';
import { memoryCounter, sqliteCounter } from './counter-machines.mjs';
import { threadCpuMs } from './usage.mjs';

/** Few enough that the callers' own share of a turn stays near a millisecond. */
const CALLER_COUNT = 64;
const { port, directory, store } = startArgument();
const counter = store === 'sqlite' ? sqliteCounter() : memoryCounter();
const machine = /** @type {any} */ (counter.machine);
const cluster = await startCluster(clusterOptions(port));

const mainThreadMs = () => threadCpuMs(process.pid, process.pid);
const newTally = () => ({ wall: { ms: 0 }, cpu: { ms: 0 }, snapshot: 0, restore: 0 });
let tally = newTally();
let [lastWallMs, lastCpuMs, index] = [performance.now(), mainThreadMs(), 0];
/** The machine's methods that ran in this turn. */
const methods = new Set();

for (const name of ['apply', 'snapshot', 'restore']) {
  const original = machine[name].bind(machine);
  machine[name] = (first, context) => {
    methods.add(name);
    if (name === 'apply') index = context.index;
    else tally[name] += 1;
    return original(first, context);
  };
}

setInterval(() => {
  const [wallMs, cpuMs] = [performance.now(), mainThreadMs()];
  const turn = (ms) => ({ ms, at: [`index ${index}`, ...methods].join(', ') });
  if (wallMs - lastWallMs > tally.wall.ms) tally.wall = turn(wallMs - lastWallMs);
  if (cpuMs - lastCpuMs > tally.cpu.ms) tally.cpu = turn(cpuMs - lastCpuMs);
  [lastWallMs, lastCpuMs] = [wallMs, cpuMs];
  methods.clear();
}, 1);

const group = await cluster.replicate({ directory, expect: 3, machine });
await cluster.ready();

serveCommands({
  role: () => emit({ ev: 'role', isLeader: group.status().isLeader }),
  async submit({ count }) {
    let left = count;
    const caller = async () => {
      while (left > 0) {
        left -= 1;
        await group.submit(1, { id: randomUUID() });
      }
    };
    await Promise.all(Array.from({ length: CALLER_COUNT }, caller));
    emit({ ev: 'submit' });
  },
  /** Catches up, and reports the longest turns since the last report. */
  async turns() {
    const count = await group.read(counter.read);
    await sleep(200);
    emit({ ev: 'turns', state: counter.name, count, ...tally });
    tally = newTally();
  },
  close: () => cluster.close().then(() => emit({ ev: 'close' })),
});
emit({ ev: 'up' });
