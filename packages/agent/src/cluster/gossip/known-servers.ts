import type { Serf, SerfMember } from '@konsul/serf';
import { decodeServerTags } from './member-tags.js';
import type { PoolMember } from './pool-member.js';

export interface LanPool extends Serf {
  /** The members that are servers, with any status. The cost does not grow with the pool. */
  servers(): readonly SerfMember[];
}

/**
 * Finds the servers of a pool by their names. It learns the names when members are validated,
 * because events come too late for the validation of the next member of the same exchange.
 */
export class KnownServers {
  readonly #ownName: string;
  readonly #names = new Set<string>();

  constructor(ownName: string) {
    this.#ownName = ownName;
  }

  /** Notes a server that is about to enter the pool. */
  note({ name }: PoolMember): void {
    this.#names.add(name);
  }

  in(pool: Pick<Serf, 'member'>): readonly SerfMember[] {
    const servers: SerfMember[] = [];
    for (const name of [this.#ownName, ...this.#names]) {
      const member = pool.member(name);
      if (member !== undefined && decodeServerTags(member.tags)) servers.push(member);
      else this.#names.delete(name);
    }
    return servers;
  }
}

/** Tells the changes of members that may matter to the servers from those of other clients. */
export class ServerChanges {
  readonly #servers: () => readonly PoolMember[];
  #before: readonly PoolMember[];

  constructor(servers: () => readonly PoolMember[]) {
    this.#servers = servers;
    this.#before = servers();
  }

  /** Whether one of the members is a server, or has the name or id of one. Call it for each change. */
  areAmong(changed: readonly PoolMember[]): boolean {
    const before = this.#before;
    this.#before = this.#servers();
    return changed.some(
      ({ name, tags }) =>
        decodeServerTags(tags) !== undefined ||
        before.some((server) => server.name === name || server.tags['id'] === tags['id']),
    );
  }
}
