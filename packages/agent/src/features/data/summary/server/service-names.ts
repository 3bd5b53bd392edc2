import { Buffer } from 'node:buffer';
import type { Clock, Logger } from '@konsul/runtime';
import type { DataDirectory } from '../../../../config/data-directory.js';
import { FileWriter } from '../../../../config/file-writer.js';
import { OUTAGE_CACHE_MS } from '../../../../config/network-settings.js';
import type { KnownNames } from '../known-summaries.js';

const NAME = 'remote-services.json';
/** A crash loses the names since the last write, so the pause after a write depends on its size. */
const SAVED_BYTES_PER_MS = 64;
/** The pause after a large or a failed write. */
const PAUSE_MS_MAX = 15_000;
/** The most characters of names in the file. */
const NAMES_LENGTH_MAX = 4_194_304;

interface Stored {
  readonly datacenter: string;
  /** The neighbour through which it last answered; its own name if it was called directly. */
  readonly via: string;
  /** The time since which it is silent; 0 while it answers. */
  readonly lostAtWallMs: number;
  readonly services: readonly string[];
}

type Remembered = Omit<Stored, 'datacenter' | 'services'> & Pick<KnownNames, 'names' | 'version'>;

export interface ServiceNamesOptions {
  readonly dataDirectory: Pick<DataDirectory, 'path' | 'disk'> | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Whether a datacenter is linked, or may be one that has not answered since the start. */
  readonly mayExist: (datacenter: string) => boolean;
  /** Whether a datacenter was removed from the federation. */
  readonly isRemoved: (datacenter: string) => boolean;
}

/**
 * The names of the services that each other datacenter was last known to have. They outlast its summary
 * and a restart, so that a cut-off server does not call them unknown. Failures are only logged.
 */
export class ServiceNames {
  readonly #options: ServiceNamesOptions;
  readonly #writer: FileWriter | undefined;
  readonly #remembered = new Map<string, Remembered>();
  readonly #neighbours = new Map<string, string>();
  #isChanged = false;
  #nextSaveAtMs = -Infinity;

  constructor(options: ServiceNamesOptions) {
    this.#options = options;
    this.#writer = options.dataDirectory && new FileWriter(options.dataDirectory.disk);
  }

  async load(): Promise<void> {
    const { dataDirectory, clock, logger } = this.#options;
    if (dataDirectory === undefined) return;
    const { disk, path } = dataDirectory;
    try {
      if (!(await disk.list(path)).includes(NAME)) return;
      const text = Buffer.from(await disk.readFile(`${path}/${NAME}`)).toString();
      for (const stored of (JSON.parse(text) as readonly Stored[]).filter(isWhole)) {
        const { datacenter, via, services } = stored;
        const lostAtWallMs = stored.lostAtWallMs || clock.wallMs();
        this.#isChanged ||= stored.lostAtWallMs === 0;
        const names = new Set(services);
        this.#remembered.set(datacenter, { via, lostAtWallMs, names, version: -1 });
      }
    } catch (error) {
      logger.warn('the service names of other datacenters cannot be read', { file: NAME, error });
    }
  }

  /** The datacenters that were last known to have a service, given by its key in a summary. */
  datacentersWith(service: string): readonly string[] {
    return [...this.#remembered].flatMap(([one, { names }]) => (names.has(service) ? one : []));
  }

  /** The hub behind which a datacenter was. */
  hubOf(datacenter: string): string | undefined {
    const via = this.#remembered.get(datacenter)?.via;
    return via === datacenter ? undefined : via;
  }

  noteRoute(datacenter: string, neighbour: string): void {
    this.#neighbours.set(datacenter, neighbour);
  }

  /** Takes the names of the present summaries, and saves them if that is due. */
  follow(present: readonly KnownNames[]): void {
    const { clock } = this.#options;
    const heard = new Set<string>();
    for (const { datacenter, names, version, status } of present) {
      if (status === 'denied') this.#forget(datacenter);
      if (status !== 'heard') continue;
      heard.add(datacenter);
      const via = this.#neighbours.get(datacenter) ?? datacenter;
      const former = this.#remembered.get(datacenter);
      const isSame = former?.names === names && former.version === version && former.via === via;
      if (!isSame || former.lostAtWallMs > 0) {
        this.#set(datacenter, { via, names, version, lostAtWallMs: 0 });
      }
    }
    for (const [datacenter, former] of this.#remembered) {
      if (heard.has(datacenter)) continue;
      if (former.lostAtWallMs === 0)
        this.#set(datacenter, { ...former, lostAtWallMs: clock.wallMs() });
      else if (this.#isGone(datacenter, former)) this.#forget(datacenter);
    }
    if (clock.nowMs() >= this.#nextSaveAtMs) this.#save();
  }

  async stop(): Promise<void> {
    this.#save();
    await this.#writer?.settled();
  }

  /** A hub does not say whether it has lost a datacenter or unlinked it, so only time can tell. */
  #isGone(datacenter: string, { lostAtWallMs }: Remembered): boolean {
    const { clock, mayExist, isRemoved } = this.#options;
    if (isRemoved(datacenter)) return true;
    return clock.wallMs() - lostAtWallMs > OUTAGE_CACHE_MS && !mayExist(datacenter);
  }

  #set(datacenter: string, remembered: Remembered): void {
    const hadNames = (this.#remembered.get(datacenter)?.version ?? 0) !== 0;
    this.#remembered.set(datacenter, remembered);
    this.#isChanged ||= hadNames || remembered.names.size > 0;
  }

  #forget(datacenter: string): void {
    this.#neighbours.delete(datacenter);
    if (this.#remembered.delete(datacenter)) this.#isChanged = true;
  }

  #save(): void {
    const { dataDirectory, clock, logger } = this.#options;
    if (!this.#isChanged || dataDirectory === undefined) return;
    this.#isChanged = false;
    // Each datacenter gets an equal share, so that a large one leaves room for the others.
    const share = NAMES_LENGTH_MAX / this.#remembered.size;
    const all = Array.from(this.#remembered, ([datacenter, { via, lostAtWallMs, names }]) => {
      const services: string[] = [];
      let length = 0;
      for (const name of names.keys()) {
        length += name.length + 3;
        if (length > share) break;
        services.push(name);
      }
      return { datacenter, via, lostAtWallMs, services } satisfies Stored;
    });
    const bytes = Buffer.from(JSON.stringify(all));
    this.#nextSaveAtMs = clock.nowMs() + Math.min(PAUSE_MS_MAX, bytes.length / SAVED_BYTES_PER_MS);
    this.#writer
      ?.replace({ path: `${dataDirectory.path}/${NAME}`, bytes, after: [] })
      .catch((error: unknown) => {
        this.#isChanged = true;
        this.#nextSaveAtMs = clock.nowMs() + PAUSE_MS_MAX;
        logger.warn('a restart will not know the service names of other datacenters', { error });
      });
  }
}

function isWhole({ datacenter, via, lostAtWallMs, services }: Stored): boolean {
  const hasNames = Array.isArray(services) && services.every((one) => typeof one === 'string');
  return hasNames && typeof datacenter === 'string' && typeof via === 'string' && lostAtWallMs >= 0;
}
