import { expect } from 'vitest';
import { problemOfAnswer } from '../../../../test/support/openapi-check.mjs';
import type { State } from '../../src/store/state.js';
import type { ApiAnswer, SimulatedFederation } from '../../src/testing/index.js';
import { stateOfBackup } from '../support/backup-state.js';
import { type PathOptions, simulateOnPath } from '../support/write-paths.js';

export const WRITE_PATHS = ['executed', 'fallback'] as const;

/** A key as a read shows it. */
export interface ShownKey {
  readonly value: string;
  readonly index: number;
}

/** Calls the HTTP API of one datacenter of a simulated federation. */
export class DatacenterCalls {
  readonly name: string;
  readonly #federation: SimulatedFederation;
  readonly #token: string;

  constructor(federation: SimulatedFederation, name: string, token: string = federation.token) {
    this.name = name;
    this.#federation = federation;
    this.#token = token;
  }

  as(token: string): DatacenterCalls {
    return new DatacenterCalls(this.#federation, this.name, token);
  }

  /** Sends a request such as `PUT kv/a`. */
  async ask(line: string, body?: string | object): Promise<ApiAnswer> {
    const [method = '', path = ''] = line.split(' ');
    const options = { token: this.#token, ...(body === undefined ? {} : { body }) };
    const answer = await this.#federation.agent(this.name).request(method, `/v1/${path}`, options);
    const contentType = answer.headers['content-type'];
    expect(problemOfAnswer(`${method} /v1/${path}`, { ...answer, contentType })).toBeUndefined();
    return answer;
  }

  /** Sends a request that must succeed. @returns the JSON of its answer, if it has one. */
  async ok<Answer = unknown>(line: string, body?: string | object): Promise<Answer> {
    const { status, text } = await this.ask(line, body);
    expect(status, `${this.name}: ${line}: ${text}`).toBe(200);
    return (text === '' ? undefined : JSON.parse(text)) as Answer;
  }

  /** Undefined if the datacenter does not show the key, also because it lacks the global data. */
  async key(key: string): Promise<ShownKey | undefined> {
    const answer = await this.ask(`GET kv/${key}`);
    if (answer.status === 404 || answer.headers['x-konsul-error'] === 'GLOBAL_DATA_MISSING')
      return undefined;
    const [pair] = answer.json() as [{ Value: string | null; ModifyIndex: number }];
    return { value: Buffer.from(pair.Value ?? '', 'base64').toString(), index: pair.ModifyIndex };
  }

  /** The replicated state of the datacenter. */
  async state(): Promise<State> {
    return stateOfBackup((await this.ask('GET snapshot')).bytes);
  }

  /** The actions of a destination's intentions, by source. */
  async intentions(destination: string): Promise<Record<string, string>> {
    const all = await this.ok<Record<string, string>[]>('GET connect/intentions');
    const own = all.filter((one) => one['DestinationName'] === destination);
    return Object.fromEntries(own.map((one) => [one['SourceName'], one['Action']]));
  }
}

/** A running federation, whose primary is dc1. */
export interface Scenario {
  readonly federation: SimulatedFederation;
  readonly dc1: DatacenterCalls;
  readonly dc2: DatacenterCalls;
  /** Exists only if the options name it. */
  readonly dc3: DatacenterCalls;
  /** Waits on virtual time, until a condition holds. The default limit is a minute. */
  until(condition: () => Promise<boolean>, limitMs?: number): Promise<void>;
  /** Waits until dc2 holds all that dc1 holds. */
  inSync(): Promise<void>;
  /** Runs `work` while nothing gets from the primary to dc2. */
  whileDc2Lags<Value>(work: () => Promise<Value>): Promise<Value>;
}

/** Runs a test in a federation of its own. */
export async function inFederation(
  options: Partial<PathOptions>,
  play: (scenario: Scenario) => Promise<void>,
): Promise<void> {
  const scenario = await startScenario(options);
  await scenario.federation.run(() => play(scenario));
}

/** Starts a federation of two datacenters, unless the options name others. */
export async function startScenario(options: Partial<PathOptions> = {}): Promise<Scenario> {
  const federation = await simulateOnPath({
    seed: 1,
    datacenters: ['dc1', 'dc2'],
    ...options,
  });
  return scenarioOf(federation);
}

export function scenarioOf(federation: SimulatedFederation): Scenario {
  const calls = (name: string): DatacenterCalls => new DatacenterCalls(federation, name);
  return {
    federation,
    dc1: calls('dc1'),
    dc2: calls('dc2'),
    dc3: calls('dc3'),
    async until(condition, limitMs = 60_000) {
      for (let count = 0; !(await condition()); count += 1) {
        if (100 * count >= limitMs)
          throw new Error(`${limitMs} ms have passed without ${condition}`);
        await federation.sleep(100);
      }
    },
    async inSync() {
      // A write is answered without `pending` once its datacenter holds it, and all before it.
      for (;;) {
        const body = `${federation.world.clock.nowMs()}`;
        const { status, headers } = await calls('dc2').ask('PUT kv/global/level', body);
        if (status === 200 && headers['x-konsul-global-write'] === undefined) return;
        await federation.sleep(100);
      }
    },
    async whileDc2Lags(work) {
      const heal = federation.world.block(federation.namesIn('dc1'), federation.namesIn('dc2'));
      try {
        return await work();
      } finally {
        heal();
      }
    },
  };
}

/** An operation of a transaction on a key. */
export function kvOperation(
  verb: string,
  key: string,
  more: { value?: string; index?: number } = {},
): object {
  const { value = '', index = 0 } = more;
  return {
    KV: { Verb: verb, Key: key, Value: Buffer.from(value).toString('base64'), Index: index },
  };
}
