import { hasElections } from '@konsul/replicator/internal';
import { RequestError } from '../../../../request/request-error.js';
import type { StateHolder } from '../../../../store/state-holder.js';
import { otherPrimary, roleOf } from '../table.js';
import type { GlobalWriter } from './global-writer.js';

/**
 * Makes consistent reads of global data current. The primary answers an empty write with the newest
 * version to wait for. With elections that write is durable, which shows that it still has its majority.
 */
export class ReadConfirmer {
  readonly #holder: Pick<StateHolder, 'state'>;
  readonly #writer: Pick<GlobalWriter, 'write'>;
  readonly #datacenter: string;
  #running: Promise<void> | undefined;
  #next: Promise<void> | undefined;

  constructor(
    holder: Pick<StateHolder, 'state'>,
    writer: Pick<GlobalWriter, 'write'>,
    datacenter: string,
  ) {
    this.#holder = holder;
    this.#writer = writer;
    this.#datacenter = datacenter;
  }

  /** Reads share a confirmation, but only one that begins after they have arrived. */
  confirm(isOfKeys = false): Promise<void> {
    const { state } = this.#holder;
    // Without elections the primary asks nobody, since its lock holders read this way while it is cut off.
    const needsPrimary = isOfKeys && otherPrimary(state, this.#datacenter) !== undefined;
    if (!needsPrimary && !hasElections(roleOf(state).record)) return Promise.resolve();
    if (this.#next !== undefined) return this.#next;
    if (this.#running === undefined) return this.#start();
    const start = (): Promise<void> => {
      this.#next = undefined;
      return this.#start();
    };
    this.#next = this.#running.then(start, start);
    return this.#next;
  }

  #start(): Promise<void> {
    this.#running = this.#ask().finally(() => {
      this.#running = undefined;
    });
    return this.#running;
  }

  async #ask(): Promise<void> {
    const isElected = hasElections(roleOf(this.#holder.state).record);
    // The primary may have turned elections on before this datacenter hears of it.
    const durability = isElected ? 'always' : 'with-elections';
    const asking = this.#writer.write([], '', { durability, isRead: true });
    const { isHeld } = await asking.catch((cause: unknown) => {
      const reason = isElected
        ? 'no primary with a majority of the voting datacenters has answered'
        : 'the primary datacenter does not answer, or accepts no writes';
      throw unconfirmed(reason, cause);
    });
    if (!isHeld) throw unconfirmed('this datacenter lacks writes of the primary');
  }
}

function unconfirmed(reason: string, cause?: unknown): RequestError {
  const advice = "without ?consistent, the read shows this datacenter's copy";
  const text = `global data cannot be read consistently: ${reason}; ${advice}`;
  return new RequestError('NOT_READY', text, { cause });
}
