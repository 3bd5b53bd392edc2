import { type Clock, type Disk, type Logger, type Rng, writeFileAtomically } from '@konsul/runtime';
import { LeaderPeriod, type LeaderPeriodAges } from './leader-period.js';
import { createRepeater, type Repeater } from './repeater.js';

const FILE = 'leader-contact.json';
const LOOK_INTERVAL_MS = 5000;
const CLOCK_DRIFT_MS = 1000;
/** How often the time of the last contact is written to disk while there is a leader. */
const KEEP_INTERVAL_MS = 60_000;
/**
 * The age that a state of unknown age reports: a year. That exceeds the limits that callers set, but
 * not the default of `dns_config.max_stale`, which stands for no limit.
 */
const UNKNOWN_AGE_MS = 365 * 86_400_000;

/** The state with the entries up to `appliedIndex` was in sync with a leader's at `atMs` since 1970. */
interface Contact {
  readonly atMs: number;
  readonly appliedIndex: number;
}

export interface LeaderContactOptions {
  /** The time since the state was last level with a leader's; undefined: never in this process. */
  readonly contactMs: () => number | undefined;
  /** Whether this process has applied all entries that were committed before its start. */
  readonly isRecovered: () => boolean;
  readonly position: () => { readonly appliedIndex: number; readonly lastIndex: number };
  /**
   * The data directory. Without one, the time of the last contact is lost when the process ends.
   */
  readonly directory: { readonly path: string; readonly disk: Disk } | undefined;
  readonly clock: Clock;
  readonly rng: Rng;
  readonly logger: Logger;
}

/**
 * Measures the age of this server's state by its last contact with a leader. The time is written to
 * disk, so that a server which starts without a leader can answer from its state and say how old
 * the state is. The file also keeps the start of the cluster's {@link LeaderPeriod}.
 *
 * Raft does not flush its commit index, so after a crash the state can lack entries that it had at
 * that time. A stored time therefore counts only for a state that has reached its stored index.
 */
export class LeaderContact {
  readonly #options: LeaderContactOptions;
  readonly #period = new LeaderPeriod(LOOK_INTERVAL_MS);
  #repeater: Repeater | undefined;
  /** The contacts on disk: the last one, and the last one with a lower index. */
  #stored: readonly Contact[] = [];
  #hadState = false;
  #isRecovered = false;
  #writtenAtMs = 0;
  #keepIntervalMs = KEEP_INTERVAL_MS;

  constructor(options: LeaderContactOptions) {
    this.#options = options;
  }

  /**
   * The time since the last contact with a leader. Undefined until the state is recovered, if there
   * never was a leader, and if no stored time applies to the state.
   */
  get agoMs(): number | undefined {
    this.#isRecovered ||= this.#options.isRecovered();
    if (!this.#isRecovered) return undefined;
    return this.#options.contactMs() ?? this.#storedAgoMs();
  }

  /** The age for stale reads. Like {@link agoMs}, but a recovered state of unknown age is very old. */
  get ageMs(): number | undefined {
    return this.agoMs ?? (this.#isRecovered && this.#hadState ? UNKNOWN_AGE_MS : undefined);
  }

  /** Undefined while the cluster has been without a leader for longer than an election takes. */
  get period(): LeaderPeriodAges | undefined {
    this.#noteContact();
    return this.#period.agesAt(this.#options.clock.nowMs());
  }

  /** See {@link LeaderPeriod.count}. */
  get periodCount(): number {
    return this.#period.count;
  }

  /** Writes each contact to disk from here on, so that a crash is told from a longer stop. */
  keepPeriod(): void {
    this.#keepIntervalMs = 0;
  }

  /** Takes the period of another server of this cluster. */
  addPeriod(ages: LeaderPeriodAges): void {
    this.#period.add(ages, this.#options.clock.nowMs());
  }

  /**
   * Reads the stored time of the last contact with a leader, and starts to keep it up to date on
   * disk.
   *
   * @param hasState - whether an earlier process had a leader.
   */
  async start(hasState: boolean): Promise<void> {
    const { clock, rng, logger } = this.#options;
    if (hasState) this.#stored = await this.#recall();
    this.#hadState = hasState;
    const onError = (error: unknown): void =>
      logger.warn('the time of the last contact with the leader cannot be saved', {
        file: FILE,
        error,
      });
    const task = (): Promise<void> => this.#look();
    this.#repeater = createRepeater({ intervalMs: LOOK_INTERVAL_MS, clock, rng, task, onError });
  }

  async stop(): Promise<void> {
    this.#repeater?.stop();
    // Write the exact time: otherwise the next process would consider the last contact up to a
    // minute older than it is.
    await this.#keep(0).catch(() => undefined);
  }

  /**
   * Writes the time of the last contact to disk. While there is a leader, it is written only
   * rarely. Once contact is lost, the exact time is written.
   */
  async #look(): Promise<void> {
    this.#noteContact();
    const isThere = (this.#options.contactMs() ?? Number.POSITIVE_INFINITY) < LOOK_INTERVAL_MS;
    await this.#keep(isThere ? this.#keepIntervalMs : 0);
  }

  #storedAgoMs(): number | undefined {
    const { position, clock } = this.#options;
    const { appliedIndex } = position();
    const contact = this.#stored.find((one) => one.appliedIndex <= appliedIndex);
    return contact && Math.max(0, clock.wallMs() - contact.atMs);
  }

  #noteContact(): void {
    const agoMs = this.#options.contactMs();
    if (agoMs !== undefined) this.addPeriod({ beganAgoMs: agoMs, contactAgoMs: agoMs });
  }

  /**
   * Writes the time of the last contact to disk, if it is later than the written time by more than
   * the tolerance.
   */
  async #keep(toleranceMs: number): Promise<void> {
    const { contactMs, position, directory, clock } = this.#options;
    const agoMs = contactMs();
    if (directory === undefined || agoMs === undefined) return;
    const heardAtMs = clock.wallMs() - agoMs;
    // Ignore tiny differences: `heardAtMs` is computed from two clocks, which drift apart.
    if (heardAtMs - this.#writtenAtMs <= Math.max(toleranceMs, CLOCK_DRIFT_MS)) return;
    const ledSinceMs = clock.wallMs() - (this.period?.beganAgoMs ?? agoMs);
    const [heardAt, ledSince] = [heardAtMs, ledSinceMs].map((ms) => new Date(ms).toISOString());
    const { appliedIndex } = position();
    const earlier = this.#stored.find((one) => one.appliedIndex < appliedIndex);
    const text = JSON.stringify({ heardAt, ledSince, appliedIndex, earlier });
    await writeFileAtomically(directory.disk, directory.path, FILE, Buffer.from(`${text}\n`));
    this.#writtenAtMs = heardAtMs;
    this.#stored = [{ atMs: heardAtMs, appliedIndex }, ...(earlier ? [earlier] : [])];
  }

  async #recall(): Promise<readonly Contact[]> {
    const { position, directory, clock, logger } = this.#options;
    try {
      if (!(await directory?.disk.list(directory.path))?.includes(FILE)) return [];
      const bytes = await directory?.disk.readFile(`${directory.path}/${FILE}`);
      const stored = JSON.parse(new TextDecoder().decode(bytes)) as Record<string, unknown>;
      const atMs = Date.parse(String(stored['heardAt']));
      if (Number.isNaN(atMs)) return [];
      const wallMs = clock.wallMs();
      const beganMs = Math.min(Date.parse(String(stored['ledSince'])) || atMs, wallMs);
      const contactAgoMs = Math.max(0, wallMs - atMs);
      this.addPeriod({ beganAgoMs: wallMs - beganMs, contactAgoMs });
      // A stored file can lack the index, and then its time counts only for the whole log.
      const last = { atMs, appliedIndex: Number(stored['appliedIndex'] ?? position().lastIndex) };
      const earlier = stored['earlier'] as Contact | undefined;
      // A time in the future tells nothing: the clock has been set back.
      return [last, ...(earlier ? [earlier] : [])].filter((one) => one.atMs <= wallMs);
    } catch (error) {
      logger.warn('the time of the last contact with the leader is not saved', {
        file: FILE,
        error,
      });
      return [];
    }
  }
}
