import { apiErrorOf } from '../../attempt.js';
import type { CliHost } from '../../command.js';
import type { CommandClient } from '../../http-client.js';

const TTL_MS = 15_000;
/** If the renewal of the session got no answer, it is tried again after this time. */
const RETRY_MS = 1000;
const CALL_TIMEOUT_MS = 5000;
/** Time limit for writes. Servers without a leader report that before this time is up. */
export const WRITE_TIMEOUT_MS = 10_000;

/** The dependencies of a lock command. `signal` aborts all requests when the command ends. */
export interface LockWorld {
  readonly client: CommandClient;
  readonly host: CliHost;
  readonly signal: AbortSignal;
}

/** A session that is renewed until the command ends. */
export class LockSession {
  readonly id: string;
  readonly #world: LockWorld;
  /**
   * Resolves when the session is gone, or when renewals have failed for so long that it may have
   * expired.
   */
  readonly ended: Promise<void>;

  private constructor(id: string, world: LockWorld) {
    this.id = id;
    this.#world = world;
    this.ended = this.#renew();
  }

  static async create(
    world: LockWorld,
    { name, isDeletingKeys }: { readonly name: string; readonly isDeletingKeys: boolean },
  ): Promise<LockSession> {
    const { ID: id } = await world.client.call('PUT /v1/session/create', {
      body: {
        Name: name,
        TTL: `${TTL_MS / 1000}s`,
        Behavior: isDeletingKeys ? 'delete' : 'release',
      },
      timeoutMs: WRITE_TIMEOUT_MS,
    });
    return new LockSession(id, world);
  }

  async destroy(): Promise<void> {
    await this.#world.client.request('PUT /v1/session/destroy/*id', {
      params: { id: this.id },
      timeoutMs: CALL_TIMEOUT_MS,
    });
  }

  async #renew(): Promise<void> {
    const { host, client, signal } = this.#world;
    let renewedAtMs = host.nowMs();
    let pauseMs = TTL_MS / 2;
    while (!signal.aborted) {
      await host.pause(pauseMs, signal);
      if (signal.aborted) return;
      const askedAtMs = host.nowMs();
      try {
        await client.request('PUT /v1/session/renew/*id', {
          params: { id: this.id },
          timeoutMs: CALL_TIMEOUT_MS,
          signal,
        });
        renewedAtMs = askedAtMs;
        pauseMs = TTL_MS / 2;
      } catch (error) {
        if (isGone(error) || host.nowMs() >= renewedAtMs + TTL_MS - RETRY_MS) return;
        pauseMs = RETRY_MS;
      }
    }
  }
}

function isGone(error: unknown): boolean {
  return apiErrorOf(error)?.code === 'NOT_FOUND';
}

/** A lock, for one or several holders. */
export interface Lock {
  /** Waits until this command holds the lock. @throws AgentError if that can never happen. */
  acquire(): Promise<void>;
  /** Resolves if the command loses its place among those that wait. */
  readonly givenUp?: Promise<void>;
  /** The fencing token of the acquired lock, if it has one. */
  fencingToken?(): number;
  /**
   * Resolves once the lock is lost, or counts as lost because too many reads of it have failed in a
   * row.
   */
  watch(): Promise<void>;
  /** Releases the lock, and removes its keys if nobody else uses them. */
  release(): Promise<void>;
}
