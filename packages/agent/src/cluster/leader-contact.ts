import { type Clock, type Disk, type Logger, type Rng, writeFileAtomically } from '@konsul/runtime';
import { LeaderPeriod, type LeaderPeriodAges } from './leader-period.js';
import { createRepeater, type Repeater } from './repeater.js';

const FILE = 'leader-contact.json';
const LOOK_INTERVAL_MS = 5000;
const CLOCK_DRIFT_MS = 1000;
/** How often the time of the last contact is written to disk while there is a leader. */
const KEEP_INTERVAL_MS = 60_000;

export interface LeaderContactOptions {
  /** The time since the state was last level with a leader's; undefined: never in this process. */
  readonly contactMs: () => number | undefined;
  /** Whether this process has applied all entries that were committed before its start. */
  readonly isRecovered: () => boolean;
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
 */
export class LeaderContact {
  readonly #options: LeaderContactOptions;
  readonly #period = new LeaderPeriod(LOOK_INTERVAL_MS);
  #repeater: Repeater | undefined;
  /**
   * Time of the last contact in an earlier process, in milliseconds since 1970; undefined: there
   * was none.
   */
  #earlierAtMs: number | undefined;
  #isRecovered = false;
  #writtenAtMs = 0;
  #keepIntervalMs = KEEP_INTERVAL_MS;

  constructor(options: LeaderContactOptions) {
    this.#options = options;
  }

  /**
   * The time since the last contact with a leader. Undefined until the state is recovered, and if
   * there never was a leader.
   */
  get agoMs(): number | undefined {
    this.#isRecovered ||= this.#options.isRecovered();
    if (!this.#isRecovered) return undefined;
    const { contactMs, clock } = this.#options;
    const earlierAtMs = this.#earlierAtMs;
    return contactMs() ?? (earlierAtMs && Math.max(0, clock.wallMs() - earlierAtMs));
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
   * @param hasState - whether an earlier process had a leader. If it had one but stored no time,
   * the current time is used.
   */
  async start(hasState: boolean): Promise<void> {
    const { clock, rng, logger } = this.#options;
    if (hasState) this.#earlierAtMs = (await this.#recall()) ?? clock.wallMs();
    const onError = (error: unknown): void =>
      logger.warn('when the leader was last heard cannot be remembered', { file: FILE, error });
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

  #noteContact(): void {
    const agoMs = this.#options.contactMs();
    if (agoMs !== undefined) this.addPeriod({ beganAgoMs: agoMs, contactAgoMs: agoMs });
  }

  /**
   * Writes the time of the last contact to disk, if it is later than the written time by more than
   * the tolerance.
   */
  async #keep(toleranceMs: number): Promise<void> {
    const { contactMs, directory, clock } = this.#options;
    const agoMs = contactMs();
    if (directory === undefined || agoMs === undefined) return;
    const heardAtMs = clock.wallMs() - agoMs;
    // Ignore tiny differences: `heardAtMs` is computed from two clocks, which drift apart.
    if (heardAtMs - this.#writtenAtMs <= Math.max(toleranceMs, CLOCK_DRIFT_MS)) return;
    const ledSinceMs = clock.wallMs() - (this.period?.beganAgoMs ?? agoMs);
    const [heardAt, ledSince] = [heardAtMs, ledSinceMs].map((ms) => new Date(ms).toISOString());
    const text = JSON.stringify({ heardAt, ledSince });
    await writeFileAtomically(directory.disk, directory.path, FILE, Buffer.from(`${text}\n`));
    this.#writtenAtMs = heardAtMs;
  }

  async #recall(): Promise<number | undefined> {
    const { directory, clock, logger } = this.#options;
    try {
      if (!(await directory?.disk.list(directory.path))?.includes(FILE)) return undefined;
      const bytes = await directory?.disk.readFile(`${directory.path}/${FILE}`);
      const stored = JSON.parse(new TextDecoder().decode(bytes)) as Record<string, unknown>;
      const atMs = Date.parse(String(stored['heardAt']));
      if (Number.isNaN(atMs)) return undefined;
      const wallMs = clock.wallMs();
      const beganMs = Math.min(Date.parse(String(stored['ledSince'])) || atMs, wallMs);
      const contactAgoMs = Math.max(0, wallMs - atMs);
      this.addPeriod({ beganAgoMs: wallMs - beganMs, contactAgoMs });
      return atMs;
    } catch (error) {
      logger.warn('when the leader was last heard is not remembered', { file: FILE, error });
      return undefined;
    }
  }
}
