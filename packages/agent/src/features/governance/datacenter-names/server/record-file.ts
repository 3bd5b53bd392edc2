import { writeFileAtomically } from '@konsul/runtime';
import type { ServerParts } from '../../../../cluster/server-module.js';
import { clustersWith, emptyRecord, type NameRecord, withClusters } from '../record.js';
import { parseRecords } from './record-json.js';

const FILE = 'datacenter-names.json';

/** Keeps the records outside of Raft, so that a restore leaves them. */
export class RecordFile {
  readonly #server: ServerParts;
  readonly #records: () => readonly NameRecord[];
  #saved: readonly NameRecord[] = [];
  #writing: Promise<unknown> = Promise.resolve();

  constructor(server: ServerParts, records: () => readonly NameRecord[]) {
    this.#server = server;
    this.#records = records;
  }

  /** A damaged file does not stop the server, since other servers hold the records, too. */
  async load(): Promise<readonly NameRecord[]> {
    const { dataDirectory, context } = this.#server;
    if (dataDirectory === undefined) return [];
    const { disk, path } = dataDirectory;
    try {
      if (!(await disk.list(path)).includes(FILE)) return [];
      const bytes = await disk.readFile(`${path}/${FILE}`);
      return completed(parseRecords(new TextDecoder().decode(bytes)), context.config.datacenter);
    } catch (error) {
      const text = 'cannot read the clusters of other datacenters; asking other servers for them';
      context.logger.warn(text, { file: FILE, error });
      return [];
    }
  }

  /** Resolves when the present records are on disk. */
  save(): Promise<void> {
    const written = this.#writing.then(() => this.#write());
    this.#writing = written.catch(() => undefined);
    return written;
  }

  async #write(): Promise<void> {
    const { dataDirectory: directory } = this.#server;
    const records = this.#records();
    if (directory === undefined || isSameList(records, this.#saved)) return;
    const bytes = Buffer.from(`${JSON.stringify(records)}\n`);
    await writeFileAtomically(directory.disk, directory.path, FILE, bytes);
    this.#saved = records;
  }
}

function isSameList(one: readonly NameRecord[], other: readonly NameRecord[]): boolean {
  return one.length === other.length && one.every((record, at) => record === other[at]);
}

/**
 * Adds the times of admission to a file of release 0.7. If it has no record of the own name, the other
 * datacenters in it have admitted this cluster.
 */
function completed(records: readonly NameRecord[], own: string): readonly NameRecord[] {
  if (records.some(({ clusters }) => clusters.some(({ admittedMs }) => admittedMs))) return records;
  const others = records.filter(({ datacenter }) => datacenter !== own);
  const mine = records.find(({ datacenter }) => datacenter === own) ?? emptyRecord(own);
  const dated = others.map((record) => {
    const holders = clustersWith(record, 'admitted', 'replaced').map((one) => ({
      ...one,
      admittedMs: one.check?.atMs || one.firstSeenMs,
    }));
    return withClusters(record, holders);
  });
  return records.length === 0 ? [] : [...dated, mine];
}
