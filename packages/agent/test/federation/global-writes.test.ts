import { describe, expect, test } from 'vitest';
import { type DatacenterCalls, inFederation, kvOperation, WRITE_PATHS } from './simulated-calls.js';

interface TxnAnswer {
  readonly Results: readonly { readonly KV: { readonly ModifyIndex: number } }[];
}

const numbers = (count: number): number[] => Array.from({ length: count }, (_, at) => at);
const exact = (source: string): string =>
  `connect/intentions/exact?source=${source}&destination=db`;

describe.each(WRITE_PATHS)('on the %s path', (path) => {
  test("the index that a transaction returns never stands for another caller's value", () =>
    inFederation({ path }, async ({ dc1, dc2 }) => {
      const set = async (calls: DatacenterCalls, value: string) => {
        const { Results } = await calls.ok<TxnAnswer>('PUT txn', [
          kvOperation('set', 'global/k', { value }),
        ]);
        return { calls, value, index: Results[0]?.KV.ModifyIndex ?? 0 };
      };
      for (const calls of [dc1, dc2]) {
        const written = await Promise.all(
          numbers(8).map((at) => set(calls, `${calls.name}-${at}`)),
        );
        const shown = await calls.key('global/k');
        const valid = written.filter(({ index }) => index === shown?.index);
        expect(valid.map(({ value }) => value)).toEqual([shown?.value]);
        expect(written.map(({ index }) => index)).not.toContain(0);
      }
    }));

  test('an undo to a revision that an outdated copy still shows is written', () =>
    inFederation({ path }, async ({ dc1, dc2, federation, whileDc2Lags }) => {
      await dc2.ok('PUT kv/global/k', 'first');
      await dc2.ok('PUT kv/global/k', 'good');
      const { undo } = await whileDc2Lags(async () => {
        await dc1.ok('PUT kv/global/k', 'bad');
        const undo = dc2.ok('PUT global/undo/global/k?to=2');
        await federation.sleep(100);
        return { undo };
      });
      expect(await undo).toEqual({ Restored: 2, Changed: true });
      for (const calls of [dc1, dc2])
        expect(await calls.key('global/k')).toMatchObject({ value: 'good' });
    }));

  test("an undo never reverts a change that the caller's datacenter has not shown", () =>
    inFederation({ path }, async ({ dc1, dc2, federation, whileDc2Lags }) => {
      await dc2.ok('PUT kv/global/k', 'first');
      await dc2.ok('PUT kv/global/k', 'seen');
      const { undo } = await whileDc2Lags(async () => {
        await dc1.ok('PUT kv/global/k', 'unseen');
        const undo = dc2.ask('PUT global/undo/global/k');
        await federation.sleep(100);
        return { undo };
      });
      expect(await undo).toMatchObject({ status: 409 });
      expect(await dc2.key('global/k')).toMatchObject({ value: 'unseen' });
    }));

  test('ten writers at a time in the primary store 60 intentions for one destination', () =>
    inFederation({ path }, async ({ dc1 }) => {
      const write = async (writer: number): Promise<void> => {
        for (const round of numbers(6))
          await dc1.ok(`PUT ${exact(`s${writer}-${round}`)}`, { Action: 'allow' });
      };
      await Promise.all(numbers(10).map(write));
      expect(Object.keys(await dc1.intentions('db'))).toHaveLength(60);
    }));

  test("a failed index check names indexes of the caller's datacenter", () =>
    inFederation({ path }, async ({ dc1, dc2 }) => {
      for (const at of numbers(20)) await dc1.ok(`PUT kv/local/${at}`, '');
      await dc2.ok('PUT kv/global/k', 'v');
      const index = (await dc2.key('global/k'))?.index;
      const check = kvOperation('check-index', 'global/k', { index: 5 });
      const { status, text } = await dc2.ask('PUT txn', [
        check,
        kvOperation('set', 'global/other'),
      ]);
      expect(status).toBe(409);
      expect(text).toContain(`current modify index ${index} != 5`);
    }));

  test("the primary's leader deletes an expired token in all datacenters", () =>
    inFederation({ path }, async ({ dc2, federation, until }) => {
      const { AccessorID } = await dc2.ok<{ AccessorID: string }>('PUT acl/token', {
        ExpirationTTL: '1m',
      });
      await federation.sleep(60_000);
      const history = `GET global/history/acl-token/${AccessorID}`;
      await until(async () => (await dc2.ok<unknown[]>(history)).length === 3);
    }));

  test('a write of the same value wakes no reader', () =>
    inFederation({ path }, async ({ dc1, dc2 }) => {
      await dc2.ok('PUT kv/global/k', 'v');
      const before = await Promise.all([dc1, dc2].map((calls) => calls.key('global/k')));
      await dc2.ok('PUT kv/global/k', 'v');
      expect(await Promise.all([dc1, dc2].map((calls) => calls.key('global/k')))).toEqual(before);
    }));
});

describe('a primary that executes requests', () => {
  test('refuses an index from before a key was deleted and created again with the same bytes', () =>
    inFederation({}, async ({ dc1, dc2, until, whileDc2Lags }) => {
      await dc2.ok('PUT kv/global/lock', 'held');
      const old = await dc2.key('global/lock');
      await whileDc2Lags(async () => {
        // This write takes the answer for which dc2 is waiting, so the next two arrive together.
        await dc1.ok('PUT kv/global/other', '');
        await dc1.ok('DELETE kv/global/lock');
        await dc1.ok('PUT kv/global/lock?cas=0', 'held');
        await dc1.ok('PUT kv/global/last', '');
      });
      await until(async () => (await dc2.key('global/last')) !== undefined);
      expect(await dc2.ok(`DELETE kv/global/lock?cas=${old?.index}`)).toBe(false);
      const renewed = await dc2.key('global/lock');
      expect(await dc2.ok(`DELETE kv/global/lock?cas=${renewed?.index}`)).toBe(true);
    }));

  test.each([
    ['policy', 'policies', { Name: 'same' }],
    ['role', 'roles', { Name: 'same' }],
    ['token', 'tokens', { Description: 'same', SecretID: '99999999-1111-4111-8111-111111111111' }],
  ])('gives the name or secret of a %s to one of two datacenters', (kind, list, body) =>
    inFederation({}, async ({ dc1, dc2 }) => {
      const answers = await Promise.all(
        [dc2, dc1].map((calls) => calls.ask(`PUT acl/${kind}`, body)),
      );
      expect(answers.filter(({ status }) => status !== 200).map(({ text }) => text)).toEqual([
        expect.stringContaining('already'),
      ]);
      // The loser's datacenter shows the winner as soon as it has the refusal.
      const all = await dc2.ok<{ Name?: string; Description: string }[]>(`GET acl/${list}`);
      expect(all.filter((one) => (one.Name ?? one.Description) === 'same')).toHaveLength(1);
    }),
  );

  test.each([
    ['PUT', (source: string) => [`PUT ${exact(source)}`, { Action: 'allow' }] as const],
    [
      'PUT with cas=0',
      (source: string) => [`PUT ${exact(source)}&cas=0`, { Action: 'allow' }] as const,
    ],
    [
      'POST',
      (SourceName: string) =>
        [
          'POST connect/intentions',
          { SourceName, DestinationName: 'db', Action: 'allow' },
        ] as const,
    ],
  ])('fails none of 64 writers that add intentions to one destination by %s', (_, requestFor) =>
    inFederation({ clientCount: 1 }, async ({ dc1, dc2, until }) => {
      const write = async (writer: number): Promise<void> => {
        for (const round of numbers(2)) {
          const [line, body] = requestFor(`s${writer}-${round}`);
          expect(await (writer % 2 === 0 ? dc1 : dc2).ok(line, body)).not.toBe(false);
        }
      };
      await Promise.all(numbers(64).map(write));
      expect(Object.keys(await dc1.intentions('db'))).toHaveLength(128);
      await until(async () => Object.keys(await dc2.intentions('db')).length === 128);
    }),
  );

  test("answers a failed check-and-set once the caller's datacenter shows the reason", () =>
    inFederation({}, async ({ dc1, dc2 }) => {
      await dc2.ok('PUT kv/global/k', 'old');
      const old = await dc2.key('global/k');
      await dc1.ok('PUT kv/global/other', '');
      await dc1.ok('PUT kv/global/k', 'new');
      expect(await dc2.ok(`PUT kv/global/k?cas=${old?.index}`, 'mine')).toBe(false);
      expect(await dc2.key('global/k')).toMatchObject({ value: 'new' });
    }));

  test('returns a usable index from a transaction that locks a key and repeats another value', () =>
    inFederation({}, async ({ dc1 }) => {
      await dc1.ok('PUT kv/global/k', 'same');
      const { ID } = await dc1.ok<{ ID: string }>('PUT session/create', { NodeChecks: [] });
      const lock = { KV: { Verb: 'lock', Key: 'global/lock', Session: ID } };
      const set = kvOperation('set', 'global/k', { value: 'same' });
      const { Results } = await dc1.ok<TxnAnswer>('PUT txn', [lock, set]);
      expect(await dc1.ok(`PUT kv/global/k?cas=${Results[1]?.KV.ModifyIndex}`, 'next')).toBe(true);
    }));
});
