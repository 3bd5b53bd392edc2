import type { RaftNodeStatus } from '@konsul/raft';
import type { Directory } from './server-directory.js';

/** These count ticks of 250 ms and not time, so that a pause of the process blames no disk. */
const IDLE_TICKS = 20;
const PROBE_TICKS = 16;
const STALLED_TICKS = 2;

/** Finds a disk that hangs. An idle log shows nothing, so then one byte is written every 5 s. */
export class DiskWatch {
  readonly #directory: Directory;
  #lastIndex = 0;
  #idleTicks = 0;
  #stalledTicks = 0;
  /** Undefined while no probe is open. */
  #probeTicks: number | undefined;

  constructor(directory: Directory) {
    this.#directory = directory;
  }

  get isHanging(): boolean {
    return this.#stalledTicks >= STALLED_TICKS || (this.#probeTicks ?? 0) >= PROBE_TICKS;
  }

  get isProbeLate(): boolean {
    return (this.#probeTicks ?? 0) > 0;
  }

  tick({ lastIndex, isStorageStalled }: RaftNodeStatus, count: number): void {
    this.#stalledTicks = isStorageStalled === true ? this.#stalledTicks + 1 : 0;
    this.#idleTicks = lastIndex === this.#lastIndex ? this.#idleTicks + count : 0;
    this.#lastIndex = lastIndex;
    if (this.#probeTicks !== undefined) this.#probeTicks += count;
    else if (this.#idleTicks >= IDLE_TICKS) void this.#probe();
  }

  async #probe(): Promise<void> {
    this.#idleTicks = 0;
    this.#probeTicks = 0;
    // An error is an answer, too. If the log meets it, the server stops.
    await this.#directory.probe().catch(() => undefined);
    this.#probeTicks = undefined;
  }
}
