import { AsyncResource } from 'node:async_hooks';
import { pick, randomBelow } from '@konsul/runtime/internal';
import { z } from 'zod';

export const ACCOUNTS = ['a', 'b', 'c', 'd'];
export const TICK_MS = 2_000;
const REGISTERS = ['x', 'y', 'z'];
const DOCTORS = ['ann', 'bob', 'eve'];
const TTLS_MS = [2_000, 8_000, 20_000, 600_000, 10 * 86_400_000];
const KINDS = [
  ...['register', 'register', 'transfer', 'sum', 'count', 'skew'],
  ...['lock', 'job', 'expiry', 'lasting', 'probe', 'once', 'once'],
];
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

/** Callers in every process, a worker and a schedule at every member, and the record of all that they saw. */
export class Callers {
  /** All calls, each with its `kind`. */
  calls = [];
  holds = [];
  ticks = [];
  finishedJobs = new Set();
  /** By the job's number. */
  firstStartsMs = new Map();
  pauseMsMax = 800;
  isStopped = false;
  #nowMs;
  #owns = new Map();
  /** The acknowledged writes of keys with an expiry. */
  #lasting = [];

  constructor(nowMs) {
    this.#nowMs = nowMs;
  }

  start(process, program, usesCron) {
    const { store, node } = process;
    const { clock, rng } = node;
    const pause = (maxMs) =>
      new Promise((wake) => clock.schedule(clock.nowMs() + randomBelow(rng, maxMs), wake));
    const own = { process, program, store, rng, pause };
    this.#owns.set(process, own);
    if (!process.isClient) this.#work(own, usesCron);
    const step = () => {
      if (this.isStopped || process.isClosing) return;
      const limits = pick(rng, [{}, {}, {}, { timeoutMs: 5 }, { timeoutMs: 1_000 }]);
      this.#call(own, { kind: pick(rng, KINDS), limits });
      clock.schedule(clock.nowMs() + randomBelow(rng, this.pauseMsMax), step);
    };
    step();
  }

  #work({ process, program, store, pause }, usesCron) {
    const when = (usesCron && program.cron) || program.when;
    store.schedule('report', when, (at) => this.ticks.push({ at: +at, process }));
    const handler = async (number, { attempt }) => {
      if (!this.firstStartsMs.has(number)) this.firstStartsMs.set(number, this.#nowMs());
      await pause(600);
      if (attempt === 1 && number % 4 === 0) throw new Error('the first attempt fails');
      this.finishedJobs.add(number);
    };
    store.queue('jobs').work(handler, { concurrency: 3, backoffMs: 200 });
  }

  /** Gives the call once it has ended. The process needs no `start`. */
  writeOnce(process, limits) {
    const fields = { kind: 'once', limits, usesIncrement: true };
    return this.#call({ process, store: process.store }, fields);
  }

  /** Adds keys and a job whose time ends within a coming downtime, and a key that outlives it. */
  prepareFor(downMs, process) {
    const call = (fields) => this.#call(this.#owns.get(process), { limits: {}, ...fields });
    return Promise.all([
      call({ kind: 'job', delayMs: downMs / 2 }),
      call({ kind: 'lasting', ttlMs: downMs / 2 }),
      call({ kind: 'lasting', ttlMs: 1.5 * downMs + 10_000 }),
    ]);
  }

  /** Takes the lock, and leaves it to the plot when the holder writes and ends. */
  async holdLock(process) {
    const holder = { write: undefined, end: undefined };
    while (holder.write === undefined)
      await new Promise((onHeld) => {
        const hold = (write) => new Promise((end) => onHeld(Object.assign(holder, { write, end })));
        void this.#call(this.#owns.get(process), { kind: 'lock', limits: {}, hold }).then(onHeld);
      });
    return holder;
  }

  #call(own, fields) {
    const call = { process: own.process, number: this.calls.length, calledAtMs: this.#nowMs() };
    this.calls.push(Object.assign(call, fields));
    return this[call.kind](call, own).then(
      (output) => Object.assign(call, { output, returnedAtMs: this.#nowMs() }),
      (error) => Object.assign(call, { error, failedAtMs: this.#nowMs() }),
    );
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
    const loads = pick(rng, [[], [from], [from, to]]);
    return store.transaction(async (tx) => {
      if (loads.length > 0) await tx.load(accounts, loads);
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
    const inTwoLoads = async (tx) => {
      const first = await tx.load(accounts, ACCOUNTS.slice(0, 2));
      await pause(200);
      return [...first, ...(await tx.load(accounts, ACCOUNTS.slice(2)))];
    };
    const read = pick(rng, [slowly, inTwoLoads, undefined]);
    const all = read
      ? await store.transaction(read, limits)
      : (await accounts.list(limits)).map(([, account]) => account);
    return all.reduce((total, account) => total + (account?.balance ?? 0), 0);
  }

  count({ limits }, { store, rng }) {
    const counts = store.map('counts');
    if (pick(rng, [true, false])) return counts.increment('all', limits);
    return counts.update('all', (count = 0) => count + 1, limits);
  }

  /** Counts its own runs, in a key that no other call writes. */
  once(call, { store, rng }) {
    const { number, limits } = call;
    const runs = store.map('runs');
    call.usesIncrement ??= pick(rng, [true, true, false]);
    if (call.usesIncrement) return runs.increment(number, limits);
    return runs.update(number, (count = 0) => count + 1, limits);
  }

  /**
   * Two transactions at once keep one or two doctors on call. Each reads all rows, and writes one that the
   * other may not write. Gives the numbers that they have seen.
   */
  skew({ limits }, { store, rng, pause }) {
    const map = store.map('on call');
    const change = (usesList, place) => async (tx) => {
      const present = usesList
        ? tx.list(map).map(([name]) => name)
        : DOCTORS.filter((name) => tx.get(map, name));
      const absent = DOCTORS.filter((name) => !present.includes(name));
      await pause(20);
      if (present.length > 1) tx.delete(map, present[place]);
      else tx.set(map, absent[place], true);
      if (present.length > 0) return present.length;
      const hasBegun = tx.get(store.map('counts'), 'has begun');
      tx.set(store.map('counts'), 'has begun', true);
      return hasBegun ? 0 : 1;
    };
    const run = (place) => store.transaction(change(pick(rng, [true, true, false]), place), limits);
    return Promise.all([run(0), run(1)]);
  }

  /** A holder lists the writes of the holders before it, and adds its own with the lock's signal. */
  lock(call, { store, process, rng, pause }) {
    const guarded = store.map('guarded');
    const work = async (signal, token) => {
      const hold = { process, token, startMs: this.#nowMs() };
      const end = () => {
        hold.endMs ??= this.#nowMs();
      };
      this.holds.push(hold);
      signal.addEventListener('abort', end);
      const write = () => {
        const limits = pick(rng, [{ signal }, {}, { signal: new AbortController().signal }]);
        const writing = pick(rng, [true, false])
          ? guarded.set(token, true, limits)
          : store.transaction((tx) => tx.set(guarded, token, true), limits);
        return writing.catch(() => undefined);
      };
      hold.seen = await guarded.list({ signal }).catch(() => undefined);
      if (call.hold !== undefined) await call.hold(AsyncResource.bind(write));
      else await pause(pick(rng, [50, 50, 1_500])).then(write);
      end();
      hold.returnedAtMs = this.#nowMs();
      return hold;
    };
    return store.lock('order', work, call.limits);
  }

  job(call, { store, rng }) {
    call.delayMs ??= pick(rng, [0, 0, 1_500, 6_000]);
    return store.queue('jobs').add(call.number, { delayMs: call.delayMs, ...call.limits });
  }

  async lasting(call, { store, rng }) {
    call.ttlMs ??= pick(rng, TTLS_MS);
    await store.map('lasting').set(call.number, true, { ttlMs: call.ttlMs, ...call.limits });
    this.#lasting.push(call);
  }

  /** Gives the keys of `lasting` that live, by a list or by a transaction. */
  async probe(call, { store, rng }) {
    const map = store.map('lasting');
    call.writes = [...this.#lasting];
    if (pick(rng, [true, false])) return (await map.list(call.limits)).map(([key]) => Number(key));
    const numbers = call.writes.map(({ number }) => number);
    return store.transaction((tx) => numbers.filter((key) => tx.get(map, key)), call.limits);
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
