/** Maximum size of a datagram, so that no network on the way has to split it. */
const PACKET_BYTES_LIMIT = 1400;

/**
 * Maximum number of waiting packets. Together they hold about as many lines as the queue of
 * go-metrics.
 */
const PACKET_COUNT_MAX = 128;

/**
 * Collects lines in packets that fit into a datagram. If too many packets wait, the oldest are
 * dropped. A line that is too long becomes a packet of its own.
 */
export class LinePacker {
  readonly #full: string[] = [];
  #open = '';
  #openBytes = 0;

  /** Whether a full packet is waiting. */
  get hasFull(): boolean {
    return this.#full.length > 0;
  }

  add(line: string): void {
    const lineBytes = Buffer.byteLength(line);
    if (this.#open !== '' && this.#openBytes + lineBytes >= PACKET_BYTES_LIMIT) {
      this.#full.push(this.#takeOpen());
      if (this.#full.length >= PACKET_COUNT_MAX) this.#full.shift();
    }
    this.#open += line;
    this.#openBytes += lineBytes;
  }

  /** Removes and returns the oldest packet, which may not be full yet; undefined: there is none. */
  take(): string | undefined {
    return this.#full.shift() ?? (this.#open === '' ? undefined : this.#takeOpen());
  }

  #takeOpen(): string {
    const packet = this.#open;
    this.#open = '';
    this.#openBytes = 0;
    return packet;
  }
}
