import { expect } from 'vitest';
import type { ApiAnswer, SimulatedFederation } from '../../src/testing/index.js';
import { type PathOptions, simulateOnPath } from '../support/write-paths.js';

const FEDERATION = 'operator/federation';
const POLL_MS = 100;
const WAIT_MS_MAX = 120_000;

/** A token, as the API returns it. */
export interface Token {
  readonly AccessorID: string;
  readonly SecretID: string;
}

interface Listed {
  readonly Key: string;
  readonly Index: number;
  readonly Reason: string;
}

/** The operator of one simulated datacenter. */
export class Site {
  readonly name: string;
  readonly #federation: SimulatedFederation;

  constructor(federation: SimulatedFederation, name: string) {
    this.#federation = federation;
    this.name = name;
  }

  /** Sends a request such as `PUT kv/a`. */
  ask(line: string, body?: unknown, token?: string): Promise<ApiAnswer> {
    const [method = '', path = ''] = line.split(' ');
    const options = { body, token, timeoutMs: 30_000 };
    return this.#federation.agent(this.name).request(method, `/v1/${path}`, options);
  }

  /** Sends a request that must succeed. @returns the JSON of its answer. */
  async ok<Answer = unknown>(line: string, body?: unknown): Promise<Answer> {
    const { status, text } = await this.ask(line, body);
    expect(status, `${this.name}: ${line}: ${text}`).toBe(200);
    return (text === '' ? undefined : JSON.parse(text)) as Answer;
  }

  /** The value of a key; undefined if there is none. */
  async value(key: string): Promise<string | undefined> {
    const { status, text } = await this.ask(`GET kv/${key}?raw`);
    return status === 404 ? undefined : text;
  }

  async isValid({ SecretID }: Token): Promise<boolean> {
    const { status, text } = await this.ask('GET acl/token/self', undefined, SecretID);
    expect([200, 403], text).toContain(status);
    return status === 200;
  }

  /** Sets intentions for the service `db`. A source without an action is deleted. */
  async intend(actions: Readonly<Record<string, string | undefined>>): Promise<void> {
    for (const [source, Action] of Object.entries(actions)) {
      const path = `connect/intentions/exact?source=${source}&destination=db`;
      await (Action === undefined ? this.ok(`DELETE ${path}`) : this.ok(`PUT ${path}`, { Action }));
    }
  }

  async intentions(): Promise<Readonly<Record<string, string>>> {
    const all = await this.ok<{ SourceName: string; Action: string }[]>('GET connect/intentions');
    return Object.fromEntries(all.map(({ SourceName, Action }) => [SourceName, Action]));
  }

  setAside(): Promise<readonly Listed[]> {
    return this.ok(`GET ${FEDERATION}/set-aside`);
  }

  /** Writes all set-aside items back. @returns the outcome for each key. */
  async writeBack(query = ''): Promise<Readonly<Record<string, string | undefined>>> {
    const names = (await this.setAside()).map(({ Key, Index }) => ({ Key, Index }));
    const fates = await this.ok<string[]>(`PUT ${FEDERATION}/set-aside${query}`, names);
    return Object.fromEntries(names.map(({ Key }, at) => [Key.replaceAll('\0', ''), fates[at]]));
  }

  /** Makes this datacenter the primary, without those that do not answer. */
  async promote(): Promise<void> {
    const { Epoch } = await this.ok<{ Epoch: number }>(`GET ${FEDERATION}`);
    await this.ok(`PUT ${FEDERATION}/promote?epoch=${Epoch}`);
    await this.#federation.sleep(2000);
    const { State } = await this.ok<{ State: string }>(`GET ${FEDERATION}`);
    if (State !== 'open') await this.ok(`PUT ${FEDERATION}/promote?epoch=${Epoch}&without=silent`);
    await this.becomes({ State: 'open' });
  }

  async switchTo(other: Site): Promise<void> {
    const { Epoch } = await this.ok<{ Epoch: number }>(`GET ${FEDERATION}`);
    await this.ok(`PUT ${FEDERATION}/switch?name=${other.name}&epoch=${Epoch}`);
  }

  /** Waits until this datacenter has caught up with another one, which is its primary. */
  async follows({ name }: Site): Promise<void> {
    await this.until(async () => {
      const { Primary, State, LastError } = await this.ok<Record<string, string>>(
        `GET ${FEDERATION}`,
      );
      expect([Primary, State, LastError]).toEqual([name, 'level', '']);
    });
  }

  becomes(state: object): Promise<void> {
    return this.until(async () => expect(await this.ok(`GET ${FEDERATION}`)).toMatchObject(state));
  }

  /** Repeats a check on virtual time until it passes. */
  async until(check: () => Promise<void>): Promise<void> {
    const { world, sleep } = this.#federation;
    const endMs = world.clock.nowMs() + WAIT_MS_MAX;
    for (;;) {
      try {
        return await check();
      } catch (error) {
        if (world.clock.nowMs() > endMs) throw error;
        await sleep(POLL_MS);
      }
    }
  }
}

/** A simulated federation whose primary is dc1. */
export interface Scene extends Pick<SimulatedFederation, 'world' | 'sleep' | 'namesIn'> {
  readonly dc1: Site;
  readonly dc2: Site;
  readonly dc3: Site;
  /**
   * Lets all writes so far replicate, then cuts these datacenters off from the others.
   * @returns a function that ends the cut.
   */
  cutOff(...sites: readonly Site[]): Promise<() => void>;
}

/** Runs a test in a new federation of two datacenters, unless the options name others. */
export async function play(
  test: (scene: Scene) => Promise<void>,
  options: Partial<PathOptions> = {},
): Promise<void> {
  const federation = await simulateOnPath({
    ...{ seed: 1, datacenters: ['dc1', 'dc2'], world: { tracesNetwork: false } },
    ...options,
  });
  const { world, sleep, namesIn, datacenters } = federation;
  const site = (name: string): Site => new Site(federation, name);
  const cutOff: Scene['cutOff'] = async (...sites) => {
    await sleep(1000);
    const names = sites.map(({ name }) => name);
    const others = datacenters.filter((name) => !names.includes(name));
    return world.partition([namesIn(...names), namesIn(...others)]);
  };
  const sites = { dc1: site('dc1'), dc2: site('dc2'), dc3: site('dc3') };
  await federation.run(() => test({ world, sleep, namesIn, cutOff, ...sites }));
}

/** The options for three datacenters. */
export const THREE: Partial<PathOptions> = { datacenters: ['dc1', 'dc2', 'dc3'] };
