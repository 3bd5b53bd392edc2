import { RouterError } from '@konsul/federation-router';
import { methodError, RpcError } from '@konsul/rpc';
import { VirtualClock } from '@konsul/simulation';
import { beforeEach, describe, expect, test } from 'vitest';
import { Answer } from '../../../../request/answer.js';
import { Call } from '../../../../request/call.js';
import type { Endpoint } from '../../../../request/endpoint.js';
import type { RequestError } from '../../../../request/request-error.js';
import { kvApply, kvGet } from '../../../data/kv/endpoints.js';
import { FarCalls } from './far-calls.js';
import type { Relays } from './relays.js';

const noLink = new RouterError('NO_PATH_TO_DATACENTER', 'no area');
const allSilent = new RouterError('DATACENTER_UNREACHABLE', 'no server');
const lost = new RpcError('CONNECTION_CLOSED', 'reset', { mayHaveRun: true });
const denied = methodError('NO_PATH_TO_DATACENTER', 'not from here', { isNotRun: true });

let clock: VirtualClock;
/**
 * The error with which calls to each datacenter fail. Calls to datacenters without an entry
 * succeed.
 */
let failures: Map<string, Error>;
let asked: string[];
let relays: string[];
let isExpected: boolean;
let isStopped: boolean;
let notifyNews: () => void;

beforeEach(() => {
  clock = new VirtualClock();
  failures = new Map([['dc3', noLink]]);
  asked = [];
  relays = ['hub', 'hub2'];
  isExpected = false;
  isStopped = false;
  notifyNews = () => undefined;
});

function callOf(endpoint: unknown, route?: readonly string[]): Call {
  const metadata = { datacenter: 'dc3', token: '', consistency: 'default', minIndex: 0 } as const;
  const envelope = { endpoint: '', waitMs: 0, maxStaleMs: 0, body: new Uint8Array(), ...metadata };
  return Call.ofEnvelope(endpoint as Endpoint, route ? { ...envelope, route } : envelope, {
    signal: undefined,
    longAnswerUse: 'whole',
  });
}

const known: Relays = {
  pathsTo: () => [],
  isInWanPool: () => false,
  relaysTo: (_, passed) =>
    relays
      .filter((datacenter) => !passed.includes(datacenter))
      .map((datacenter) => ({ datacenter, hasRoute: (name) => name === `s1.${datacenter}` })),
  mayRelay: () => true,
  isExpected: () => isExpected,
  isStopped: () => isStopped,
  wasRelayed: () => false,
  mayExist: () => false,
  failuresOf: (datacenter) =>
    datacenter === 'hub2'
      ? [{ server: 's1.hub2', reason: 'connection refused', linkCause: 'refused' }]
      : [],
  onChanged(listener) {
    notifyNews = listener;
    return () => undefined;
  },
  noteCall: () => undefined,
};

async function send(call: Call): Promise<Answer | RequestError> {
  const calls = new FarCalls({
    relays: known,
    clock,
    toServers: ({ endpoint }, datacenter) => {
      asked.push(datacenter);
      const failure = failures.get(datacenter);
      if (failure !== undefined) return Promise.reject(failure);
      const metadata = { index: 1, lastContactMs: 0, isLeaderKnown: true } as const;
      return Promise.resolve(
        Answer.ofValue(endpoint, true, { ...metadata, consistency: 'default' }),
      );
    },
  });
  let result: Answer | RequestError | undefined;
  calls.send(call, 'dc3').then(
    (answer) => {
      result = answer;
    },
    (error: RequestError) => {
      result = error;
    },
  );
  for (;;) {
    for (let turn = 0; turn < 20; turn += 1) await Promise.resolve();
    if (result !== undefined) return result;
    if (!clock.runNext()) throw new Error('the call does not end');
  }
}

describe('a call to another datacenter', () => {
  test('takes the own link if there is one, and otherwise the first relay', async () => {
    expect(await send(callOf(kvGet))).toMatchObject({ metadata: { route: ['hub'] } });
    expect(asked).toEqual(['dc3', 'hub']);
    failures.clear();
    expect(await send(callOf(kvGet))).toMatchObject({ metadata: { route: ['dc3'] } });
  });

  test('goes on by the next way if it was not begun, a write too', async () => {
    failures.set('hub', denied);
    expect(await send(callOf(kvApply))).toMatchObject({ metadata: { route: ['hub2'] } });
    expect(asked).toEqual(['dc3', 'hub', 'hub2']);
  });

  test('that was lost goes on only if it is a read', async () => {
    failures.set('hub', lost);
    expect(await send(callOf(kvGet))).toMatchObject({ metadata: { route: ['hub2'] } });
    asked = [];
    expect(await send(callOf(kvApply))).toMatchObject({ code: 'UNKNOWN_OUTCOME' });
    expect(asked).toEqual(['dc3', 'hub']);
    failures.set('hub', methodError('UNKNOWN_OUTCOME', 'lost behind the hub'));
    expect(await send(callOf(kvApply))).toMatchObject({ code: 'UNKNOWN_OUTCOME' });
    expect(await send(callOf(kvGet))).toMatchObject({ metadata: { route: ['hub2'] } });
  });

  test('ends with the answer of the datacenter, even if that is an error', async () => {
    failures.set('hub', methodError('DENIED', 'Permission denied'));
    expect(await send(callOf(kvGet))).toMatchObject({ code: 'DENIED' });
    expect(asked).toEqual(['dc3', 'hub']);
  });

  test('keeps the route in an answer only if it is valid', () => {
    const metadata = { index: 1, lastContactMs: 0, isLeaderKnown: true } as const;
    const routeOf = (route: readonly string[]) =>
      Answer.ofValue(kvGet as Endpoint, [], { ...metadata, consistency: 'default', route }).through(
        'hub',
      ).metadata.route;
    expect(routeOf(['dc3'])).toEqual(['hub', 'dc3']);
    expect(routeOf(['dc3\r\nSet-Cookie: a'])).toEqual(['hub']);
    expect(routeOf(Array.from({ length: 1000 }, (_, at) => `dc${at}`))).toEqual(['hub']);
  });

  test('does not return to a datacenter that it has passed', async () => {
    expect(await send(callOf(kvGet, ['hub']))).toMatchObject({ metadata: { route: ['hub2'] } });
  });

  test('names every way that failed', async () => {
    failures.set('hub', denied);
    failures.set('hub2', allSilent);
    expect(await send(callOf(kvGet))).toMatchObject({
      code: 'NO_PATH_TO_DATACENTER',
      routeFailures: [
        { type: 'no-link', datacenter: 'dc3' },
        {
          type: 'relay-refuses',
          datacenter: 'hub',
          reason: 'rpc error making call: not from here',
        },
        {
          type: 'silent',
          datacenter: 'hub2',
          reason:
            'Remote DC has no server currently reachable: "hub2" (s1.hub2: connection refused)',
        },
      ],
    });
  });

  test('names the cause in a code only to the datacenter for which it is relayed', async () => {
    relays = ['hub2'];
    failures.set('hub2', allSilent);
    expect(await send(callOf(kvGet, ['hub']))).toMatchObject({ linkCause: 'refused' });
    expect(await send(callOf(kvGet))).toMatchObject({ linkCause: undefined });
  });

  test('waits unsent if the datacenter was there a moment ago', async () => {
    relays = [];
    isExpected = true;
    clock.schedule(1234, () => {
      failures.clear();
      notifyNews();
    });
    expect(await send(callOf(kvApply))).toMatchObject({ metadata: { route: ['dc3'] } });
    expect(clock.nowMs()).toBe(1234);
  });

  test('is refused at once by a server that stops, so that a client agent asks another', async () => {
    relays = [];
    isExpected = true;
    isStopped = true;
    const refusal = await send(callOf(kvApply));
    expect([refusal, clock.nowMs()]).toMatchObject([{ code: 'NOT_READY' }, 0]);
    expect(await send(callOf(kvApply, ['dc1']))).toMatchObject({ code: 'DATACENTER_UNREACHABLE' });
  });

  test('waits for four seconds at most, and not at all in a relay', async () => {
    relays = [];
    isExpected = true;
    expect(await send(callOf(kvGet, ['dc1']))).toMatchObject({ code: 'DATACENTER_UNREACHABLE' });
    expect(clock.nowMs()).toBe(0);
    expect(await send(callOf(kvGet))).toMatchObject({ code: 'NO_PATH_TO_DATACENTER' });
    expect(clock.nowMs()).toBeGreaterThanOrEqual(4000);
    expect(clock.nowMs()).toBeLessThanOrEqual(4500);
  });
});
