import { pick, randomBelow } from '@konsul/runtime/internal';
import {
  type Call,
  isDone,
  isRead,
  jsonOf,
  outcomeOf,
  type Pair,
  pairsOf,
  toBase64,
} from '../call.js';
import { checkLocalKeys, type KeyOperation, type KeyRequest } from '../checks/local-keys.js';
import type { Client } from '../client.js';
import type { Timeline } from '../timeline.js';
import type { Workload, WorkloadContext } from '../workload.js';

/** The clients move on to a new key after this time, which keeps each history short. */
const KEY_LIFE_MS = 2500;
const CLIENT_COUNT = 4;

/** One key and the time at which its history began. */
interface Target {
  readonly datacenter: string;
  readonly name: string;
  readonly sinceMs: number;
}

interface Recorded extends KeyOperation {
  readonly target: Target;
}

/** Clients at any agents, also of other datacenters, read, write and lock one local key at a time. */
export const localKeys: Workload = {
  name: 'local-keys',
  allowsFallback: true,
  async run(context) {
    const recorded: Recorded[] = [];
    const visits: Promise<void>[] = [];
    for (let count = 1; !context.isOver(); count += 1) {
      const datacenter = pick(context.rng, context.datacenters) as string;
      const target = { datacenter, name: `local/${count}`, sinceMs: context.nowMs() };
      for (let at = 0; at < CLIENT_COUNT; at += 1) {
        const client = context.client(`local${at}`, at === 0 ? undefined : datacenter);
        visits.push(new Visit(context, client, target, recorded).run());
      }
      await context.sleep(KEY_LIFE_MS);
    }
    await Promise.all(visits);
    return () => checkLocalKeys(recorded.map((one) => withExceptions(one, context.timeline)));
  },
};

/**
 * Forgets the answers that the guides do not vouch for: a restore begins a new history, and a
 * default read may be old while a leader is being replaced.
 */
function withExceptions(recorded: Recorded, timeline: Timeline): KeyOperation {
  const { target, request, call } = recorded;
  const isDefaultRead = request.type === 'read' && !call.path.includes('consistent');
  const isVoid =
    timeline.isRestored(target.datacenter, target.sinceMs, call.returnedAtMs) ||
    (isDefaultRead && !timeline.isCalm(call.calledAtMs, call.returnedAtMs));
  return isVoid ? { ...recorded, call: { ...call, status: 'ETIMEDOUT', text: '' } } : recorded;
}

/** The calls of one client on one key. */
class Visit {
  readonly #context: WorkloadContext;
  readonly #client: Client;
  readonly #target: Target;
  readonly #recorded: Recorded[];
  #seen: Pair | undefined;
  #session: { readonly session: string; readonly isDeletingKey: boolean } | undefined;

  constructor(context: WorkloadContext, client: Client, target: Target, recorded: Recorded[]) {
    this.#context = context;
    this.#client = client;
    this.#target = target;
    this.#recorded = recorded;
  }

  async run(): Promise<void> {
    const { rng, nowMs, sleep, isOver } = this.#context;
    let failureCount = 0;
    // Each write with an unknown outcome doubles the orders that the check must try.
    for (
      let count = 1;
      nowMs() < this.#target.sinceMs + KEY_LIFE_MS && !isOver() && failureCount < 2;
      count += 1
    ) {
      const value = `${this.#client.name}.${count}`;
      const choices = [
        () => this.#read(randomBelow(rng, 2) === 0 ? '&consistent' : ''),
        () => this.#read('&consistent'),
        () => this.#write(value),
        () => this.#lock(value),
        () => this.#lock(value),
      ];
      const call = await (pick(rng, choices) as () => Promise<Call>)();
      if (outcomeOf(call) === 'unknown' && !/invalid session/.test(call.text)) failureCount += 1;
      await sleep(0, pick(rng, [5, 500]));
    }
    // Read again after the faults, since an acknowledged write must have survived them.
    await this.#context.recovered;
    await this.#read('&consistent');
  }

  async #read(mode: string): Promise<Call> {
    const call = await this.#record({ type: 'read' }, this.#client.get(this.#path(mode)));
    if (isRead(call)) [this.#seen] = pairsOf(call);
    return call;
  }

  #write(value: string): Promise<Call> {
    const client = this.#client;
    const cas = { type: 'cas', value, over: this.#seen?.value } as const;
    const index = this.#seen?.modifyIndex ?? 0;
    switch (randomBelow(this.#context.rng, 5)) {
      case 0:
        return this.#record({ type: 'delete' }, client.delete(this.#path()));
      case 1:
        return this.#record({ type: 'set', value }, client.put(this.#path(), value));
      case 2: {
        const KV = { Verb: 'cas', Key: this.#target.name, Index: index, Value: toBase64(value) };
        return this.#record(cas, client.put(`/v1/txn?dc=${this.#target.datacenter}`, [{ KV }]));
      }
      default:
        return this.#record(cas, client.put(this.#path(`&cas=${index}`), value));
    }
  }

  async #lock(value: string): Promise<Call> {
    const { rng } = this.#context;
    const { datacenter } = this.#target;
    const client = this.#client;
    const own = this.#session;
    if (own === undefined) {
      const Behavior = pick(rng, ['release', 'delete']);
      const body = { Node: `${datacenter}-server1`, NodeChecks: [], LockDelay: '0s', Behavior };
      const call = await client.put(`/v1/session/create?dc=${datacenter}`, body);
      const session = jsonOf<{ ID: string }>(call)?.ID;
      if (session !== undefined) this.#session = { session, isDeletingKey: Behavior === 'delete' };
      return call;
    }
    const type = pick(rng, ['acquire', 'acquire', 'release', 'destroy'] as const) ?? 'acquire';
    const { session } = own;
    if (type !== 'destroy') {
      return await this.#record(
        { type, value, session },
        client.put(this.#path(`&${type}=${session}`), value),
      );
    }
    // Sometimes go on with the ended session, which must get no lock.
    if (randomBelow(rng, 2) === 0) this.#session = undefined;
    return await this.#record(
      { type, ...own },
      client.put(`/v1/session/destroy/${session}?dc=${datacenter}`),
    );
  }

  #path(query: string = ''): string {
    return `/v1/kv/${this.#target.name}?dc=${this.#target.datacenter}${query}`;
  }

  async #record(request: KeyRequest, pending: Promise<Call>): Promise<Call> {
    const call = await pending;
    const target = this.#target;
    this.#recorded.push({ key: `${target.name} in ${target.datacenter}`, target, request, call });
    if (request.type === 'read' ? isRead(call) : isDone(call))
      this.#context.count(`${request.type} done`);
    return call;
  }
}
