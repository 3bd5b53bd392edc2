import { TurnQueue } from '@konsul/runtime/internal';
import { expect, test } from 'vitest';
import { Answer, DECODED_SIZE_FACTOR } from '../answer.js';
import type { Endpoint } from '../endpoint.js';
import { foreignLongAnswer } from '../long-answer.js';
import { readAhead } from './read-ahead.js';

const response = { encode: () => new Uint8Array(0), decode: (bytes: Uint8Array) => [...bytes] };
const endpoint = { response } as unknown as Endpoint;
const METADATA = { index: 1, lastContactMs: 0, isLeaderKnown: true, consistency: 'stale' } as const;

async function readFourBytes(bytesMax: number) {
  const turns = new TurnQueue();
  const stream = { readCount: 0, isClosed: false };
  const messages = async function* () {
    try {
      while (stream.readCount < 4) yield Uint8Array.of(++stream.readCount);
    } finally {
      stream.isClosed = true;
    }
  };
  const sent = Answer.ofParts(endpoint, foreignLongAnswer(response, messages(), turns), METADATA);
  const heldBytesMax = bytesMax * DECODED_SIZE_FACTOR;
  return { stream, answer: await readAhead(endpoint, sent, { heldBytesMax, turns }) };
}

test.each([
  [4, true],
  [3, false],
  [1, false],
])('with room for %i of four bytes, nothing is lost; in memory: %s', async (bytesMax, isKept) => {
  const { answer } = await readFourBytes(bytesMax);
  expect([answer.isInMemory, await answer.value()]).toEqual([isKept, [1, 2, 3, 4]]);
});

test('reading stops at the limit, and a caller that leaves ends the stream', async () => {
  const { stream, answer } = await readFourBytes(1);
  for await (const _ of answer.messages()) break;
  expect(stream).toEqual({ readCount: 2, isClosed: true });
});
