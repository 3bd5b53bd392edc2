import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Advert, AdvertMessage } from './advert.js';
import { AdvertLog } from './advert-log.js';
import { ReceivedAdverts } from './received-adverts.js';

const action = fc.constantFrom('put', 'put', 'withdraw', 'ask', 'deliver', 'deliver', 'restart');

test('one answer repairs a copy after lost, repeated and reordered deltas, and restarts', async () => {
  await fc.assert(
    fc.property(fc.array(fc.tuple(action, fc.nat(20)), { size: 'medium' }), (steps) => {
      const copy = new ReceivedAdverts();
      const sent: AdvertMessage[] = [];
      const truth = new Map<string, Advert>();
      let log = new AdvertLog({ epoch: 0, version: 1 });
      for (const [at, [type, value]] of steps.entries()) {
        const target = `dc${value % 4}`;
        const message = sent[value % sent.length];
        if (type === 'ask') sent.push(log.after(copy.cursor));
        if (type === 'deliver' && message !== undefined) copy.take(message);
        if (type === 'put') truth.set(target, { path: [target], costMs: 1, revision: at });
        if (type === 'withdraw') truth.delete(target);
        if (type === 'restart') {
          log = new AdvertLog({ epoch: at + 1, version: 1 });
          truth.clear();
        }
        log.put(target, truth.get(target), log.version + 1);
      }
      copy.take(log.after(copy.cursor));
      expect(new Set(copy.adverts)).toEqual(new Set(truth.values()));
      expect(log.after(copy.cursor)).toMatchObject({ adverts: [], delta: { withdrawn: [] } });
    }),
  );
});

test('a copy that is older than the remembered withdrawals gets the whole list', () => {
  const log = new AdvertLog({ epoch: 1, version: 1 });
  const copy = new ReceivedAdverts();
  for (let at = 0; at < 600; at += 1) {
    log.put(`dc${at}`, { path: [`dc${at}`], costMs: 1 }, log.version + 1);
    if (at === 0) copy.take(log.after(undefined));
    log.put(`dc${at}`, undefined, log.version + 1);
  }
  copy.take(log.after(copy.cursor));
  expect([copy.adverts, log.targets.length]).toEqual([[], 88]);
});

test('an earlier version counts only as the answer to a later one', () => {
  const log = new AdvertLog({ epoch: 1, version: 1 });
  const copy = new ReceivedAdverts();
  const early = log.after(undefined);
  log.put('dc2', { path: ['dc2'], costMs: 1 }, 2);
  copy.take(log.after(undefined));
  expect([copy.take(early), copy.take(early, copy.cursor), copy.adverts]).toEqual([
    false,
    true,
    [],
  ]);
});
