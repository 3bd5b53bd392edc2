import { type Rng, randomBelow } from '@konsul/runtime';
import type { Directory, Entry, Listing, Place } from './entries.js';

/** One change to the names in directories. A rename is a single change, so that it is never half done. */
export interface NameChange {
  readonly kind: 'creation' | 'removal' | 'rename';
  /** The names with their new entries. The last one stands for the change in the trace. */
  readonly links: readonly (readonly [Place, Entry | undefined])[];
}

/** The changes of names that a power failure can still undo. */
export class NameJournal {
  #pending: NameChange[] = [];

  add(change: NameChange): void {
    for (const [place, entry] of change.links) show(place, entry);
    this.#pending.push(change);
  }

  /** Starts a sync of a directory, or of one name in it. @returns a function that completes it. */
  beginSync(directory: Directory, name?: string): () => void {
    const isSynced = ([place]: NameChange['links'][number]): boolean =>
      place.directory === directory && (name === undefined || place.name === name);
    const changes = new Set(this.#pending.filter(({ links }) => links.some(isSynced)));
    return () => this.#commit(changes);
  }

  /**
   * Models a power failure: a prefix of random length of the pending changes survives.
   * @returns the lost changes, without those that later ones had undone anyway.
   */
  crash(rng: Rng): NameChange[] {
    const lost = this.#pending.splice(randomBelow(rng, this.#pending.length + 1));
    this.#commit(new Set(this.#pending));
    const differs = ([{ directory, name }]: NameChange['links'][number]): boolean =>
      directory.seen.get(name) !== directory.durable.get(name);
    const noticed = lost.filter(({ links }) => links.some(differs));
    for (const { links } of lost)
      for (const [place] of links) show(place, place.directory.durable.get(place.name));
    return noticed;
  }

  /**
   * Makes changes durable, and with them the earlier changes of the same names. Directories move in
   * their order, since another order could put one inside itself.
   */
  #commit(changes: Set<NameChange>): void {
    const names = new Set<string>();
    for (const change of [...this.#pending].reverse()) {
      const keys = change.links.map(([{ directory, name }]) => `${directory.ino}/${name}`);
      if (change.kind === 'rename' && change.links.at(-1)?.[1]?.type === 'directory') keys.push('');
      if (keys.some((key) => names.has(key))) changes.add(change);
      if (changes.has(change)) for (const key of keys) names.add(key);
    }
    for (const { links } of this.#pending.filter((change) => changes.has(change)))
      for (const [place, entry] of links) put(place.directory.durable, place, entry);
    this.#pending = this.#pending.filter((change) => !changes.has(change));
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
