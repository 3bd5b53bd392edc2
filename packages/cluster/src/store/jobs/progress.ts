import { ClusterError } from '../../errors.js';
import { sleep } from '../../node/waiting.js';
import type { MemberAccess } from '../access/member-access.js';

const BYTES_MAX = 1_024;
const INTERVAL_MS = 1_000;

/** Sends the progress of one run: the first value at once, and then the newest one once a second. */
export class Progress {
  /** The newest value. */
  text: string | undefined;
  readonly #access: MemberAccess;
  readonly #heldKey: string;
  readonly #isRunning: () => boolean;
  #isSending = false;

  constructor(access: MemberAccess, heldKey: string, isRunning: () => boolean) {
    this.#access = access;
    this.#heldKey = heldKey;
    this.#isRunning = isRunning;
  }

  /** @throws ClusterError TOO_LARGE */
  set(text: string): void {
    const bytes = Buffer.byteLength(text);
    if (bytes > BYTES_MAX) {
      const detail = `the progress has ${bytes} bytes of JSON; the limit is ${BYTES_MAX}`;
      throw new ClusterError('TOO_LARGE', detail);
    }
    this.text = text;
    if (!this.#isSending) void this.#send();
  }

  async #send(): Promise<void> {
    const access = this.#access;
    this.#isSending = true;
    for (let sent: string | undefined; sent !== this.text && this.#isRunning();) {
      const pause = sleep(access.host.clock, INTERVAL_MS);
      try {
        await access.awaitVersion2(access.deadline({}), 'the progress of a job');
        const progress = this.text as string;
        await access.sender.send({ type: 'progress', heldKey: this.#heldKey, progress });
        sent = progress;
      } catch (error) {
        if (!access.hasVersion2 && access.problem() === undefined)
          access.log.warn('progress', 'the progress of a job is not stored', { error });
        // The status says why the store takes no commands, and the next round tries again.
      }
      await pause;
    }
    this.#isSending = false;
  }
}
