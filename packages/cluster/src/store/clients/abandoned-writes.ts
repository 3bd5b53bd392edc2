import { Cancellation, type Clock } from '@konsul/runtime/internal';
import { unlessEnded } from '../../node/waiting.js';
import { DEFAULT_TIMEOUT_MS } from '../../options.js';
import { writtenKeys } from '../core/commands.js';
import { decodeOperation, encodeOperation } from '../core/log-format.js';
import type { Connection } from './connection.js';
import {
  type AnyQuery,
  type Hello,
  isJobQuery,
  WRITE_METHOD,
  type WriteRequest,
} from './protocol.js';

/** Changes nothing in any version, since no lock has this name. */
const NO_OPERATION = encodeOperation({ type: 'unlock', lease: '', lock: '', token: 0 });

type Identity = Pick<WriteRequest, 'id' | 'sinceIndex'>;

interface Abandoned extends Identity {
  readonly keys: ReadonlySet<string>;
  settling: Promise<void> | undefined;
}

/**
 * The commands that a client has given up, and that a member may still pass on. To settle one, the client
 * sends a command without effect under the same id. The log runs only the first of the two, so after the
 * answer the abandoned one has run or never will. No write is sent until then, which bounds this list.
 */
export class AbandonedWrites {
  readonly #connection: Connection;
  readonly #clock: Clock;
  readonly #open = new Map<string, Abandoned>();

  constructor(connection: Connection, clock: Clock) {
    this.#connection = connection;
    this.#clock = clock;
  }

  get isEmpty(): boolean {
    return this.#open.size === 0;
  }

  add({ id, sinceIndex }: Identity, texts: readonly string[]): void {
    const operations = texts.flatMap((text) => decodeOperation(JSON.parse(text)) ?? []);
    const keys = new Set(operations.flatMap(writtenKeys));
    this.#open.set(id, { id, sinceIndex, keys, settling: undefined });
  }

  /** Whether one of the commands could change the result of a read of a map. */
  affects(query: AnyQuery): boolean {
    if (this.isEmpty || isJobQuery(query)) return false;
    return [...this.#open.values()].some(({ keys }) =>
      typeof query === 'string'
        ? keys.has(query)
        : [...keys].some((key) => key.startsWith(query.prefix)),
    );
  }

  /** Spares the next call its wait. After a failure that call tries again. */
  beginSettling(): void {
    this.#settleAll().catch(() => undefined);
  }

  /**
   * Waits until all commands are settled, or `end` fires.
   *
   * @throws ClusterError
   */
  async settle(end: Cancellation): Promise<void> {
    const release = this.#connection.hold.take();
    try {
      while (!this.isEmpty) await unlessEnded(this.#settleAll(), end);
    } catch (error) {
      if (!end.aborted) throw error;
    } finally {
      release();
    }
  }

  #settleAll(): Promise<unknown> {
    return Promise.all([...this.#open.values()].map((one) => (one.settling ??= this.#send(one))));
  }

  /** Outlasts its callers, whose timeouts may be too short to find another member. */
  async #send(command: Abandoned): Promise<void> {
    const { id, sinceIndex } = command;
    const end = new Cancellation();
    const endMs = this.#clock.nowMs() + DEFAULT_TIMEOUT_MS;
    const cancelTimer = this.#clock.schedule(endMs, () => end.abort());
    const body = ({ groupId }: Hello): string =>
      JSON.stringify({ groupId, id, sinceIndex, operations: [JSON.parse(NO_OPERATION)] });
    const call = { method: WRITE_METHOD, length: 0, body, end, isBackground: true };
    try {
      // If the log has forgotten the ids since that index, it refuses both commands.
      if ((await this.#connection.call(call)) !== undefined) this.#open.delete(id);
    } finally {
      cancelTimer();
      command.settling = undefined;
    }
  }
}
