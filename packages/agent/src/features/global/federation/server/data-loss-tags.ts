import type { Serf } from '@konsul/serf';
import { decodeServerTags } from '../../../../cluster/gossip/member-tags.js';

const LISTED_TAG = 'listed_by';
const ALONE_TAG = 'alone';

/** The result of the inquiry by the leader of a datacenter without other members. */
export interface Finding {
  /** Another datacenter that lists this one as a member. */
  readonly listedBy?: string | undefined;
  /** Whether the other datacenters have all answered, and none lists this one. */
  readonly isAlone?: boolean | undefined;
}

/** Its `members` need only list the servers. */
type TagPool = Pick<Serf, 'members' | 'localMember' | 'setTags'>;

/**
 * Passes the leader's finding to the other servers, by tags in the LAN pool. Only the leader hears
 * from other datacenters, but every server answers their stale reads.
 */
export class DataLossTags {
  readonly #lan: TagPool;
  #announced: Readonly<Record<string, string>> = {};
  #heard: Finding = {};

  constructor(lan: TagPool) {
    this.#lan = lan;
  }

  /** `isAlone` lasts while there is no live leader, so that stale reads need no leader. */
  get heard(): Finding {
    return this.#heard;
  }

  /** A server that does not lead announces an empty finding. */
  announce({ listedBy, isAlone }: Finding): void {
    if (isAlone !== undefined) this.#heard = { listedBy, isAlone };
    const wanted: Readonly<Record<string, string>> = {
      ...(listedBy === undefined ? {} : { [LISTED_TAG]: listedBy }),
      ...(isAlone === true ? { [ALONE_TAG]: '1' } : {}),
    };
    if ([LISTED_TAG, ALONE_TAG].every((tag) => wanted[tag] === this.#announced[tag])) return;
    this.#announced = wanted;
    const { [LISTED_TAG]: _listed, [ALONE_TAG]: _alone, ...tags } = this.#lan.localMember().tags;
    this.#lan.setTags({ ...tags, ...wanted }).catch(() => {
      this.#announced = this.#lan.localMember().tags;
    });
  }

  /** Reads the tags of the servers. A member of a federation forgets them. */
  read(isLone: boolean, leaderId: string | undefined): void {
    const members = isLone ? this.#lan.members() : [];
    const tagOf = (tag: string): string | undefined =>
      members.find(
        ({ status, tags }) => status === 'alive' && tag in tags && decodeServerTags(tags),
      )?.tags[tag];
    const listedBy = tagOf(LISTED_TAG);
    const leader = members.find(
      ({ status, tags }) =>
        status === 'alive' && leaderId !== undefined && decodeServerTags(tags)?.id === leaderId,
    );
    const isAlone =
      leader === undefined
        ? this.#heard.isAlone === true || tagOf(ALONE_TAG) !== undefined
        : ALONE_TAG in leader.tags;
    this.#heard = { listedBy, isAlone: isLone && listedBy === undefined && isAlone };
  }
}
