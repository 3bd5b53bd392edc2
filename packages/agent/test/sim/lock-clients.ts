import { type Rng, randomBelow, randomBetween } from '@konsul/runtime';
import type { VirtualClock } from '@konsul/simulation';
import type { CommandResult } from '../../src/store/command-result.js';
import { type Command, encodeCommand } from '../support/commands.js';
import type { LockCluster, ServerProcess } from './lock-cluster.js';
import type { KeyHistory, KeyInput, KeyOutput, Owner } from './locked-key-model.js';

export const TTL_MS = 10_000;
export const RETRY_MS = 500;
const CALL_TIMEOUT_MS = 3000;
const LOOK_MS = 50;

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
  readonly #clock: VirtualClock;
  readonly #rng: Rng;
  readonly #cluster: LockCluster;

  constructor(clock: VirtualClock, rng: Rng, cluster: LockCluster) {
    this.#clock = clock;
    this.#rng = rng;
    this.#cluster = cluster;
  }

  pause(durationMs: number): Promise<void> {
    return new Promise((resolve) =>
      this.#clock.schedule(this.#clock.nowMs() + durationMs, () => resolve()),
    );
  }

  /** Reads, writes and deletes the keys, like a client that does not use locks. */
  async meddle(key: string, untilMs: number): Promise<void> {
    for (let count = 1; this.#clock.nowMs() < untilMs; count += 1) {
      await this.pause(randomBetween(this.#rng, 0, 4000));
      const one = keysOf(key)[this.draw(3)] ?? key;
      const choice = this.draw(8);
      if (choice === 0) await this.#change(one, { type: 'delete' });
      else if (choice < 4) await this.#change(one, { type: 'set', value: `meddled-${count}` });
      else await this.#read(one);
    }
  }

  /** Registers the node that all sessions belong to. */
  async prepare(): Promise<void> {
    const node = { node: 'a', id: '', address: '10.0.0.1', datacenter: '' };
    const command: Command = {
      type: 'register',
      node: { ...node, taggedAddresses: {}, meta: {} },
      skipNodeUpdate: false,
      checks: [],
    };
    while ((await this.write(command)) === undefined) await this.pause(RETRY_MS);
  }

  nowMs(): number {
    return this.#clock.nowMs();
  }

  draw(below: number): number {
    return randomBelow(this.#rng, below);
  }

  write(command: Command): Promise<CommandResult | undefined> {
    return this.call(({ consensus }) => consensus.propose(encodeCommand(command)));
  }

  /**
   * Renews a session.
   * @returns 1 if the session was found, 0 if not, and undefined if the outcome is unknown.
   */
  renew(id: string): Promise<number | undefined> {
    return this.call(async ({ keeper }) => (await keeper.renew(id)).length);
  }

  /**
   * Sends a request to a server that considers itself the leader. Resolves with undefined if the
   * outcome is unknown.
   */
  async call<Answer>(
    ask: (leader: ServerProcess) => Promise<Answer>,
    timeoutMs: number = CALL_TIMEOUT_MS,
  ): Promise<Answer | undefined> {
    await this.pause(randomBetween(this.#rng, 0, 20));
    let leaders = this.#cluster.leaders();
    for (; leaders.length === 0; leaders = this.#cluster.leaders()) await this.pause(LOOK_MS);
    const leader = leaders[this.draw(leaders.length)] as ServerProcess;
    const silence = this.pause(timeoutMs).then(() => undefined);
    const answer = await Promise.race([ask(leader).catch(() => undefined), silence]);
    if (this.draw(100) === 0) await this.pause(CALL_TIMEOUT_MS);
    await this.pause(randomBetween(this.#rng, 0, 20));
    return leader.isAlive ? answer : undefined;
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
    const result = await this.write(
      input.type === 'delete'
        ? { type: 'kv-delete', key }
        : { type: 'kv-set', key, value: Buffer.from(input.value), flags: 0n },
    );
    this.note(key, input, calledAtMs, result === undefined ? undefined : { isDone: true });
  }

  async #read(key: string): Promise<void> {
    const calledAtMs = this.nowMs();
    const indexes = { lockIndex: 0, createIndex: 0, modifyIndex: 0 };
    const kv = { key, value: new Uint8Array(), flags: 0n, session: '', ...indexes };
    const other = { node: undefined, service: undefined, check: undefined, sessionId: undefined };
    const operations = [{ verb: 'get-or-empty', kv, ...other }];
    const result = await this.write({ type: 'txn', datacenter: '', operations });
    if (result?.type !== 'value') return;
    const [found] = result.value as readonly { readonly kv: typeof kv }[];
    if (found === undefined) throw new Error('a read has no answer');
    this.note(key, { type: 'read' }, calledAtMs, heldOf(found.kv, this.owners));
  }
}

/** The value and lock owner of a pair. Both are undefined if the pair was never written. */
export function heldOf(
  pair:
    | { readonly createIndex: number; readonly value: Uint8Array; readonly session: string }
    | undefined,
  owners: ReadonlyMap<string, Owner>,
): { readonly value: string | undefined; readonly owner: Owner | undefined } {
  if (pair === undefined || pair.createIndex === 0) return { value: undefined, owner: undefined };
  return { value: Buffer.from(pair.value).toString(), owner: owners.get(pair.session) };
}
