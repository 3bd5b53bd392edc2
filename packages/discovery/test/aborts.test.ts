import { seededRng } from '@konsul/runtime';
import { VirtualClock } from '@konsul/simulation';
import { request } from 'undici';
import { expect, onTestFinished, test } from 'vitest';
import { createServiceDispatcher } from '../src/fetch/index.js';
import { FakeAgent, startHangingInstance, startInstance } from './fake-agent.js';
import { forbidLookups } from './forbid-lookups.js';

forbidLookups();
const agent = new FakeAgent();
const address = await agent.start();
const [good, hanging] = [await startInstance('good'), await startHangingInstance()];
const TIMEOUT = new DOMException('too late', 'TimeoutError');

/** Returns a function that makes calls, and counts those that hang. It aborts each with the reason. */
function caller(datacenterOfGood: string): (count: number, reason: unknown) => Promise<number> {
  agent.setInstances(
    { datacenter: 'dc1', port: hanging.port },
    { datacenter: datacenterOfGood, port: good.port },
  );
  const options = { agent: address, clock: new VirtualClock(), rng: seededRng(1) };
  const dispatcher = createServiceDispatcher(options);
  onTestFinished(() => dispatcher.close());
  return async (count, reason) => {
    let hungCount = 0;
    for (let call = 0; call < count; call += 1) {
      const aborting = new AbortController();
      hanging.server.removeAllListeners('request').on('request', () => aborting.abort(reason));
      await fetch('http://web.service.global.consul/', {
        dispatcher,
        signal: aborting.signal,
      }).then(
        (response) => response.text(),
        () => (hungCount += 1),
      );
    }
    return hungCount;
  };
}

test('an instance is avoided after a timeout', async () => {
  expect(await caller('dc1')(30, TIMEOUT)).toBe(1);
});

test('a datacenter that hangs loses its calls after five timeouts', async () => {
  expect(await caller('dc2')(30, TIMEOUT)).toBe(5);
});

test('another abort counts neither as a failure nor as a success', async () => {
  const call = caller('dc2');
  expect(await call(4, TIMEOUT)).toBe(4);
  expect(await call(10, undefined)).toBe(10);
  expect(await call(10, TIMEOUT)).toBe(1);
});

// A datacenter that drops packets uses up the caller's time, and the next instance gets the request.
test('an instance is not blamed for a request that has timed out before it was sent', async () => {
  const far = await startInstance('far');
  agent.setInstances({ datacenter: 'dc1', port: good.port }, { datacenter: 'dc2', port: far.port });
  await using dispatcher = createServiceDispatcher({
    agent: address,
    clock: new VirtualClock(),
    breaker: { failureCountMax: 1 },
  });
  const url = 'http://web.service.global.consul/';
  await expect(request(url, { dispatcher, signal: AbortSignal.abort(TIMEOUT) })).rejects.toThrow();
  expect(await (await request(url, { dispatcher })).body.text()).toBe('good');
});
