import { hostLookups } from '@konsul/runtime/internal';

/** Gives the addresses of a host name. */
export type Lookup = (name: string) => Promise<readonly string[]>;

const systemLookup: Lookup = async (name) =>
  (await hostLookups.all(name))
    .sort((one, other) => one.family - other.family)
    .map(({ address }) => address);

/** Looks up the names of probes. */
export class NameLookups {
  readonly #lookup: Lookup;
  /** Whether the lookup of a name waits for those of other names. */
  readonly isWaiting: (name: string) => boolean;

  constructor(
    lookup: Lookup = systemLookup,
    isWaiting = (name: string): boolean => hostLookups.isWaiting(name),
  ) {
    this.#lookup = lookup;
    this.isWaiting = isWaiting;
  }

  /** Rejects at once when the signal aborts. */
  addressesOf(name: string, signal: AbortSignal): Promise<readonly string[]> {
    return new Promise((resolve, reject) => {
      signal.throwIfAborted();
      signal.addEventListener('abort', () => reject(signal.reason));
      this.#lookup(name).then(resolve, reject);
    });
  }
}
