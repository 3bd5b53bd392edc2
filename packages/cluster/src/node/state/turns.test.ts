import { createSystemRng, silentLogger } from '@konsul/runtime';
import { expect, test } from 'vitest';
import { OutcomeHash } from '../../core/outcome-hash.js';
import { Codec } from '../codec.js';
import { openMachine } from './machine-storage.js';
import { ReplicatedState } from './replicated-state.js';

/** On this clock each reading takes 0.01 ms. `longest` is the most work between two turns. */
function testClock() {
  const clock = {
    timeMs: 0,
    turnAtMs: 0,
    longestMs: 0,
    nowMs() {
      clock.timeMs += 0.01;
      clock.longestMs = Math.max(clock.longestMs, clock.timeMs - clock.turnAtMs);
      return clock.timeMs;
    },
    wallMs: () => 0,
    defer: (callback) =>
      setImmediate(() => {
        clock.turnAtMs = clock.timeMs;
        callback();
      }),
  };
  return clock;
}

function diskMachine(stored = new Map()) {
  const machine = {
    stored,
    runCount: 0,
    deletionCountMax: 0,
    open() {},
    apply: () => ++machine.runCount,
    isFault: () => false,
    transaction(work) {
      const { size } = stored;
      work();
      machine.deletionCountMax = Math.max(machine.deletionCountMax, size - stored.size);
    },
    records: stored,
    snapshot: () => ({ data: [...stored.keys()] }),
  };
  return machine;
}

function memoryMachine() {
  const machine = {
    runCount: 0,
    apply: () => ++machine.runCount,
    snapshot: () => machine.runCount,
    restore: (runCount) => Object.assign(machine, { runCount }),
  };
  return machine;
}

async function open(machine) {
  const clock = testClock();
  const host = { clock, rng: createSystemRng(), logger: silentLogger };
  const hooks = { leadingTerm: () => 1, hasCaughtUp: () => true, isSkipped: () => false };
  const [parts, hash] = [{ host, hooks, codec: new Codec(host) }, new OutcomeHash()];
  const { stateMachine } = new ReplicatedState(
    await openMachine(machine, hash, parts),
    hash,
    parts,
  );
  /** Applies one command for each id, from an index on. */
  const apply = (first, ids) =>
    stateMachine.apply(
      ids.map((id, at) => {
        const index = first + at;
        return { index, term: 1, data: Buffer.from(`[1,0,"s",${index},${index},"${id}",[]]`) };
      }),
    );
  return { clock, stateMachine, apply };
}

const idsOf = (count, length = 0) =>
  Array.from({ length: count }, (_, at) => `${at}`.padEnd(length));

test('catching up and a restore take turns, and keep every answer', async () => {
  const one = await open(memoryMachine());
  const answers = await one.apply(1, idsOf(5_000));
  expect(answers).toEqual(idsOf(5_000).map((_, at) => `[${at + 1}]`));
  const other = await open(memoryMachine());
  await other.stateMachine.restore({ index: 5_000 }, (await one.stateMachine.snapshot()).data);
  expect(await other.apply(5_001, ['0', '4999', 'new'])).toEqual(['[1]', '[5000]', '[5001]']);
  for (const { clock } of [one, other]) expect(clock.longestMs).toBeLessThan(10);
});

test('dropped ids leave a disk bit by bit, and do not return at a restart', async () => {
  // Long ids reach the table's bound in size at the 3,691st.
  const ids = idsOf(3_700, 10_000);
  const machine = diskMachine();
  const { apply } = await open(machine);
  await apply(1, ids.slice(0, 3_680));
  for (let at = 3_680; at < 3_700; at += 1) await apply(at + 1, [ids[at]]);
  const rowCount = () => [...machine.stored.keys()].filter((key) => key.startsWith('id ')).length;
  expect(rowCount()).toBeGreaterThan(3_400);

  const restarted = await open(diskMachine(machine.stored));
  expect(restarted.clock.longestMs).toBeLessThan(10);
  expect(await restarted.apply(3_701, [ids[0], ids[3_699]])).toEqual(['[1]', '[3700]']);
  for (let index = 3_703; index < 3_750; index += 1) await restarted.apply(index, [ids[0]]);
  expect(rowCount()).toBeLessThan(3_400);
  expect(machine.deletionCountMax).toBeLessThan(30);
  const last = await open(diskMachine(machine.stored));
  expect(await last.apply(3_750, ['new', ids[0]])).toEqual(['[1]', '[1]']);
});

test('a snapshot holds no dropped id', async () => {
  const ids = idsOf(3_700, 10_000);
  const machine = diskMachine();
  const { apply, stateMachine } = await open(machine);
  await apply(1, ids.slice(0, 3_680));
  for (let at = 3_680; at < 3_700; at += 1) await apply(at + 1, [ids[at]]);
  const idCountOf = (keys) => keys.filter((key) => key.startsWith('id ')).length;
  expect(idCountOf([...machine.stored.keys()])).toBeGreaterThan(3_400);
  expect(idCountOf((await stateMachine.snapshot()).data)).toBeLessThan(3_400);
});
