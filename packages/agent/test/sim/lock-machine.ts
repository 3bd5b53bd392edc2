import { keysOf, type LockClients, RETRY_MS, TTL_MS } from './lock-clients.js';
import type { Owner } from './locked-key-model.js';

/** The node of all sessions. No agent runs on it, so no fault ends a session before its TTL. */
export const SESSION_NODE = 'outside';

/** The number of attempts to lock each further key, once the first one is locked. */
const FURTHER_TRIES = 3;

/**
 * Starts machines one after another until the time is over. Each machine competes for the lock on a
 * key.
 */
export async function contend(clients: LockClients, key: string, untilMs: number): Promise<void> {
  while (clients.nowMs() < untilMs) {
    const createdAtMs = clients.nowMs();
    const owner = await createSession(clients);
    if (owner !== undefined)
      await new LockMachine(clients, keysOf(key), owner).live(createdAtMs, untilMs);
    await clients.pause(clients.draw(5000));
  }
}

async function createSession(clients: LockClients): Promise<Owner | undefined> {
  const [lockDelayMs, isDeletingKeys] = [clients.draw(3) * 2000, clients.draw(2) === 0];
  const body = {
    Node: SESSION_NODE,
    NodeChecks: [],
    TTL: `${TTL_MS}ms`,
    LockDelay: `${lockDelayMs}ms`,
    Behavior: isDeletingKeys ? 'delete' : 'release',
  };
  const answer = await clients.call('PUT', 'session/create', { body });
  if (answer?.status !== 200) return undefined;
  const owner = { session: answer.json<{ ID: string }>().ID, lockDelayMs, isDeletingKeys };
  clients.owners.set(owner.session, owner);
  return owner;
}

/** A machine with a session. It works under a lock until it loses the lock, releases it or dies. */
class LockMachine {
  readonly #clients: LockClients;
  readonly #keys: readonly string[];
  readonly #owner: Owner;
  /** The time of the last successful renewal request. The session lives for twice the TTL from then on. */
  #renewedAtMs = 0;

  /** @param keys - machines compete for the first key. The machine that locks it takes the others, too. */
  constructor(clients: LockClients, keys: readonly string[], owner: Owner) {
    this.#clients = clients;
    this.#keys = keys;
    this.#owner = owner;
  }

  async live(createdAtMs: number, untilMs: number): Promise<void> {
    const clients = this.#clients;
    const { session } = this.#owner;
    const [first = '', ...further] = this.#keys;
    this.#renewedAtMs = createdAtMs;
    clients.living.add(session);
    if (await this.#acquire(first, untilMs)) {
      clients.lockCount += 1;
      for (const key of further) {
        await this.#acquire(key, clients.nowMs() + FURTHER_TRIES * RETRY_MS);
      }
      const isLasting = await this.#work(clients.nowMs() + clients.draw(30_000));
      const choice = isLasting ? clients.draw(3) : 2;
      if (choice === 0) for (const key of this.#keys) await this.#lock('release', key);
      if (choice === 1) await this.#end();
    }
    // The machine dies without ending its session.
    clients.living.delete(session);
    this.#noteEnd('ttl', this.#renewedAtMs + 2 * TTL_MS);
  }

  async #acquire(key: string, untilMs: number): Promise<boolean> {
    while (this.#clients.nowMs() < untilMs) {
      if (!(await this.#renewWhenDue())) return false;
      if ((await this.#lock('acquire', key)) === true) return true;
      await this.#clients.pause(RETRY_MS);
    }
    return false;
  }

  /**
   * Keeps renewing the session until `untilMs`.
   * @returns false as soon as the session is found to be gone.
   */
  async #work(untilMs: number): Promise<boolean> {
    while (this.#clients.nowMs() < untilMs) {
      await this.#clients.pause(RETRY_MS);
      if (!(await this.#renewWhenDue())) return false;
    }
    return true;
  }

  async #renewWhenDue(): Promise<boolean> {
    const calledAtMs = this.#clients.nowMs();
    if (calledAtMs < this.#renewedAtMs + TTL_MS / 2) return true;
    const answer = await this.#clients.call('PUT', `session/renew/${this.#owner.session}`);
    if (answer?.status === 200) this.#renewedAtMs = calledAtMs;
    return answer?.status !== 404 && this.#clients.nowMs() < this.#renewedAtMs + TTL_MS;
  }

  async #end(): Promise<void> {
    const { session } = this.#owner;
    const calledAtMs = this.#clients.nowMs();
    this.#clients.living.delete(session);
    const answer = await this.#clients.call('PUT', `session/destroy/${session}`);
    this.#noteEnd('asked', calledAtMs, answer?.status === 200);
  }

  async #lock(type: 'acquire' | 'release', key: string): Promise<boolean | undefined> {
    const owner = this.#owner;
    const calledAtMs = this.#clients.nowMs();
    const value = `${type}-${owner.session}`;
    const path = `kv/${key}?${type}=${owner.session}`;
    const answer = await this.#clients.call('PUT', path, { body: value });
    const isDone = answer?.status === 200 ? answer.json<boolean>() : undefined;
    // If the session is gone, the key was not changed.
    if (!answer?.text.includes('invalid session')) {
      const output = isDone === undefined ? undefined : { isDone };
      this.#clients.note(key, { type, owner, value }, calledAtMs, output);
    }
    return isDone;
  }

  /**
   * Records that the session ends at this time or later. Nobody else may get its locks before the lock delay
   * is over.
   */
  #noteEnd(why: string, fromMs: number, isAnswered = false): void {
    const owner = this.#owner;
    const cause = `${why}/${owner.session}`;
    const output = isAnswered ? { isDone: true } : undefined;
    for (const key of this.#keys) {
      this.#clients.note(key, { type: 'end', owner, cause }, fromMs, output);
      this.#clients.note(key, { type: 'free', cause }, fromMs + owner.lockDelayMs);
    }
  }
}
