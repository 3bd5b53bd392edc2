import {
  type Cancel,
  type Clock,
  type Endpoint,
  formatEndpoint,
  type Logger,
  systemReason,
} from '@konsul/runtime/internal';
import { LinePacker } from './line-packer.js';
import type { OpenLink, ReceiverLink } from './receiver-link.js';

/** The longest time that a line waits to be batched with further lines, as in go-metrics. */
const FLUSH_INTERVAL_MS = 100;

/** Pause between a failure and the next attempt. */
const RETRY_PAUSE_MS = 5000;

/** If the receiver accepts nothing for this long, the connection is closed and opened again. */
const STALL_MS_MAX = 10_000;

/**
 * After a failure, a new connection must work for this long before the receiver counts as reachable
 * again, because UDP never confirms that packets arrive.
 */
const SETTLED_MS = 10_000;

/** The program that receives the lines, and the protocol to reach it. */
export interface LineSenderOptions {
  readonly clock: Clock;
  readonly logger: Logger;
  /** The configuration key that contains the receiver's address. */
  readonly key: string;
  readonly to: Endpoint;
  readonly openLink: OpenLink;
}

/** Sends lines to one receiver, and keeps trying while the receiver is unreachable. */
export class LineSender {
  readonly #options: LineSenderOptions;
  readonly #packer = new LinePacker();
  #link: ReceiverLink | undefined;
  #openedAtMs = 0;
  #readyAtMs = 0;
  #retryAtMs = 0;
  #isAway = false;
  #isFlushDue = false;
  #isClosed = false;
  #cancelTick: Cancel = () => undefined;

  constructor(options: LineSenderOptions) {
    this.#options = options;
    this.#tick();
  }

  /** Adds a line to the next packet. It is sent later, together with others. */
  add(line: string): void {
    this.#packer.add(line);
    if (this.#isFlushDue || !this.#packer.hasFull) return;
    this.#isFlushDue = true;
    this.#options.clock.defer(() => {
      this.#isFlushDue = false;
      this.#flush();
    });
  }

  close(): void {
    this.#flush();
    this.#isClosed = true;
    this.#cancelTick();
    this.#link?.close();
    this.#link = undefined;
  }

  #tick(): void {
    const { clock } = this.#options;
    const nowMs = clock.nowMs();
    if (this.#link === undefined) {
      if (nowMs >= this.#retryAtMs) this.#open(nowMs);
    } else if (this.#link.isReady()) {
      this.#readyAtMs = nowMs;
      if (this.#isAway && nowMs - this.#openedAtMs >= SETTLED_MS) this.#settle();
      this.#flush();
    } else if (nowMs - this.#readyAtMs > STALL_MS_MAX) {
      this.#fail(new Error(`it has taken nothing for ${STALL_MS_MAX / 1000} s`));
    }
    this.#cancelTick = clock.schedule(nowMs + FLUSH_INTERVAL_MS, () => this.#tick());
  }

  #open(nowMs: number): void {
    this.#openedAtMs = nowMs;
    this.#readyAtMs = nowMs;
    this.#link = this.#options.openLink(this.#options.to, (cause) => this.#fail(cause));
  }

  #flush(): void {
    while (this.#link?.isReady() === true) {
      const packet = this.#packer.take();
      if (packet === undefined) return;
      this.#link.send(packet);
    }
  }

  #fail(cause: unknown): void {
    if (this.#isClosed) return;
    const { clock, logger, key, to } = this.#options;
    this.#link?.close();
    this.#link = undefined;
    this.#retryAtMs = clock.nowMs() + RETRY_PAUSE_MS;
    if (this.#isAway) return;
    this.#isAway = true;
    const fields = { key, address: formatEndpoint(to), error: systemReason(cause) };
    logger.warn('metrics cannot be sent; trying again until they can', fields);
  }

  #settle(): void {
    const { logger, key, to } = this.#options;
    this.#isAway = false;
    logger.info('metrics are sent again', { key, address: formatEndpoint(to) });
  }
}
