/** A smaller decrease is not worth a snapshot. */
const SHRUNK_SHARE = 1 / 16;
const SHRUNK_BYTES_MIN = 256 * 1024;

/** Compares the store's size with the largest one that its log or its last snapshot may hold. */
export class PeakSize {
  #bytes = 0;
  #peakBytes = 0;

  get hasShrunk(): boolean {
    const lostBytes = this.#peakBytes - this.#bytes;
    return lostBytes >= Math.max(SHRUNK_BYTES_MIN, SHRUNK_SHARE * this.#peakBytes);
  }

  note(bytes: number): void {
    this.#bytes = bytes;
    this.#peakBytes = Math.max(this.#peakBytes, bytes);
  }

  /** A snapshot has replaced the earlier states. */
  forget(): void {
    this.#peakBytes = this.#bytes;
  }
}
