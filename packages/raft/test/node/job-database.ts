import { text } from 'node:stream/consumers';
import type {
  CommandEntry,
  SessionChanges,
  SessionStore,
  SnapshotMetadata,
  StateMachine,
  StateMachineSnapshot,
} from '../../src/index.js';

/** The contents of a database after one transaction. */
export interface Contents {
  readonly index: number;
  readonly jobs: readonly string[];
  readonly sessions: ReadonlyMap<string, Uint8Array>;
}

/** The disk of a database: its transactions since the last flush, oldest first. */
export class JobDisk {
  versions: Contents[] = [{ index: 0, jobs: [], sessions: new Map() }];
  restoreCount = 0;
  appliedCount = 0;
  /** Called before and after each write; it throws to end the process there. */
  onWrite: () => void = () => undefined;

  get contents(): Contents {
    return this.versions.at(-1) as Contents;
  }

  write(contents: Contents): void {
    this.onWrite();
    this.versions = [...this.versions.slice(-3), contents];
    this.onWrite();
  }

  /** Loses up to `count` of the newest transactions, as a power failure does. */
  lose(count: number): void {
    this.versions = this.versions.slice(0, Math.max(1, this.versions.length - count)).slice(-1);
  }
}

/** A list of jobs on disk. A command adds a job, and its result is the job's position. */
export class JobDatabase implements StateMachine<number>, SessionStore {
  readonly #disk: JobDisk;
  /** True if `apply` and `restore` end their own transactions, without the sessions. */
  readonly #commitsAlone: boolean;
  #jobs: string[];

  constructor(disk: JobDisk, commitsAlone: boolean) {
    this.#disk = disk;
    this.#commitsAlone = commitsAlone;
    this.#jobs = [...disk.contents.jobs];
  }

  lastApplied(): number {
    return this.#disk.contents.index;
  }

  apply(entries: readonly CommandEntry[]): number[] {
    this.#disk.appliedCount += entries.length;
    const results = entries.map(({ data }) => this.#jobs.push(new TextDecoder().decode(data)));
    this.#commitAlone(entries.at(-1)?.index ?? 0);
    return results;
  }

  snapshot(): StateMachineSnapshot {
    return { data: [new TextEncoder().encode(JSON.stringify(this.#jobs))] };
  }

  async restore({ index }: SnapshotMetadata, data: AsyncIterable<Uint8Array>): Promise<void> {
    this.#disk.restoreCount += 1;
    this.#jobs = JSON.parse(await text(data));
    this.#commitAlone(index);
  }

  load(): Iterable<[string, Uint8Array]> {
    return [...this.#disk.contents.sessions].sort(([one], [other]) => other.localeCompare(one));
  }

  commit({ index, replacesAll, records }: SessionChanges): void {
    const sessions = new Map(replacesAll ? [] : this.#disk.contents.sessions);
    for (const [key, value] of records) {
      if (value === undefined) sessions.delete(key);
      else sessions.set(key, value);
    }
    this.#disk.write({ index, jobs: [...this.#jobs], sessions });
  }

  #commitAlone(index: number): void {
    if (!this.#commitsAlone) return;
    this.#disk.write({ ...this.#disk.contents, index, jobs: [...this.#jobs] });
  }
}
