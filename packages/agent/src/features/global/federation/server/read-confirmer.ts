import { hasElections } from '@konsul/replicator/internal';
import { RequestError } from '../../../../request/request-error.js';
import type { StateHolder } from '../../../../store/state-holder.js';
import { roleOf } from '../table.js';
import type { GlobalWriter } from './global-writer.js';

/**
 * Makes consistent reads of global data current where the primary is elected. An empty durable
 * write shows that the primary still has its majority, and names the newest version to wait for.
 */
export class ReadConfirmer {
  readonly #holder: Pick<StateHolder, 'state'>;
  readonly #writer: Pick<GlobalWriter, 'write'>;
  #running: Promise<void> | undefined;
  #next: Promise<void> | undefined;

  constructor(holder: Pick<StateHolder, 'state'>, writer: Pick<GlobalWriter, 'write'>) {
    this.#holder = holder;
    this.#writer = writer;
  }

  /** Reads share a confirmation, but only one that begins after they have arrived. */
  confirm(): Promise<void> {
    if (!hasElections(roleOf(this.#holder.state).record)) return Promise.resolve();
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
    const asking = this.#writer.write([], '', { durability: 'always' });
    const { isHeld } = await asking.catch((cause: unknown) => {
      throw unconfirmed('no primary with a majority of the voting datacenters has answered', cause);
    });
    if (!isHeld) throw unconfirmed('this datacenter lacks writes of the primary');
  }
}

function unconfirmed(reason: string, cause?: unknown): RequestError {
  const advice = "without ?consistent, the read shows this datacenter's copy";
  const text = `global data cannot be read consistently: ${reason}; ${advice}`;
  return new RequestError('NOT_READY', text, { cause });
}
