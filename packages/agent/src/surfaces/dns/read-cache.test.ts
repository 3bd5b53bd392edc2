import { expect, test, vi } from 'vitest';
import { kvKeys } from '../../features/data/kv/endpoints.js';
import { RequestError } from '../../request/request-error.js';
import type { ReadAnswer, ReadOptions, Requester } from '../../request/requester.js';
import { ReadCache } from './read-cache.js';

type Content = Partial<ReadAnswer<string[]>>;

const LARGE: Content = { value: ['x'.repeat(100_000)] };
const rest = {
  async *[Symbol.asyncIterator]() {
    yield ['b'];
  },
};

/** Reads in another datacenter, which give no validator. The index of an answer numbers its read. */
class FarReads {
  count = -2;
  readonly onRead = vi.fn<() => unknown>();
  readonly #cache: ReadCache;

  constructor(content: Content) {
    const read = async (): Promise<Content> => {
      this.count += 1;
      const index = this.count;
      await new Promise(setImmediate);
      await this.onRead();
      return { index, ...content };
    };
    this.#cache = new ReadCache({ read } as unknown as Requester, 1e7);
  }

  /** Begins after two reads, from which the cache knows the size of the answer. */
  static async of(content: Content): Promise<FarReads> {
    const reads = new FarReads(content);
    while (reads.count < 0) await reads.ask();
    return reads;
  }

  /** @returns the index, or the code of the error. */
  ask(options: ReadOptions = {}): Promise<unknown> {
    return this.#cache
      .read(kvKeys, { prefix: '', separator: '' }, { datacenter: 'dc2', ...options })
      .then(
        ({ answer }) => answer.index,
        ({ code }) => code,
      );
  }

  askFour(second: ReadOptions = {}): Promise<unknown[]> {
    return Promise.all([this.ask(), this.ask(second), this.ask(), this.ask()]);
  }
}

test.each([
  ['a large answer', [1, 2, 2, 2], LARGE],
  ['shared parts', [1, 2, 2, 2], { value: ['a'], rest, sharedWeight: 100_000 }],
  ['a small answer', [1, 2, 3, 4], { value: ['a'] }],
  ['a stream', [1, 2, 3, 4], { ...LARGE, rest }],
])('four lookups of %s in another datacenter get the reads %j', async (_, expected, content) => {
  expect(await (await FarReads.of(content)).askFour()).toEqual(expected);
});

test.each([
  ['NO_LEADER', 2],
  ['RATE_LIMITED', 4],
] as const)('four lookups that fail with %s make %i reads', async (code, count) => {
  const reads = await FarReads.of(LARGE);
  reads.onRead.mockRejectedValue(new RequestError(code, ''));
  expect(await reads.askFour()).toEqual([code, code, code, code]);
  expect(reads.count).toBe(count);
});

test('if the caller of a shared read leaves, the others share another', async () => {
  const reads = await FarReads.of(LARGE);
  const caller = new AbortController();
  reads.onRead.mockReturnValueOnce(undefined).mockImplementationOnce(() => {
    caller.abort();
    throw new RequestError('CANCELLED', '');
  });
  expect(await reads.askFour({ signal: caller.signal })).toEqual([1, 'CANCELLED', 3, 3]);
});

test('a caller that leaves does not wait for the read of another', async () => {
  const reads = await FarReads.of(LARGE);
  const caller = new AbortController();
  reads.onRead.mockImplementation(() => new Promise(() => caller.abort()));
  void reads.ask();
  expect(await reads.ask({ signal: caller.signal })).toBe('CANCELLED');
});
