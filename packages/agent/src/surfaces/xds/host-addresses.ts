import { isIP } from 'node:net';
import { isDeepStrictEqual } from 'node:util';
import type { Cancel, Clock, OccasionalLog } from '@konsul/runtime/internal';
import type { AddressesOf } from './envoy-parts.js';

const REFRESH_MS = 30_000;
const RETRY_MS = 5000;
/** A name server that hangs holds back a configuration this long. */
const FIRST_WAIT_MS = 2000;

export interface HostAddressesOptions {
  readonly clock: Clock;
  readonly log: OccasionalLog;
  readonly lookUp: (name: string) => Promise<readonly string[]>;
  /** The address that stands for `::`, which a machine without IPv6 lacks. */
  readonly everywhere: string;
}

interface Lookup {
  /** Undefined while the first answer is awaited. */
  addresses: readonly string[] | undefined;
  cancel: Cancel;
}

/** Keeps the addresses of the host names in one configuration current. */
export class HostAddresses {
  /** A new function after each change of an address. */
  addressesOf: AddressesOf = this.#reader();
  readonly #options: HostAddressesOptions;
  readonly #onChange: () => void;
  readonly #lookups = new Map<string, Lookup>();

  constructor(options: HostAddressesOptions, onChange: () => void) {
    this.#options = options;
    this.#onChange = onChange;
  }

  /** Follows these hosts, and no others. @returns whether each has had its first answer. */
  follow(hosts: readonly string[]): boolean {
    const names = new Set(hosts.filter((host) => isIP(host) === 0));
    for (const [name, { cancel }] of this.#lookups) {
      if (!names.has(name) && this.#lookups.delete(name)) cancel();
    }
    const { clock } = this.#options;
    for (const name of names) {
      if (this.#lookups.has(name)) continue;
      const cancel = clock.schedule(clock.nowMs() + FIRST_WAIT_MS, () => this.#set(lookup, []));
      const lookup: Lookup = { addresses: undefined, cancel };
      this.#lookups.set(name, lookup);
      void this.#refresh(name, lookup);
    }
    return [...this.#lookups.values()].every(({ addresses }) => addresses !== undefined);
  }

  #reader(): AddressesOf {
    return (host) => {
      if (host === '::') return [this.#options.everywhere];
      return isIP(host) === 0 ? (this.#lookups.get(host)?.addresses ?? []) : [host];
    };
  }

  async #refresh(name: string, lookup: Lookup): Promise<void> {
    const { clock, log, lookUp } = this.#options;
    const found = await lookUp(name).catch((error: unknown) => {
      log.warn(`host ${name}`, 'a host name for xDS cannot be resolved', { name, error });
      return undefined;
    });
    if (this.#lookups.get(name) !== lookup) return;
    lookup.cancel();
    const nextMs = clock.nowMs() + (found === undefined ? RETRY_MS : REFRESH_MS);
    lookup.cancel = clock.schedule(nextMs, () => void this.#refresh(name, lookup));
    // Envoy would spread calls over both families, and a service often listens on only one.
    const ofIpv4 = found?.filter((address) => isIP(address) === 4);
    this.#set(lookup, [...((ofIpv4?.length ? ofIpv4 : found) ?? lookup.addresses ?? [])].sort());
  }

  #set(lookup: Lookup, addresses: readonly string[]): void {
    if (isDeepStrictEqual(addresses, lookup.addresses)) return;
    lookup.addresses = addresses;
    this.addressesOf = this.#reader();
    this.#onChange();
  }
}
