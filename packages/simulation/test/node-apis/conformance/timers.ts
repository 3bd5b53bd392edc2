import { AsyncLocalStorage } from 'node:async_hooks';
import dgram from 'node:dgram';
import dns from 'node:dns';
import { once } from 'node:events';
import net from 'node:net';
import promises from 'node:timers/promises';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { connected, HOST, outcomeOf, overHttp, type Programs, serving } from './support.js';

/** As a library takes them when it loads. */
const early = { setTimeout, clearTimeout, setImmediate, clearImmediate };

/** The notes of `work` up to its call of `done`. */
function notesOf(
  work: (note: (value: unknown) => void, done: () => void) => unknown,
): Promise<unknown[]> {
  const notes: unknown[] = [];
  return new Promise((resolve) =>
    work(
      (value) => void notes.push(value),
      () => resolve(notes),
    ),
  );
}

function queueAll(note: (value: unknown) => void, done: () => void): void {
  setImmediate(done);
  void Promise.resolve('promise').then(note);
  queueMicrotask(() => note('microtask'));
  process.nextTick(note, 'tick');
}

export const timerPrograms: Programs = {
  'ticks run before promises after a timer': () =>
    notesOf((note, done) => setTimeout(queueAll, 1, note, done)),
  'ticks run before promises after data': () =>
    connected((client, accepted) =>
      notesOf((note, done) => accepted.on('data', () => queueAll(note, done)) && client.write('x')),
    ),
  'promises run between data and the end': () =>
    connected((client, accepted) =>
      notesOf((note, done) => {
        accepted.on('data', () => void Promise.resolve('promise').then(note)).on('end', done);
        client.end('x');
      }).then((notes) => [...notes]),
    ),
  'promises run between two timers': () =>
    notesOf((note, done) => {
      setTimeout(() => Promise.resolve('promise').then(note), 1);
      setTimeout(() => [note('second'), done()], 1);
    }),
  'immediates keep their order': () =>
    notesOf((note, done) => {
      setImmediate(() => setImmediate(() => [note('inner'), done()]));
      for (const name of 'abc') setImmediate(note, name);
    }),
  'a loop of immediates lets a timer fire': () =>
    notesOf((_, done) => {
      let hasFired = false;
      setTimeout(() => (hasFired = true), 5);
      const spin = (): unknown => (hasFired ? done() : setImmediate(spin));
      spin();
    }),
  'arguments and this': () =>
    notesOf((note, done) => {
      const timer = setTimeout(
        function (this: unknown, ...values) {
          note([this === timer, values]);
          done();
        },
        1,
        'a',
        'b',
      );
    }),
  'a callback that is no function': () =>
    Promise.all(
      [setTimeout, setInterval, setImmediate].map((set) =>
        outcomeOf(() => Reflect.apply(set, undefined, ['x'])),
      ),
    ),
  'all ways to clear': () =>
    notesOf((note, done) => {
      clearTimeout(setTimeout(note, 1, 'object'));
      clearTimeout(Number(setTimeout(note, 1, 'number')));
      clearInterval(String(setTimeout(note, 1, 'string')));
      setTimeout(note, 1, 'close').close();
      clearImmediate(setImmediate(note, 'immediate'));
      for (const nothing of [undefined, null, {}]) clearTimeout(nothing as never);
      setImmediate(() => clearImmediate(later));
      const later = setImmediate(note, 'later');
      setTimeout(done, 2);
    }),
  'functions that were taken earlier': () =>
    notesOf((note, done) => {
      early.clearTimeout(early.setTimeout(note, 1, 'cleared'));
      early.clearImmediate(early.setImmediate(note, 'cleared'));
      early.setTimeout(() => early.setImmediate(() => [note('kept'), done()]), 2);
    }),
  'an interval that clears itself': () =>
    notesOf((note, done) => {
      let count = 0;
      const timer = setInterval(() => {
        note(++count);
        if (count < 3) return;
        clearInterval(timer);
        setTimeout(done, 3);
      }, 1);
    }),
  'refresh starts a timer that has fired, but not a cleared one': () =>
    notesOf((note, done) => {
      setTimeout(note, 1, 'cleared').close().refresh();
      const timer = setTimeout(note, 1, 'fired');
      setTimeout(() => timer.refresh() && setTimeout(done, 1), 1);
    }),
  'ref and unref': () =>
    [setTimeout(String, 1), setImmediate(String)].map((timer) => [
      timer.hasRef(),
      timer.unref().hasRef(),
      timer.ref().hasRef(),
    ]),
  'promises of timers have values': () =>
    Promise.all([
      promises.setTimeout(1, 'a'),
      promises.setImmediate('b'),
      promisify(setTimeout)(1, 'c'),
    ]),
  'a signal aborts a promise of a timer': () =>
    Promise.all(
      [AbortSignal.abort('mine'), AbortSignal.timeout(1), 'x' as never].map((signal) =>
        outcomeOf(() => promises.setTimeout(1e6, 0, { signal })),
      ),
    ),
  'an interval as an iterator': async () => {
    const values: string[] = [];
    for await (const value of promises.setInterval(1, 'x')) if (values.push(value) === 3) break;
    return values;
  },
  'the scheduler': () => Promise.all([promises.scheduler.yield(), promises.scheduler.wait(1)]),
  'wrong arguments of AbortSignal.timeout': () =>
    Promise.all(
      [-1, 'x', 1.5].map((ms) => outcomeOf(() => AbortSignal.timeout(ms as number).aborted)),
    ),
  'the clocks agree': async () => {
    const [startMs, start] = [performance.now(), process.hrtime.bigint()];
    await promises.setTimeout(5);
    const originMs = Date.now() - performance.now();
    const hasMoved = [performance.now() > startMs, process.hrtime.bigint() > start];
    return [...hasMoved, Math.abs(originMs - performance.timeOrigin) < 600_000];
  },
};

/** Runs `work` with a storage whose value is `outer`. */
function withStorage(
  work: (storage: AsyncLocalStorage<string>) => Promise<unknown>,
): Promise<unknown> {
  const storage = new AsyncLocalStorage<string>();
  return storage.run('outer', () => work(storage)).finally(() => storage.disable());
}

/** The value that the callback of `start` sees, if `start` runs with the value `inner`. */
const seenBy = (storage: AsyncLocalStorage<string>, start: (callback: () => void) => unknown) =>
  new Promise((resolve) => storage.run('inner', () => start(() => resolve(storage.getStore()))));

export const contextPrograms: Programs = {
  'in timers, lookups and compression': () =>
    withStorage((storage) =>
      Promise.all([
        seenBy(storage, (callback) => setTimeout(callback, 1)),
        seenBy(storage, setImmediate),
        seenBy(storage, queueMicrotask),
        seenBy(storage, (callback) => dns.lookup('localhost', callback)),
        seenBy(storage, (callback) => gzip('x', callback)),
      ]),
    ),
  'in the events of a client': () =>
    withStorage((storage) =>
      serving(
        net.createServer((socket) => socket.end('x')),
        (port) =>
          Promise.all(
            ['connect', 'data', 'end', 'close'].map((name) =>
              seenBy(storage, (callback) => net.connect(port, HOST).on(name, callback).resume()),
            ),
          ),
      ),
    ),
  'in the events of a server': () =>
    withStorage((storage) => {
      const server = net.createServer();
      return serving(server, (port) =>
        seenBy(storage, (callback) => {
          server.on('connection', callback);
          net.connect(port, HOST).on('error', String);
        }),
      );
    }),
  'in the events of an accepted socket': () =>
    withStorage((storage) =>
      connected((client, accepted) =>
        seenBy(storage, (callback) => accepted.on('data', callback) && client.write('x')),
      ),
    ),
  'in a message of UDP': () =>
    withStorage((storage) =>
      seenBy(storage, async (callback) => {
        const socket = dgram.createSocket('udp4', () => [callback(), socket.close()]);
        await once(socket.bind(0, HOST), 'listening');
        storage.run('sender', () => socket.send('x', socket.address().port, HOST));
      }),
    ),
  'after fetch': () =>
    withStorage((storage) =>
      overHttp(
        (_, response) => response.end(),
        (url) => seenBy(storage, (callback) => fetch(url).then(callback)),
      ),
    ),
};
