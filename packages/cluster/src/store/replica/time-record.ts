import { createOccasionalLog, type OccasionalLog } from '@konsul/runtime/internal';
import { reasonOf } from '../../errors.js';
import type { Replica } from '../../node/group/replica.js';
import type { Host } from '../../node/host.js';
import { textOfBytes } from '../../wire/json.js';
import type { Reading, TimeSource } from '../core/downtime.js';
import type { StoreClock } from './store-clock.js';

const FILE = 'time.json';
/** The record follows a change of the wall clock that is larger. */
const DRIFT_MS = 250;
const RETRY_MS = 5_000;

/** It holds no time but a difference, so it stays true without a write while both clocks run. */
interface Saved extends TimeSource {
  readonly group: string;
  /** This machine's wall clock less the store's time. */
  readonly wallOffsetMs: number;
}

/** Lets this server tell the store's time after a restart, by its own wall clock. */
export class TimeRecord {
  readonly #storeClock: StoreClock;
  readonly #host: Host;
  readonly #log: OccasionalLog;
  #saved: Saved | undefined;
  #server: Pick<Replica, 'server' | 'directory'> | undefined;
  /** Never rejects. */
  #saving: Promise<void> | undefined;
  #retryAtMs = Number.NEGATIVE_INFINITY;

  constructor(storeClock: StoreClock, host: Host) {
    this.#storeClock = storeClock;
    this.#host = host;
    this.#log = createOccasionalLog(host);
  }

  /** A file that is missing or damaged is no record. */
  async load(directory: string): Promise<void> {
    try {
      const saved: Saved = JSON.parse(
        textOfBytes(await this.#host.disk.readFile(`${directory}/${FILE}`)),
      );
      if ([saved.term, saved.sinceTerm, saved.wallOffsetMs].every(Number.isSafeInteger))
        this.#saved = saved;
    } catch {
      this.#saved = undefined;
    }
  }

  /** Keeps the file up to date for as long as the server runs. */
  follow(replica: Pick<Replica, 'server' | 'directory'>): void {
    this.#server = replica;
    replica.server.onChange(() => this.#saveIfStale());
  }

  /** By the monotonic clock if this process has been told the time, and else by the wall clock. */
  reading(): Reading | undefined {
    const saved = this.#saved;
    const { reading } = this.#storeClock;
    if (reading !== undefined || saved === undefined) return reading;
    if (saved.group !== this.#server?.server.status.own.group) return undefined;
    const { term, sinceTerm, wallOffsetMs } = saved;
    return { term, sinceTerm, timeMs: this.#host.clock.wallMs() - wallOffsetMs };
  }

  /** The store's time by this machine alone. It is minus infinity if the replica knows better. */
  estimateMs(): number {
    const { backupOffsetMs, commandTerm } = this.#storeClock;
    if (backupOffsetMs !== undefined) return this.#host.clock.wallMs() - backupOffsetMs;
    const reading = this.reading();
    return reading !== undefined && reading.term >= commandTerm ? reading.timeMs : -Infinity;
  }

  /** @returns whether the disk holds what the leader has told. */
  async take({ timeMs, ...source }: Reading): Promise<boolean> {
    if (source.term < (this.reading()?.term ?? 0)) return false;
    this.#storeClock.tell(source, timeMs);
    await this.#saving;
    this.#saveIfStale();
    await this.#saving;
    return this.#saved?.term === source.term;
  }

  #saveIfStale(): void {
    const { clock } = this.#host;
    const { reading } = this.#storeClock;
    if (reading === undefined || this.#server === undefined || this.#saving !== undefined) return;
    const { state, own } = this.#server.server.status;
    if (state === 'stopped' || own.group === undefined || clock.nowMs() < this.#retryAtMs) return;
    const { term, sinceTerm, timeMs } = reading;
    const wallOffsetMs = Math.ceil(clock.wallMs() - timeMs);
    const old = this.#saved;
    const isSame = old?.group === own.group && old.term === term && old.sinceTerm === sinceTerm;
    if (isSame && Math.abs(wallOffsetMs - old.wallOffsetMs) <= DRIFT_MS) return;
    const saved = { group: own.group, term, sinceTerm, wallOffsetMs };
    this.#saving = this.#server.directory
      .saveFile(FILE, saved)
      .then(
        () => {
          this.#saved = saved;
        },
        (error: unknown) => {
          this.#retryAtMs = clock.nowMs() + RETRY_MS;
          const message = "the store's time was not saved, so a downtime may not count";
          this.#log.warn('time', message, { reason: reasonOf(error) });
        },
      )
      .finally(() => {
        this.#saving = undefined;
      });
  }
}
