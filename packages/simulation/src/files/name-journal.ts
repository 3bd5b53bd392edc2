import type { Rng } from '@konsul/runtime';
import type { NameChangeKind, NameLink } from '../disk-name-merge.js';
import { PendingNames } from '../disk-pending-names.js';
import type { DiskVolume } from '../disk-volume.js';
import type { Directory, Entry, Listing, Place } from './entries.js';
import { hasRealEntry } from './real-files.js';

/** One change to the names in directories. */
export interface TreeChange {
  readonly kind: NameChangeKind;
  /** The names with their new entries. The last one stands for the change in the trace. */
  readonly links: readonly (readonly [Place, Entry | undefined])[];
}

type Link = NameLink<Directory, Entry>;

/** Directories move in their order, since another order could put one inside itself. */
const DIRECTORY_MOVES = ['directory moves'];

/** Changes the names of a tree so that a power failure can still undo them. */
export class NameJournal {
  readonly pending: PendingNames<Directory, Entry>;

  constructor(volume: DiskVolume) {
    const makeDurable = ({ place, entry }: Link): void => {
      put(place.directory.durable, place, entry);
      this.#forgetIfUnused(place.directory.durable, place);
    };
    this.pending = new PendingNames(volume, makeDurable);
  }

  add({ kind, links }: TreeChange): void {
    const made = links.map(([{ directory, name }, entry]): Link => {
      const wasFree = directory.seen.get(name) === undefined;
      return { place: { directory, name }, key: `${directory.ino}/${name}`, entry, wasFree, kind };
    });
    for (const { place, entry } of made) this.#show(place, entry);
    const movesDirectory = kind === 'rename' && made.at(-1)?.entry?.type === 'directory';
    this.pending.add(made, movesDirectory ? DIRECTORY_MOVES : []);
  }

  /** Starts a sync of a directory, or of one name in it. @returns a function that completes it. */
  beginSync(directory: Directory, name?: string): () => void {
    return this.pending.beginSync(directory, name);
  }

  /**
   * Models a power failure.
   * @returns the last link of each lost change, without the changes that later ones had undone anyway.
   */
  crash(rng: Rng): Link[] {
    const lost = this.pending.crash(rng);
    const differs = ({ place: { directory, name } }: Link): boolean =>
      directory.seen.get(name) !== directory.durable.get(name);
    const noticed = lost.filter(({ links }) => links.some(differs));
    for (const { links } of lost)
      for (const { place } of links) this.#show(place, place.directory.durable.get(place.name));
    return noticed.flatMap(({ links }) => links.slice(-1));
  }

  #show(place: Place, entry: Entry | undefined): void {
    show(place, entry);
    this.#forgetIfUnused(place.directory.seen, place);
  }

  /** A removed name needs its place in the listing only to hide a real entry. */
  #forgetIfUnused(listing: Listing, place: Place): void {
    const isRemoved = listing.get(place.name) === undefined;
    if (isRemoved && !hasRealEntry(place)) listing.delete(place.name);
  }
}

/** Adds an entry that has always been there. */
export function addDurably(place: Place, entry: Entry | undefined): void {
  show(place, entry);
  put(place.directory.durable, place, entry);
}

function show(place: Place, entry: Entry | undefined): void {
  const former = place.directory.seen.get(place.name);
  if (former !== undefined) former.linkCount -= 1;
  put(place.directory.seen, place, entry);
  if (entry === undefined) return;
  entry.linkCount += 1;
  entry.place = place;
}

function put(listing: Listing, { directory, name }: Place, entry: Entry | undefined): void {
  if (entry === undefined && directory.realPath === undefined) listing.delete(name);
  else listing.set(name, entry);
}
