import type { Claim } from '@konsul/replicator/core';
import { isSameClaim } from '@konsul/replicator/internal';
import { randomBelow } from '@konsul/runtime/internal';
import { type Call, isDone, isDurable, outcomeOf, toBase64 } from '../call.js';
import { PRESENT_OR_LISTED, REFUSED_IS_VOID } from '../checks/promises.js';
import type { Client } from '../client.js';
import { LOSSES } from '../timeline.js';
import type { Ending, Violation, Workload, WorkloadContext } from '../workload.js';
import type { Observer } from './observer.js';
import { LOSES_LITTLE, NO_LATE_ANSWER, STAYS_COPIED, STAYS_DURABLE } from './promises.js';

/** Longer than an agent holds a write that waits for an election. */
const TIMEOUT_MS = 20_000;
/** All datacenters compete for the same key during this time. */
const SLOT_MS = 1500;
const KEPT_MS_MAX = 3000;
/** Together these exceed one answer to a pull. */
const BULK = { transactions: 3, keys: 40, value: 'x'.repeat(5000) };
/** The longest time that an answer needs from a server that runs to its client. */
const ANSWER_MS = 50;
/** Five seconds, and the step in which the primary times its writes. */
const LOST_SPAN_MS = 5200;

/** The errors after which, by the reference of the HTTP API, a write has not happened. */
const VOID_CODES = ['NOT_READY', 'NO_LEADER', 'NO_PATH_TO_DATACENTER', 'DATACENTER_UNREACHABLE'];

interface Write {
  readonly key: string;
  /** Undefined for a deletion. */
  readonly value: string | undefined;
  readonly call: Call;
  /** No claim higher than this one can have executed the write. */
  readonly claim?: Claim | undefined;
}

/** Each datacenter makes default and durable writes, and does not wait for their answers. */
export function mixedWrites(observer: Observer): Workload {
  return {
    name: 'writes',
    async run(context) {
      const writers = context.datacenters.map((name) => writeFrom(context, observer, name));
      return checkOf((await Promise.all(writers)).flat(), context, observer);
    },
  };
}

/** The primary writes so much that a datacenter which misses it catches up in several parts. */
export function bulkWrites(observer: Observer): Workload {
  return {
    name: 'bulk',
    async run(context) {
      const client = context.client('bulk', observer.primary);
      const prefix = `global/bulk/${context.nowMs().toFixed(0)}`;
      const writes: Write[] = [];
      for (let count = 0; count < BULK.transactions; count += 1) {
        const keys = Array.from({ length: BULK.keys }, (_, at) => `${prefix}/${count}/${at}`);
        const Value = toBase64(BULK.value);
        const body = keys.map((Key) => ({ KV: { Verb: 'set', Key, Value } }));
        const call = await client.put('/v1/txn?durable', body, { timeoutMs: TIMEOUT_MS });
        context.count(`transactions ${outcomeOf(call)}`);
        writes.push(...keys.map((key) => ({ key, value: BULK.value, call })));
        if (!isDone(call)) break;
      }
      return checkOf(writes, context, observer);
    },
  };
}

async function writeFrom(
  context: WorkloadContext,
  observer: Observer,
  datacenter: string,
): Promise<Write[]> {
  const writes: Promise<Write>[] = [];
  const send = (client: Client, key: string, query: string, value?: string): Promise<Write> =>
    client
      .call(value === undefined ? 'DELETE' : 'PUT', `/v1/kv/${key}${query}`, {
        body: value,
        timeoutMs: TIMEOUT_MS,
      })
      .then(async (call) => {
        const kind = `${query === '' ? 'default' : 'durable'} ${value ? 'writes' : 'deletions'}`;
        context.count(`${kind} ${outcomeOf(call)}`);
        const isTimed = query === '' && isDone(call);
        return {
          key,
          value,
          call,
          claim: isTimed ? await observer.claimAt(client.agent) : undefined,
        };
      });
  while (!context.isOver()) {
    const client = context.client('writer', datacenter);
    const value = `${datacenter}-${writes.length}`;
    // No key is the beginning of another, since disks are searched for them.
    const key = `global/writes/${value}.`;
    const slot = `global/slots/${Math.floor(context.nowMs() / SLOT_MS)}.`;
    const choice = randomBelow(context.rng, 8);
    if (choice < 4) writes.push(send(client, key, '', value));
    else if (choice < 6) writes.push(send(client, slot, '?durable&cas=0', value));
    else {
      const write = send(client, key, '?durable', value);
      // A fault between the write and its deletion leaves some datacenters with the key.
      const keptMs = choice === 7 ? randomBelow(context.rng, KEPT_MS_MAX) : undefined;
      writes.push(
        write.then(async (done) => {
          if (keptMs === undefined || !isDone(done.call)) return done;
          await context.sleep(keptMs);
          return await send(client, key, '?durable');
        }),
      );
    }
    // Only the primary's own writes are acknowledged while it is cut off, so it writes the most.
    await (datacenter === observer.primary ? context.sleep(100, 500) : context.sleep(400, 1600));
  }
  return await Promise.all(writes);
}

function checkOf(writes: readonly Write[], context: WorkloadContext, observer: Observer) {
  return (end: Ending): readonly Violation[] => {
    const judged = writes.filter(({ call }) => !context.timeline.mayStandAlone(call));
    context.count('writes to a datacenter outside, excused', writes.length - judged.length);
    const lost = judged.filter(
      ({ key, value, call }) => isDone(call) && end.keys.get(key) !== value,
    );
    return [
      ...judged.flatMap((write) => checkFate(write, end, context)),
      ...judged.flatMap((write) => checkTime(write, context, observer)),
      ...lost.flatMap((write) => checkLostSpan(write, lost, context)),
    ];
  };
}

function checkFate(
  { key, value, call, claim }: Write,
  end: Ending,
  { timeline, count }: WorkloadContext,
): readonly Violation[] {
  const found = end.keys.get(key);
  const broken = (promise: string): Violation[] => [
    { promise, detail: `${key} ends as ${found?.slice(0, 20) ?? 'missing'}`, calls: [call] },
  ];
  const isVoid =
    outcomeOf(call) === 'refused' || VOID_CODES.includes(`${call.headers['x-konsul-error']}`);
  if (isVoid && value !== undefined && found === value) return broken(REFUSED_IS_VOID);
  if (!isDone(call) || found === value) return [];
  if (!timeline.mayBeUndone(call)) return broken(isDurable(call) ? STAYS_DURABLE : STAYS_COPIED);
  const isListed = end.setAside.some((one) => one.key === key && one.value === value);
  const isErased = timeline
    .of(LOSSES, call.calledAtMs)
    .some(({ targets }) => claim === undefined || targets.includes(claim.primary));
  // The guide to disasters: a lost deletion may be missing from the list.
  if (!isListed && !isErased && value !== undefined) return broken(PRESENT_OR_LISTED);
  const kind = isDurable(call)
    ? 'durable writes lost to a promotion without a majority'
    : 'default writes lost';
  count(`${kind}, ${isListed ? 'listed' : 'not listed'}`);
  return [];
}

function checkTime(
  { call, claim }: Write,
  { timeline, federation }: WorkloadContext,
  observer: Observer,
): readonly Violation[] {
  const supersededAtMs = claim && observer.supersededAtMs(claim);
  if (claim === undefined || supersededAtMs === undefined) return [];
  if (observer.mayStayOpen(claim.primary, call.calledAtMs, call.returnedAtMs)) return [];
  // An answer that passes other servers, or a paused one, may have left the primary much earlier.
  const isDirect =
    federation.namesIn(claim.primary).join() === call.agent &&
    timeline.of('pause', call.calledAtMs, call.returnedAtMs).length === 0;
  const answeredAtMs = isDirect ? call.returnedAtMs - ANSWER_MS : call.calledAtMs;
  if (answeredAtMs <= supersededAtMs) return [];
  const detail = `${claim.primary} had a successor from ${supersededAtMs.toFixed(0)} ms on`;
  return [{ promise: NO_LATE_ANSWER, detail, calls: [call] }];
}

/** A new leader of the primary counts the five seconds anew, and a slow clock stretches them. */
function checkLostSpan(
  { call, claim }: Write,
  lost: readonly Write[],
  { timeline, federation }: WorkloadContext,
): readonly Violation[] {
  const last = lost.find(
    (one) =>
      one.claim !== undefined &&
      claim !== undefined &&
      isSameClaim(one.claim, claim) &&
      one.call.calledAtMs > call.returnedAtMs + LOST_SPAN_MS,
  )?.call;
  if (last === undefined || federation.agents.length > federation.datacenters.length) return [];
  const excuses = ['crash', 'pause', 'slow-disk', 'clock-rate', 'disable'] as const;
  // A promotion without a majority sets aside all that its datacenter has missed, however long ago.
  if (timeline.of('promote', call.calledAtMs).length > 0) return [];
  if (timeline.of([...excuses, ...LOSSES], call.calledAtMs, last.returnedAtMs).length > 0)
    return [];
  return [{ promise: LOSES_LITTLE, detail: `${claim?.primary} lost both`, calls: [call, last] }];
}
