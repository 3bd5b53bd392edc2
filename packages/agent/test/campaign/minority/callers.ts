import { type Call, jsonOf } from '../call.js';
import type { Client } from '../client.js';
import type { Violation, WorkloadContext } from '../workload.js';

/** "During the loss of a minority of servers, callers are served again within 5 s." */
const BOUND_MS = 5000;
const PAUSE_MS = 500;
const WRITES = 'callers write within 5 s during the loss of a minority of servers';
const READS = 'readers are current within 5 s during the loss of a minority of servers';
const HOLDS = 'sessions and global locks are renewed during the loss of a minority of servers';
const HOLDER = '33333333-3333-4333-8333-333333333333';

export interface CallersOptions {
  /** The datacenter that loses a server. */
  readonly datacenter: string;
  /** Agents for whose own callers nothing is promised. */
  readonly excused: readonly string[];
  /** A server that stays in service. The value that readers follow is written there. */
  readonly witness: string;
}

/** The calls of one caller, and the times up to which they have shown it to be served. */
interface Course {
  readonly promise: string;
  readonly name: string;
  readonly calls: Call[];
  readonly served: { readonly atMs: number; readonly untilMs: number }[];
}

/**
 * Callers at every agent of the federation that depend on one datacenter. Each sends one request at
 * a time, so a request that hangs stops its caller, as it would stop a real program.
 */
export class Callers {
  readonly #context: WorkloadContext;
  readonly #options: CallersOptions;
  readonly #prefix: string;
  readonly #courses: Course[] = [];
  readonly #running: Promise<void>[] = [];
  readonly #ending = new AbortController();
  /** For each value of the counter, the time at which a higher one was acknowledged. */
  readonly #outdatedAtMs: number[] = [];

  constructor(context: WorkloadContext, options: CallersOptions) {
    this.#context = context;
    this.#options = options;
    this.#prefix = `minority/${Math.round(context.nowMs())}`;
  }

  start(): void {
    const { datacenter, excused, witness } = this.#options;
    const context = this.#context;
    this.#running.push(this.#count(context.client('counter', witness)));
    for (const agent of context.federation.agents) {
      if (excused.includes(agent.name)) continue;
      const client = context.client('minority', agent.name);
      const key = `${this.#prefix}/${agent.name}`;
      const counter = `/v1/kv/${this.#prefix}/counter?raw&dc=${datacenter}`;
      const write = (path: string) => () =>
        client.put(`/v1/kv/${path}`, String(context.nowMs()), this.#until);
      this.#running.push(
        this.#repeat(WRITES, `writes at ${agent.name}`, write(`${key}?dc=${datacenter}`)),
        this.#read(client, counter, true),
        this.#read(client, `${counter}&stale`, true),
      );
      if (agent.datacenter === datacenter) {
        this.#running.push(
          this.#read(client, `${counter}&stale`, false),
          this.#keepSession(client),
        );
      }
      // These writes follow each other without a pause, so that one is under way at the fault.
      if (agent.datacenter === datacenter && !agent.isServer) {
        const name = `durable writes at ${agent.name}`;
        this.#running.push(
          this.#repeat(WRITES, name, write(`global/${key}?durable`), { pauseMs: 10 }),
        );
      }
      if (agent !== context.federation.agent(agent.datacenter)) continue;
      this.#running.push(
        this.#repeat(WRITES, `global writes at ${agent.name}`, write(`global/${key}-plain`)),
        this.#keepLock(client, `global/${key}-lock`),
      );
    }
  }

  /** Finds the callers that were not served for longer than the bound, in a span of time. */
  judge(fromMs: number, untilMs: number): readonly Violation[] {
    return this.#courses.flatMap(({ promise, name, calls, served }): Violation[] => {
      let [sinceMs, longestMs] = [fromMs, 0];
      for (const one of [...served, { atMs: untilMs, untilMs }]) {
        longestMs = Math.max(longestMs, one.atMs - sinceMs);
        sinceMs = Math.max(sinceMs, one.untilMs);
      }
      this.#context.count(`callers that waited up to ${Math.ceil(longestMs / 1000) || 1} s`);
      if (longestMs <= BOUND_MS) return [];
      const detail = `${name}: ${Math.round(longestMs)} ms, from ${Math.round(fromMs)} ms on`;
      return [{ promise, detail, calls: calls.slice(-2) }];
    });
  }

  async stop(): Promise<void> {
    this.#ending.abort({ code: 'ENDED' });
    await Promise.all(this.#running);
  }

  get #until(): { readonly signal: AbortSignal; readonly timeoutMs: number } {
    // Each request gets a signal of its own, since Node warns of one with many listeners.
    return { signal: AbortSignal.any([this.#ending.signal]), timeoutMs: 60_000 };
  }

  #begin(promise: string, name: string): Course {
    const course = { promise, name, calls: [], served: [] };
    this.#courses.push(course);
    return course;
  }

  async #repeat(
    promise: string,
    name: string,
    send: () => Promise<Call>,
    { isDone = (call: Call): boolean => call.status === 200, pauseMs = PAUSE_MS } = {},
  ): Promise<void> {
    const { calls, served } = this.#begin(promise, name);
    for (; !this.#ending.signal.aborted; await this.#context.sleep(pauseMs / 2, pauseMs)) {
      const call = await send();
      calls.push(call);
      if (isDone(call)) served.push({ atMs: call.returnedAtMs, untilMs: call.returnedAtMs });
    }
  }

  async #count(client: Client): Promise<void> {
    const path = `/v1/kv/${this.#prefix}/counter`;
    for (let value = 1; !this.#ending.signal.aborted; value += 1) {
      const { status, returnedAtMs } = await client.put(path, String(value), this.#until);
      while (status === 200 && this.#outdatedAtMs.length < value) {
        this.#outdatedAtMs.push(returnedAtMs);
      }
      await this.#context.sleep(PAUSE_MS);
    }
  }

  /** A reader is served until the value that it has seen last is replaced. */
  async #read(client: Client, path: string, isBlocking: boolean): Promise<void> {
    const name = `${isBlocking ? 'watch' : 'reads'} of ${path} at ${client.agent.name}`;
    const { calls, served } = this.#begin(READS, name);
    const outdatedAtMs = this.#outdatedAtMs;
    for (let index = '0'; !this.#ending.signal.aborted;) {
      const call = await client.get(isBlocking ? `${path}&index=${index}` : path, this.#until);
      calls.push(call);
      index = String(call.headers['x-consul-index'] ?? index);
      if (call.status === 200) {
        served.push({
          atMs: call.returnedAtMs,
          get untilMs() {
            return outdatedAtMs[Number(call.text)] ?? Infinity;
          },
        });
      }
      if (!isBlocking || call.status !== 200) await this.#context.sleep(PAUSE_MS / 2);
    }
  }

  async #keepSession(client: Client): Promise<void> {
    const created = await client.put('/v1/session/create', { TTL: '10s', Checks: [] });
    const id = jsonOf<{ ID: string }>(created)?.ID;
    const renew = () => client.put(`/v1/session/renew/${id}`, '', this.#until);
    await this.#repeat(HOLDS, `the session at ${client.agent.name}`, renew);
    await client.put(`/v1/session/destroy/${id}`);
  }

  async #keepLock(client: Client, key: string): Promise<void> {
    const path = `/v1/global/lock/${key}`;
    const isHeld = (call: Call): boolean => jsonOf<{ Held: boolean }>(call)?.Held === true;
    await client.put(`${path}?ttl=10s&acquire=${HOLDER}`);
    const renew = () => client.put(`${path}?renew=${HOLDER}`, '', this.#until);
    await this.#repeat(HOLDS, `the global lock at ${client.agent.name}`, renew, { isDone: isHeld });
    await client.put(`${path}?release=${HOLDER}`);
  }
}
