import { type Disk, isNoSpace, type Rng, randomUuid } from '@konsul/runtime/internal';
import type { FileChange } from '../config/file-writer.js';
import { isSame } from '../store/structural-equality.js';
import { DeadlineFile } from './deadline-file.js';
import { digestOf, readRecords } from './deadline-records.js';
import {
  type PersistedCheck,
  type PersistedTtlState,
  readPersistedCheck,
  writePersisted,
} from './persisted-files.js';

/** Its name does not end in `.json`, so it is not taken for the file of a check. */
const DEADLINES_NAME = 'deadlines';

/** A TTL check with its last report. */
export type ReportedCheck = PersistedCheck & { readonly ttlState: PersistedTtlState };

/** One version of the file of a TTL check. */
interface SavedReport {
  /** The file's content, with the deadline of the last heartbeat. */
  check: ReportedCheck;
  readonly deadlineInFileMs: number;
  readonly digest: Uint8Array;
  readonly synced: Promise<void>;
  /** The write or removal that has followed this version. */
  successor?: Promise<void>;
}

type WriteOrder = Pick<FileChange, 'isUnordered'>;

export interface CheckFilesOptions {
  readonly disk: Disk;
  readonly directory: string;
  readonly rng: Rng;
  /** Whether the agent has started on a full disk, where it cannot create the file of deadlines. */
  readonly isWaitingForSpace?: () => boolean;
  /** Replaces the file of a check, and syncs it. */
  readonly writeFile: (id: string, bytes: Uint8Array, order: WriteOrder) => Promise<void>;
}

/**
 * Reads and writes the files of checks, and spares a heartbeat that repeats the saved report the
 * syncs of a new file. Its deadline goes to the {@link DeadlineFile}, with the digest of the check's
 * file, so it applies to no other version of that file.
 *
 * The deadlines of one version never decrease, so a lost record can only shorten a check's time.
 */
export class CheckFiles {
  readonly #options: CheckFilesOptions;
  readonly #deadlines: DeadlineFile;
  readonly #reports = new Map<string, SavedReport>();
  #isLoaded = false;
  /** An agent without TTL checks never touches the file of deadlines. */
  #hasHadReports = false;

  constructor(options: CheckFilesOptions) {
    this.#options = options;
    this.#deadlines = new DeadlineFile(options.disk, `${options.directory}/${DEADLINES_NAME}`);
  }

  /**
   * Returns the stored checks with the deadlines of their last heartbeats.
   * @param readAll - calls `read` for the file of each check, and returns the results.
   */
  async load(
    readAll: (read: (bytes: Uint8Array) => PersistedCheck) => Promise<PersistedCheck[]>,
  ): Promise<PersistedCheck[]> {
    const digests = new Map<PersistedCheck, Uint8Array>();
    const stored = await readAll((bytes) => {
      const check = readPersistedCheck(bytes);
      if (check.ttlState !== undefined) digests.set(check, digestOf(bytes));
      return check;
    });
    const checks = digests.size === 0 ? stored : await this.#withDeadlines(stored, digests);
    this.#isLoaded = true;
    return checks;
  }

  async #withDeadlines(
    stored: PersistedCheck[],
    digests: ReadonlyMap<PersistedCheck, Uint8Array>,
  ): Promise<PersistedCheck[]> {
    const { disk, directory } = this.#options;
    this.#hasHadReports = true;
    const records = await this.#deadlines.read();
    // Unread records may hold any deadline, so the next heartbeat must write a new version.
    if (records === undefined) return stored;
    const deadlineOf = readRecords(records);
    // The former process may have died before it synced the name of a file.
    const synced = disk.syncDirectory(directory);
    await synced.catch(() => undefined);
    return stored.map((check) => {
      const digest = digests.get(check);
      if (check.ttlState === undefined || digest === undefined) return check;
      const deadlineInFileMs = check.ttlState.expiresAtWallMs;
      const expiresAtWallMs = deadlineOf(digest) ?? deadlineInFileMs;
      const renewed = { ...check, ttlState: { ...check.ttlState, expiresAtWallMs } };
      const id = idOf(check);
      if (expiresAtWallMs !== deadlineInFileMs) this.#deadlines.set(id, digest, expiresAtWallMs);
      this.#reports.set(id, { check: renewed, deadlineInFileMs, digest, synced });
      return renewed;
    });
  }

  /** Writes and syncs the file of a check. */
  save(check: PersistedCheck, order: WriteOrder = {}): Promise<void> {
    const { rng, writeFile } = this.#options;
    const id = idOf(check);
    const { ttlState } = check;
    if (ttlState === undefined) return this.forget(id, writeFile(id, writePersisted(check), order));
    this.#hasHadReports = true;
    // Without the id, a clock that was set back could repeat an earlier version with its digest.
    const bytes = writePersisted({ ...check, ttlState: { ...ttlState, id: randomUuid(rng) } });
    const synced = writeFile(id, bytes, order);
    const former = this.#reports.get(id);
    if (former !== undefined) former.successor = synced;
    this.#reports.set(id, {
      check: { ...check, ttlState },
      deadlineInFileMs: ttlState.expiresAtWallMs,
      digest: digestOf(bytes),
      synced,
    });
    return synced;
  }

  /** Stores a heartbeat, without a sync if it only extends the deadline. */
  async renew(check: ReportedCheck): Promise<void> {
    const id = idOf(check);
    const report = this.#reports.get(id);
    if (report === undefined || !onlyExtends(check, report.check)) return await this.save(check);
    report.check = check;
    try {
      // Until then, the check's record still belongs to the former version of its file.
      await report.synced;
      this.#deadlines.set(id, report.digest, check.ttlState.expiresAtWallMs);
      await this.#deadlines.write().catch((error: unknown) => {
        // An agent that was running when the disk filled takes such a heartbeat, too. The next
        // write that succeeds stores the deadline.
        if (!isNoSpace(error) || this.#options.isWaitingForSpace?.() !== true) throw error;
      });
    } catch {
      // The check's own file takes the deadline instead, and reports a lasting failure.
      await (report.successor ?? this.save(report.check));
    }
  }

  /** Drops the report of a check, given the change that removes it from the disk. Returns `change`. */
  forget(id: string, change: Promise<void>): Promise<void> {
    const former = this.#reports.get(id);
    if (former === undefined) return change;
    former.successor = change;
    this.#reports.delete(id);
    // If the change fails, the old file stays, and so does its record.
    change.then(
      () => this.#deadlines.release(id),
      () => undefined,
    );
    return change;
  }

  /**
   * Moves the deadlines into the checks' own files, which are synced. The file of
   * deadlines is removed unless one of these writes fails. Never rejects.
   */
  async close(): Promise<void> {
    if (!this.#isLoaded || !this.#hasHadReports) return;
    await this.#deadlines.close();
    const writes = Array.from(this.#reports.values(), ({ check, deadlineInFileMs, synced }) =>
      check.ttlState.expiresAtWallMs === deadlineInFileMs
        ? synced
        : this.save(check, { isUnordered: true }),
    );
    const outcomes = await Promise.allSettled(writes);
    if (outcomes.every(({ status }) => status === 'fulfilled')) await this.#deadlines.remove();
  }
}

function idOf({ registration }: PersistedCheck): string {
  return registration.id ?? '';
}

function onlyExtends(check: ReportedCheck, saved: ReportedCheck): boolean {
  return (
    check.ttlState.expiresAtWallMs >= saved.ttlState.expiresAtWallMs &&
    check.ttlState.status === saved.ttlState.status &&
    check.ttlState.output === saved.ttlState.output &&
    check.token === saved.token &&
    check.origin === saved.origin &&
    isSame(check.registration, saved.registration)
  );
}
