// A story is a run that scripts cannot express: a seed makes some choices, and a function plays them.
import type * as api from '@konsul/client/api';
import type { Rng } from '@konsul/runtime';
import { randomRatio } from '@konsul/runtime/core';
import type { ApiAnswer } from '../../src/testing/http-caller.js';
import type { SimulatedAgent, SimulatedFederation } from '../../src/testing/index.js';
import type { RunResult } from './run-script.js';
import type { Violation } from './workload.js';

const REQUEST_TIMEOUT_MS = 3000;
const WAIT_MS_MAX = 120_000;

/** Ends a story, whose later steps depend on the promise. */
export class BrokenPromise extends Error {
  readonly violation: Violation;

  constructor(promise: string, detail: string) {
    super(`${promise}: ${detail}`);
    this.violation = { promise, detail, calls: [] };
  }
}

/** Returns a function that picks one of its arguments. */
export function chooser(rng: Rng) {
  return <const Value>(...values: readonly Value[]): Value =>
    values[Math.floor(randomRatio(rng) * values.length)] as Value;
}

/** The steps and checks that all stories share. */
export class StoryRun {
  readonly federation: SimulatedFederation;
  readonly counts: Record<string, number> = {};
  #lastAnswer = '';

  constructor(federation: SimulatedFederation) {
    this.federation = federation;
  }

  get nowMs(): number {
    return this.federation.world.clock.nowMs();
  }

  /** Runs `work` until its end or its first broken promise, which is reported with the choices. */
  async play(choices: object, work: () => Promise<void>, withinMs?: number): Promise<RunResult> {
    const violations = await this.federation.run(async () => {
      try {
        await work();
        return [];
      } catch (error) {
        if (!(error instanceof BrokenPromise)) throw error;
        const { violation } = error;
        return [{ ...violation, detail: `${violation.detail}\n${JSON.stringify(choices)}` }];
      }
    }, withinMs);
    const traceHash = this.federation.world.traceHash();
    return { violations, counts: this.counts, traceHash, virtualMs: this.nowMs };
  }

  count(name: string): void {
    this.counts[name] = (this.counts[name] ?? 0) + 1;
  }

  /** Resolves to undefined unless the status is 200. */
  async ask(agent: SimulatedAgent, line: string, body?: unknown): Promise<ApiAnswer | undefined> {
    const [method = '', path = ''] = line.split(' ');
    const timeoutMs = path.startsWith('kv/') ? REQUEST_TIMEOUT_MS : WAIT_MS_MAX;
    const answer = await agent.request(method, `/v1/${path}`, { body, timeoutMs }).catch(String);
    const isFailed = typeof answer === 'string';
    this.#lastAnswer = `${line} at ${agent.name}: ${isFailed ? answer : answer.text}`;
    return !isFailed && answer.status === 200 ? answer : undefined;
  }

  async until<Value>(
    promise: string,
    look: () => Promise<Value | false | undefined>,
  ): Promise<Value> {
    const { world, sleep } = this.federation;
    for (const endMs = world.clock.nowMs() + WAIT_MS_MAX; world.clock.nowMs() < endMs;) {
      const value = await look();
      if (value) return value;
      await sleep(500);
    }
    throw new BrokenPromise(promise, this.#lastAnswer.slice(0, 600));
  }

  /** Fails if a request succeeds. */
  async never(promise: string, agent: SimulatedAgent, line: string): Promise<void> {
    if (await this.ask(agent, line)) throw new BrokenPromise(promise, this.#lastAnswer);
  }

  async statusOf(datacenter: string): Promise<api.FederationStatus | undefined> {
    return (await this.ask(this.federation.agent(datacenter), 'GET operator/federation'))?.json();
  }
}
