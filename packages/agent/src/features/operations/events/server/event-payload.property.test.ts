import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { UserEvent } from '../user-event.js';
import { decodeEvent, encodeEvent } from './event-payload.js';

const event: UserEvent = {
  id: 'b54fe110-7af5-cafc-d1fb-afc8ba432b1c',
  name: 'deploy',
  payload: Buffer.from('1'),
  nodeFilter: '',
  serviceFilter: 'web',
  tagFilter: '',
  version: 1,
  time: 7,
};

/**
 * The expected bytes of the event. Its fields have the same order and MessagePack types as with
 * HashiCorp's encoder: strings as `str`, bytes as `bin`, and empty fields left out.
 */
const BYTES = Buffer.concat([
  Buffer.from([0x85, 0xa2]),
  Buffer.from('ID'),
  Buffer.from([0xd9, 36]),
  Buffer.from(event.id),
  Buffer.from([0xa1]),
  Buffer.from('n'),
  Buffer.from([0xa6]),
  Buffer.from('deploy'),
  Buffer.from([0xa1]),
  Buffer.from('p'),
  Buffer.from([0xc4, 1]),
  Buffer.from('1'),
  Buffer.from([0xa2]),
  Buffer.from('sf'),
  Buffer.from([0xa3]),
  Buffer.from('web'),
  Buffer.from([0xa1]),
  Buffer.from('v'),
  Buffer.from([1]),
]);

test("an event is encoded as Consul's agents encode it", () => {
  expect(Buffer.from(encodeEvent(event))).toEqual(BYTES);
  expect(decodeEvent(BYTES, 7)).toEqual({ ...event, payload: Uint8Array.of(0x31) });
});

test('every event is read back unchanged', async () => {
  const text = fc.string({ unit: 'grapheme' });
  const events = fc.record({
    id: fc.uuid(),
    name: text,
    payload: fc.uint8Array(),
    nodeFilter: text,
    serviceFilter: text,
    tagFilter: text,
    version: fc.nat(),
    time: fc.constant(3),
  });
  await fc.assert(
    fc.property(events, (sent) => {
      expect(decodeEvent(encodeEvent(sent), 3)).toEqual(sent);
    }),
  );
});

test('any bytes are read or refused without an error', async () => {
  await fc.assert(
    fc.property(fc.uint8Array(), fc.nat(), (bytes, at) => {
      decodeEvent(bytes, 1);
      const damaged = Uint8Array.from(BYTES);
      damaged.set(bytes.subarray(0, 4), at % (BYTES.length - 4));
      decodeEvent(damaged, 1);
    }),
  );
  expect(decodeEvent(new Uint8Array(), 1)).toBeUndefined();
});
