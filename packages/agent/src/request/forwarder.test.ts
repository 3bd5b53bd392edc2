import { RouterError } from '@konsul/federation-router';
import { seededRng } from '@konsul/runtime';
import { VirtualClock } from '@konsul/simulation';
import { expect, test } from 'vitest';
import { kvGet } from '../features/data/kv/endpoints.js';
import { Call } from './call.js';
import { Forwarder, type ForwarderOptions } from './forwarder.js';
import { longestWaitMs } from './wait-time.js';

const HOLD_TIMEOUT_MS = 7000;

test.each([1000, 5000, 50_000])(
  'a query with a wait of %i ms that reaches no server fails within its wait and the hold timeout',
  async (waitMs) => {
    const clock = new VirtualClock();
    const findRoute = (): never => {
      throw new RouterError('DATACENTER_UNREACHABLE', 'all servers are silent');
    };
    const forwarder = new Forwarder({
      datacenter: 'dc1',
      router: { findRoute },
      holdTimeoutMs: HOLD_TIMEOUT_MS,
      clock,
      rng: seededRng(1),
    } as unknown as ForwarderOptions);
    const codes: string[] = [];
    for (let count = 0; count < 20; count += 1) {
      const call = Call.ofRequest(kvGet, { key: 'a' }, { minIndex: 1, waitMs });
      forwarder.toAnyServer(call).catch(({ code }) => codes.push(code));
    }
    do await new Promise(setImmediate);
    while (clock.runNext());
    expect(codes).toEqual(Array(20).fill('DATACENTER_UNREACHABLE'));
    expect(clock.nowMs()).toBeLessThanOrEqual(longestWaitMs(waitMs) + HOLD_TIMEOUT_MS);
  },
);
