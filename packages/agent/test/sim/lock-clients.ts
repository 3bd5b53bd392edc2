import { randomBetween } from '@konsul/runtime/core';
import { type Rng, randomBelow } from '@konsul/runtime/internal';
import type { ApiAnswer, ApiRequestOptions, SimulatedFederation } from '../../src/testing/index.js';
import type { Held, KeyHistory, KeyInput, KeyOutput, Owner } from './locked-key-model.js';

export const TTL_MS = 10_000;
export const RETRY_MS = 500;
const CALL_TIMEOUT_MS = 3000;

/** The keys that a session holds while it has the lock of `key`: that key and two keys below it. */
export function keysOf(key: string): readonly string[] {
  return [key, `${key}/members`, `${key}/state`];
}

/** Clients that use the keys, and a record of everything they did. */
export class LockClients {
  readonly history: KeyHistory = [];
  /** Every session that ever existed, by its id. */
  readonly owners: Map<string, Owner> = new Map();
  /** Sessions that a client still renews. */
  readonly living: Set<string> = new Set();
  /** The number of times that a client got a lock. */
  lockCount = 0;
  readonly #federation: SimulatedFederation;
  readonly #rng: Rng;

  constructor(federation: SimulatedFederation) {
    this.#federation = federation;
    this.#rng = federation.world.rng('clients');
  }

  pause(durationMs: number): Promise<void> {
    return this.#federation.sleep(durationMs);
  }

  /** Reads, writes and deletes the keys, like a client that does not use locks. */
  async meddle(key: string, untilMs: number): Promise<void> {
    for (let count = 1; this.nowMs() < untilMs; count += 1) {
      await this.pause(randomBetween(this.#rng, 0, 4000));
      const one = keysOf(key)[this.draw(3)] ?? key;
      const choice = this.draw(8);
      if (choice === 0) await this.#change(one, { type: 'delete' });
      else if (choice < 4) await this.#change(one, { type: 'set', value: `meddled-${count}` });
      else await this.#read(one);
    }
  }

  nowMs(): number {
    return this.#federation.world.clock.nowMs();
  }

  draw(below: number): number {
    return randomBelow(this.#rng, below);
  }

  /** Sends a request to any server that runs. Resolves with undefined if the outcome is unknown. */
  async call(
    method: string,
    path: string,
    options: ApiRequestOptions = {},
  ): Promise<ApiAnswer | undefined> {
    await this.pause(randomBetween(this.#rng, 0, 20));
    const running = this.#federation.agents.filter((agent) => agent.running !== undefined);
    const answer = await running[this.draw(running.length)]
      ?.request(method, `/v1/${path}`, { timeoutMs: CALL_TIMEOUT_MS, ...options })
      .catch(() => undefined);
    if (this.draw(100) === 0) await this.pause(CALL_TIMEOUT_MS);
    return answer;
  }

  /** Records an operation on a key. @param output undefined: the outcome is unknown. */
  note(key: string, input: KeyInput, calledAtMs: number, output?: KeyOutput): void {
    const returned = output === undefined ? {} : { returnedAtMs: this.nowMs(), output };
    this.history.push({ client: input.type, key, input, calledAtMs, ...returned });
  }

  async #change(
    key: string,
    input: Extract<KeyInput, { readonly type: 'set' | 'delete' }>,
  ): Promise<void> {
    const calledAtMs = this.nowMs();
    const answer = await (input.type === 'delete'
      ? this.call('DELETE', `kv/${key}`)
      : this.call('PUT', `kv/${key}`, { body: input.value }));
    this.note(key, input, calledAtMs, answer?.status === 200 ? { isDone: true } : undefined);
  }

  async #read(key: string): Promise<void> {
    const calledAtMs = this.nowMs();
    const answer = await this.call('GET', `kv/${key}?consistent`);
    if (answer?.status !== 200 && answer?.status !== 404) return;
    const [found] =
      answer.status === 200 ? answer.json<{ Value: string; Session?: string }[]>() : [];
    const pair = found && {
      value: Buffer.from(found.Value, 'base64'),
      session: found.Session ?? '',
    };
    this.note(key, { type: 'read' }, calledAtMs, heldOf(pair, this.owners));
  }
}

/** The value and lock owner of a pair. Both are undefined if there is no pair. */
export function heldOf(
  pair: { readonly value: Uint8Array; readonly session: string } | undefined,
  owners: ReadonlyMap<string, Owner>,
): Held {
  if (pair === undefined) return { value: undefined, owner: undefined };
  return { value: Buffer.from(pair.value).toString(), owner: owners.get(pair.session) };
}
