import { TurnQueue } from '@konsul/runtime/internal';
import { expect, test } from 'vitest';
import { kvList } from '../../features/data/kv/endpoints.js';
import type { Answer } from '../answer.js';
import { Call } from '../call.js';
import { HELD_PARTS_BYTES_MAX } from '../call-limits.js';
import type { Endpoint } from '../endpoint.js';
import { ListCalls } from './list-calls.js';

/** Passes on calls that stay unanswered. @returns the bytes of hashes that each was sent with. */
function passOn(hops: readonly { to: string; next: string }[], bytes: number): unknown[] {
  const isUntrusted = (datacenter: string): boolean => datacenter === 'us';
  const lists = new ListCalls({ turns: new TurnQueue(), partWeightMax: 1, isUntrusted });
  const heldParts = new Uint8Array(bytes);
  const sent: unknown[] = [];
  const send = ({ options }: Call): Promise<Answer> =>
    new Promise(() => sent.push(options.heldParts?.length));
  for (const { to, next } of hops) {
    const call = Call.ofRequest(kvList as Endpoint, {}, { datacenter: to });
    const peer = { host: next, port: 8300, datacenter: next };
    void lists.ask(call.with({ heldParts }, 'notice'), { peer, signal: undefined, send });
  }
  return sent;
}

test('hashes do not pass through a relay outside of the region', () => {
  const hops = [
    { to: 'eu-1', next: 'us' },
    { to: 'eu-1', next: 'eu-2' },
    { to: 'us', next: 'us' },
  ];
  expect(passOn(hops, 16)).toEqual([0, 16, 16]);
});

test('hashes do not use up the room of a connection', () => {
  const hop = { to: '', next: 'eu-1' };
  const half = HELD_PARTS_BYTES_MAX / 2;
  expect(passOn([hop, hop, hop], half)).toEqual([half, half, 0]);
});
