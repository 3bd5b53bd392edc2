import { invariant } from '@konsul/runtime/core/internal';
import {
  ADVERT_COUNT_MAX,
  type Advert,
  type AdvertCursor,
  type AdvertMessage,
  isSameAdvert,
  isSamePath,
} from './advert.js';

interface Entry {
  /** Undefined: the route was withdrawn. */
  readonly advert: Advert | undefined;
  readonly version: number;
}

/** The adverts for one neighbouring datacenter, each with the version of its last change. */
export class AdvertLog {
  /** The version of the last change of any kind. */
  version: number;
  /** The version at which a path last appeared, changed or was withdrawn. */
  pathVersion = 0;
  /** The version at which an advertised path last became invalid. */
  lossVersion = 0;
  readonly #epoch: number;
  readonly #entries = new Map<string, Entry>();
  /** Changes up to this version are forgotten. */
  #floor: number;
  /** The latest version that a neighbour may hold. */
  #sharedVersion = 0;
  #revision: number | undefined;

  constructor({ epoch, version }: AdvertCursor) {
    this.#epoch = epoch;
    this.version = version;
    this.#floor = version;
  }

  get targets(): readonly string[] {
    return [...this.#entries.keys()];
  }

  put(target: string, advert: Advert | undefined, version: number): void {
    const before = this.#entries.get(target)?.advert;
    if (isSameAdvert(before, advert)) return;
    this.#entries.set(target, { advert, version });
    this.#advanceTo(version);
    if (isSamePath(before, advert)) return;
    this.pathVersion = version;
    if (before !== undefined) this.lossVersion = version;
    if (this.#entries.size > 2 * ADVERT_COUNT_MAX) this.#forgetWithdrawn();
  }

  putRevision(revision: number | undefined, version: number): void {
    if (revision === this.#revision) return;
    this.#revision = revision;
    this.#advanceTo(version);
  }

  /** The changes after a cursor, or all adverts if this log cannot continue from it. */
  after(cursor: AdvertCursor | undefined): Required<AdvertMessage> {
    const { version } = this;
    const known = cursor?.epoch === this.#epoch ? cursor.version : 0;
    const since = known >= this.#floor && known <= version ? known : 0;
    const adverts: Advert[] = [];
    const withdrawn: string[] = [];
    for (const [target, entry] of since === version ? [] : this.#entries) {
      if (entry.version <= since) continue;
      if (entry.advert !== undefined) adverts.push(entry.advert);
      else if (since > 0) withdrawn.push(target);
    }
    // The encoder would drop the rest, while the neighbour's cursor moves past them.
    invariant(
      adverts.length <= ADVERT_COUNT_MAX,
      'a neighbour has more adverts than fit a message',
    );
    this.#sharedVersion = version;
    const revision = since === version ? undefined : this.#revision;
    return { adverts, delta: { epoch: this.#epoch, version, since, withdrawn, revision } };
  }

  /** A neighbour asks only for changes after its version, so it would never get such a one. */
  #advanceTo(version: number): void {
    const isNew = version >= this.version && version > this.#sharedVersion;
    invariant(isNew, 'adverts have changed under a version that is not new');
    this.version = version;
  }

  #forgetWithdrawn(): void {
    for (const [target, { advert }] of this.#entries) {
      if (advert === undefined) this.#entries.delete(target);
    }
    this.#floor = this.version;
  }
}
