import { inspect } from 'node:util';
import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { defineMethod } from './typed-method.js';

const method = defineMethod({ name: 'm' });
const plain = defineMethod({ name: 'm', codec: 'json' });
const EMPTIED: [string, unknown][] = [
  ['Map', new Map([['secret', 1]])],
  ['Set', new Set(['secret'])],
  ['Set', runInNewContext('new Set(["secret"])')],
  ['Promise', Promise.resolve('secret')],
];

async function bytesOfAnswer(answer: unknown, defined = method): Promise<Uint8Array> {
  const [, serve] = defined.handle(() => answer);
  return (await serve(undefined as never, new Uint8Array(0))) as Uint8Array;
}

async function sent(answer: unknown): Promise<Record<string, unknown>> {
  return (await method.decodeAnswer(await bytesOfAnswer(answer))) as Record<string, unknown>;
}

test.each(EMPTIED)('a request with a %s fails before it is sent', (kind, part) => {
  expect(() => method.encodeRequest({ list: [part] })).toThrow(
    expect.objectContaining({
      code: 'INVALID_BODY',
      mayHaveRun: false,
      message: expect.stringContaining(`it holds a ${kind}, which JSON empties`),
    }),
  );
});

test.each(EMPTIED)('a %s in an answer throws when it is used', async (kind, part) => {
  const answer = await sent({ part, count: 1, empty: {} });
  expect([answer['count'], answer['empty']]).toEqual([1, {}]);
  const uses: ((part: Set<unknown>) => unknown)[] = [
    (it) => it.size,
    (it) => [...it],
    (it) => 'a' in it,
    (it) => Object.hasOwn(it, 'a'),
    Object.keys,
    JSON.stringify,
  ];
  for (const use of uses)
    expect(() => use(answer['part'] as Set<unknown>)).toThrow(`the answer of m held a ${kind}`);
});

test('an answer that nobody reads passes, also through another handler, and shows no content', async () => {
  const cache = new Map([['secret', 1]]);
  expect(String(await bytesOfAnswer(cache))).not.toContain('secret');
  const answer = await sent(await sent(cache));
  expect(() => inspect(answer)).not.toThrow();
  expect(() => answer['size']).toThrow('held a Map');
});

test('a caller that knows no marks reads an empty object', async () => {
  expect(JSON.parse(String(await bytesOfAnswer([new Map(), new Set()])))).toEqual([{}, {}]);
});

test('no value imitates a mark', async () => {
  const text = String(await bytesOfAnswer(new Map()));
  const answer = await sent({
    text,
    [text]: {},
    map: new Map(),
    paths: ['/Map', '\\/Map', '"\\/Map"'],
  });
  expect([answer['text'], answer[text]]).toEqual([text, {}]);
  expect(answer['paths']).toEqual(['/Map', '\\/Map', '"\\/Map"']);
});

test('a Map with toJSON is sent as its result', async () => {
  const value = [Object.assign(new Map(), { toJSON: () => 'entries' }), {}];
  expect(String(method.encodeRequest(value))).toBe('["entries",{}]');
  expect(await sent(value)).toEqual(['entries', {}]);
});

test("with codec: 'json', such values arrive empty", async () => {
  expect(String(plain.encodeRequest(new Set([1])))).toBe('{}');
  expect(String(await bytesOfAnswer(new Set([1]), plain))).toBe('{}');
  expect(await plain.decodeAnswer(await bytesOfAnswer(new Set([1])))).toEqual({});
});
