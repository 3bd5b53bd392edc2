import { pick, randomBelow } from '@konsul/runtime';
import { z } from 'zod';

export const ACCOUNTS = ['a', 'b', 'c', 'd'];
export const TICK_MS = 2_000;
const REGISTERS = ['x', 'y', 'z'];
const OLD_ACCOUNT = z.object({ balance: z.number() });

/** Two versions of one program. The newer one has a field that the older one's schema drops. */
export const PROGRAMS = {
  old: { account: OLD_ACCOUNT, when: TICK_MS, fields: {} },
  new: {
    account: OLD_ACCOUNT.extend({ plan: z.string().default('free') }),
    when: 2 * TICK_MS,
    cron: '*/4 * * * * *',
    fields: { plan: 'gold' },
  },
};

/** Callers, a worker and a schedule at every member, and the record of all that they saw. */
export class Callers {
  /** All calls, each with its `kind`. */
  calls = [];
  holds = [];
  ticks = [];
  finishedJobs = new Set();
  pauseMsMax = 500;
  isStopped = false;
  #nowMs;

  constructor(nowMs) {
    this.#nowMs = nowMs;
  }

  start(process, program, usesCron) {
    const { store, node } = process;
    const { clock, rng } = node;
    const pause = (maxMs) =>
      new Promise((wake) => clock.schedule(clock.nowMs() + randomBelow(rng, maxMs), wake));
    const own = { process, program, store, rng, pause };
    const when = (usesCron && program.cron) || program.when;
    store.schedule('report', when, (at) => this.ticks.push({ at: +at, process }));
    const handler = async (number, { attempt }) => {
      await pause(600);
      if (attempt === 1 && number % 4 === 0) throw new Error('the first attempt fails');
      this.finishedJobs.add(number);
    };
    store.queue('jobs').work(handler, { concurrency: 3, backoffMs: 200 });
    const kinds = ['register', 'register', 'transfer', 'sum', 'count', 'lock', 'job', 'expiry'];
    const step = () => {
      if (this.isStopped || process.isClosing) return;
      const call = { kind: pick(rng, kinds), process, number: this.calls.length };
      const limits = pick(rng, [{}, {}, {}, { timeoutMs: 5 }, { timeoutMs: 1_000 }]);
      this.calls.push(Object.assign(call, { limits, calledAtMs: this.#nowMs() }));
      this[call.kind](call, own).then(
        (output) => Object.assign(call, { output, returnedAtMs: this.#nowMs() }),
        (error) => Object.assign(call, { error, failedAtMs: this.#nowMs() }),
      );
      clock.schedule(clock.nowMs() + randomBelow(rng, this.pauseMsMax), step);
    };
    step();
  }

  register(call, { store, rng }) {
    const map = store.map('registers');
    const { number: value, limits } = call;
    const key = pick(rng, REGISTERS);
    const type = pick(rng, ['get', 'get', 'set', 'setIfAbsent', 'delete', 'swap']);
    Object.assign(call, { key, input: { type, value } });
    if (type === 'get') return map.get(key, limits).then((found) => found ?? null);
    if (type === 'delete') return map.delete(key, limits);
    if (type !== 'swap') return map.set(key, value, { ifAbsent: type !== 'set', ...limits });
    const swap = (tx) => {
      const before = tx.get(map, key) ?? null;
      tx.set(map, key, value);
      return before;
    };
    return store.transaction(swap, limits);
  }

  transfer(call, { store, program, rng, pause }) {
    const accounts = store.map('accounts', program.account);
    const [from, to] = [pick(rng, ACCOUNTS), pick(rng, ACCOUNTS)];
    const add = (tx, key, amount) => {
      const account = tx.get(accounts, key) ?? { balance: 0 };
      tx.set(accounts, key, { ...account, ...program.fields, balance: account.balance + amount });
    };
    call.marks = program.fields.plan === undefined ? [] : [from, to];
    return store.transaction(async (tx) => {
      add(tx, from, -call.number);
      await pause(20);
      add(tx, to, call.number);
    }, call.limits);
  }

  async sum({ limits }, { store, program, rng, pause }) {
    const accounts = store.map('accounts', program.account);
    const slowly = async (tx) => {
      const first = tx.get(accounts, ACCOUNTS[0]);
      await pause(20);
      return [first, ...ACCOUNTS.slice(1).map((key) => tx.get(accounts, key))];
    };
    const all = pick(rng, [true, false])
      ? await store.transaction(slowly, limits)
      : (await accounts.list(limits)).map(([, account]) => account);
    return all.reduce((total, account) => total + (account?.balance ?? 0), 0);
  }

  count({ limits }, { store, rng }) {
    const counts = store.map('counts');
    if (pick(rng, [true, false])) return counts.increment('all', limits);
    return counts.update('all', (count = 0) => count + 1, limits);
  }

  lock({ limits }, { store, process, rng, pause }) {
    const work = async (signal, token) => {
      const hold = { process, token, startMs: this.#nowMs() };
      const end = () => {
        hold.endMs ??= this.#nowMs();
      };
      this.holds.push(hold);
      signal.addEventListener('abort', end);
      await pause(pick(rng, [50, 50, 1_500]));
      end();
    };
    return store.lock('order', work, limits);
  }

  job({ number, limits }, { store, rng }) {
    return store.queue('jobs').add(number, { delayMs: pick(rng, [0, 0, 1_500]), ...limits });
  }

  /** Gives whether the key has vanished before its time. */
  async expiry({ number, calledAtMs, limits }, { store, pause }) {
    const map = store.map('expiring');
    await map.set(number, true, { ttlMs: 4_000, ...limits });
    await pause(4_000);
    // Clocks of the simulated machines may run a tenth too fast.
    return (await map.get(number)) === undefined && this.#nowMs() < calledAtMs + 3_600;
  }
}
