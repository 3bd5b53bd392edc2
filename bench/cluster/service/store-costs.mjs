// The costs of the store that no request shows: a lone write, a hot key and idle members.
import { setTimeout as sleep } from 'node:timers/promises';
import { looping, measureOnce } from '../operations.mjs';
import { startOurs, withSide } from '../sides.mjs';
import { startStore } from '../store/sides.mjs';
import { totalCpuS } from '../usage.mjs';
import { spreadOf } from './spread.mjs';

const SALE_COUNT = 400;
/** Node compiles code by its count of calls, and a batch runs most of it only once. */
const WARM_UP_SET_COUNT = 4_000;
/** Several periods of an idle member's timers. */
const IDLE_SECS = 6;

/** The options of a second cluster. */
const beside = (options) => ({
  ...options,
  port: options.port + 20,
  directory: `${options.directory}/beside`,
});

export function measureSet(options) {
  const row = { peer: 'submit', isAtFollower: true, work: looping('put', 1) };
  return withSide(startStore(options), (store) =>
    withSide(startOurs(beside(options)), async (bare) => {
      const sides = Object.entries({ set: store, submit: bare });
      for (const [, side] of sides)
        for (let count = 0; count < Math.min(options.warm, WARM_UP_SET_COUNT);)
          count += await row.work((await side.roles()).follower, { secs: 1 });
      const rounds = [];
      for (let run = 0; run < options.runs; run += 1) {
        const round = {};
        for (const [name, side] of run % 2 === 0 ? sides : [...sides].reverse())
          round[name] = await measureOnce(side, row, { secs: 2 * options.secs });
        rounds.push(round);
      }
      return sides.map(([call]) => ({
        call,
        packets: spreadOf(rounds.map((one) => one[call].packets)),
        cpuUs: spreadOf(rounds.map((one) => one[call].cpuUs)),
        toSubmit: spreadOf(rounds.map((one) => one[call].cpuUs / one['submit'].cpuUs)),
      }));
    }),
  );
}

/** Shares the sales of one item among some processes, which begin all of them at once. */
async function sell(processes, item) {
  const stock = async (count) => (await processes[0].ask({ cmd: 'stock', item, count })).before;
  await stock(SALE_COUNT);
  const startMs = performance.now();
  const answers = await Promise.all(
    processes.map((one, at) => {
      const count = Math.floor((SALE_COUNT + at) / processes.length);
      return one.ask({ cmd: 'sell', item, count }, { timeoutMs: 600_000 });
    }),
  );
  const totalMs = performance.now() - startMs;
  const left = await stock(0);
  if (left !== 0) throw new Error(`${left} of ${SALE_COUNT} items are left`);
  return { totalMs, runs: answers.reduce((sum, { runCount }) => sum + runCount, 0) / SALE_COUNT };
}

export function measureTransactions(options) {
  return withSide(startStore(options), async (store) => {
    const places = { 'a follower': [(await store.roles()).follower], 'all three': store.processes };
    const table = [];
    for (const [at, processes] of Object.entries(places)) {
      const sales = [];
      for (let run = 0; run < options.runs; run += 1)
        sales.push(await sell(processes, `${at} ${run}`));
      table.push({
        at,
        runsPerTransaction: spreadOf(sales.map(({ runs }) => runs)),
        totalMs: spreadOf(sales.map(({ totalMs }) => totalMs)),
      });
    }
    return table;
  });
}

async function percentOfCore(side, secs) {
  const [cpuS, startMs] = [totalCpuS(side.pids()), performance.now()];
  await sleep(secs * 1000);
  return ((totalCpuS(side.pids()) - cpuS) * 1e5) / (performance.now() - startMs);
}

export function measureIdle(options) {
  const start = (own, hasStore) => startOurs(own, './service/idle-member.mjs', { hasStore });
  return withSide(start(options, true), (store) =>
    withSide(start(beside(options), false), async (bare) => {
      await sleep(options.settle * 1000);
      const measure = (side) => percentOfCore(side, IDLE_SECS * options.secs);
      const rounds = [];
      for (let run = 0; run < options.runs; run += 1)
        rounds.push(await Promise.all([measure(store), measure(bare)]));
      const { count } = await bare.processes[0].ask({ cmd: 'members' });
      if (count !== 3) throw new Error(`the cluster without a store has ${count} members`);
      return [
        {
          percentWithStore: spreadOf(rounds.map(([own]) => own)),
          percentWithout: spreadOf(rounds.map(([, other]) => other)),
          ratio: spreadOf(rounds.map(([own, other]) => own / other)),
        },
      ];
    }),
  );
}
