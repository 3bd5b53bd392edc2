import type { WriteOperation } from '@konsul/replicator';
import { seededRng, silentMetrics, systemClock } from '@konsul/runtime';
import { beforeEach, expect, test } from 'vitest';
import { sentRequest } from '../../../../../test/support/global-requests.js';
import { StateLog } from '../../../../../test/support/state-log.js';
import { RequestError } from '../../../../request/request-error.js';
import { kvApply } from '../../../data/kv/endpoints.js';
import type { GlobalWriteResult } from '../messages.js';
import { NOT_EXECUTING } from '../requests/endpoint.js';
import { setMark } from '../requests/execution-mark.js';
import { globalRequestCodec } from '../requests/messages.js';
import { roleOf } from '../table.js';
import { GlobalWriter } from './global-writer.js';
import { executeRequest } from './request-executor.js';
import { RequestSender, type RequestSenderOptions } from './request-sender.js';

const UNMARKED: GlobalWriteResult = { refusal: NOT_EXECUTING, run: '', index: 0 };
const set = { type: 'kv-set', key: 'global/a', value: new Uint8Array(1), flags: 0n } as const;

let log: StateLog;
/** The failures of the next requests. */
let failures: (Error | GlobalWriteResult)[];
let itemWrites: (readonly WriteOperation[])[];
let refusal: string;

beforeEach(() => {
  log = new StateLog();
  log.act({ type: 'found', secret: 'f' });
  log.act({ type: 'write', claim: undefined, id: undefined, operations: [setMark] });
  [failures, itemWrites, refusal] = [[], [], ''];
});

function createSender(): RequestSender {
  const writer = new GlobalWriter({
    store: { state: roleOf(log.state) },
    clock: systemClock,
    rng: seededRng(1),
    holdTimeoutMs: 60_000,
    async send({ operations }): Promise<GlobalWriteResult> {
      itemWrites.push(operations);
      return { refusal, run: 'r', index: 1 };
    },
    whenHeld: async () => true,
  });
  return new RequestSender({
    context: { config: { datacenter: 'dc2' }, clock: systemClock, metrics: silentMetrics },
    holder: log,
    gates: [],
    checks: { durabilityOf: () => 'never' },
    writer,
    exchange: {
      async carry() {
        const failure = failures.shift();
        if (failure instanceof Error) throw failure;
        return failure;
      },
    },
  } as unknown as RequestSenderOptions);
}

test('a request that the primary does not execute is sent as a write of items', async () => {
  failures = [UNMARKED, UNMARKED];
  const sender = createSender();
  for (const _ of [1, 2]) {
    expect(await sender.write(kvApply, set, { token: '' })).toMatchObject({ answer: true });
  }
  expect(itemWrites).toMatchObject([[{ key: 'global/a' }], [{ key: 'global/a' }]]);
});

test('a request whose answer was lost is never sent as a write of items', async () => {
  failures = [new RequestError('UNKNOWN_OUTCOME', 'lost'), UNMARKED];
  const writing = createSender().write(kvApply, set, { token: '' });
  await expect(writing).rejects.toMatchObject({ code: 'UNKNOWN_OUTCOME' });
  expect(itemWrites).toEqual([]);
});

test('in the fallback, a check-and-set that is overtaken every time answers false', async () => {
  [failures, refusal] = [[UNMARKED], 'conflict'];
  const creation = { ...set, type: 'kv-cas', expectedIndex: 0 } as const;
  expect(await createSender().write(kvApply, creation, { token: '' })).toMatchObject({
    answer: false,
  });
});

test('the primary refuses a request with a field that it does not know', async () => {
  const sent = sentRequest(kvApply, set, { state: log.state, id: 'a' });
  const withField = (bytes: Uint8Array): Uint8Array =>
    Buffer.concat([bytes, Buffer.from([0x78, 1])]);
  const propose = () => Promise.reject(new Error('proposed'));
  const options = { datacenter: 'dc1', holder: log, clock: systemClock, gates: [], propose };
  const execute = (bytes: Uint8Array) =>
    executeRequest(options, bytes, { token: '', datacenter: 'dc2' });
  await expect(execute(globalRequestCodec.encode(sent))).rejects.toThrow('proposed');
  for (const bytes of [
    withField(globalRequestCodec.encode(sent)),
    globalRequestCodec.encode({ ...sent, request: withField(sent.request) }),
    globalRequestCodec.encode({ ...sent, endpoint: 'KVS.Later' }),
  ]) {
    await expect(execute(bytes)).rejects.toThrow('cannot read all of the request');
  }
});
