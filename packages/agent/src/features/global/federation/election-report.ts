import type { ElectionStatus, UnheldWrites } from '@konsul/replicator/core';
import type { Codec } from '../../../store/codec.js';
import { count, decimal, flag, many, messageCodec, text, texts } from '../../../store/message.js';

/** A datacenter that votes in the elections of the primary. */
export interface VoterReport {
  readonly datacenter: string;
  readonly isWitness: boolean;
  /** False for all voters unless the reporting datacenter leads the group. */
  readonly isReachable: boolean;
}

/** The group of datacenters that elects the primary, as one datacenter sees it. */
export interface ElectionReport {
  /** Empty if the reporting datacenter is no member of the group. */
  readonly voters: readonly VoterReport[];
  /** The datacenter that leads the group; empty if none is known. */
  readonly leader: string;
  readonly term: number;
  /** How many more datacenters may be lost; 0 unless the reporting datacenter leads the group. */
  readonly failureTolerance: number;
  /** The hubs that lower `failureTolerance`. */
  readonly hubs: readonly string[];
  readonly missingLinks: readonly VoterLinkReport[];
  /** The voters that do not count, because they lack the present members or voters. */
  readonly outdated: readonly string[];
}

/** The link between two voters. */
export interface VoterLinkReport {
  readonly between: readonly string[];
}

const linkCodec = messageCodec<VoterLinkReport>({ between: texts(1) });

/** Codec of {@link ElectionReport}. */
export const electionReportCodec: Codec<ElectionReport> = messageCodec({
  voters: many(
    1,
    messageCodec<VoterReport>({ datacenter: text(1), isWitness: flag(2), isReachable: flag(3) }),
  ),
  leader: text(2),
  term: count(3),
  failureTolerance: count(4),
  hubs: texts(9),
  missingLinks: many(10, linkCodec),
  outdated: texts(12),
});

/** `status` is undefined on a server that does not lead its datacenter. */
export function electionReportOf(status: ElectionStatus | undefined): ElectionReport {
  return {
    voters: (status?.voters ?? []).map(({ datacenter, isWitness, isReachable = false }) => ({
      datacenter,
      isWitness,
      isReachable,
    })),
    leader: status?.leader ?? '',
    term: status?.term ?? 0,
    failureTolerance: status?.failureTolerance ?? 0,
    hubs: status?.hubs ?? [],
    missingLinks: (status?.missingLinks ?? []).map((between) => ({ between })),
    outdated: status?.outdated ?? [],
  };
}

/** The primary's writes that a majority of the datacenters lacks. */
export interface UnheldReport {
  /** The index up to which a majority holds the primary's writes; 0: unknown. */
  readonly afterIndex: number;
  readonly upToIndex: number;
  readonly itemCount: number;
  readonly ageSeconds: number;
  readonly lacking: readonly string[];
}

/** Codec of {@link UnheldReport}. */
export const unheldReportCodec: Codec<UnheldReport> = messageCodec({
  afterIndex: count(1),
  upToIndex: count(2),
  itemCount: count(3),
  ageSeconds: decimal(4),
  lacking: texts(5),
});

export function unheldReportOf({
  after,
  upTo,
  itemCount,
  ageMs,
  lacking,
}: UnheldWrites): UnheldReport {
  // An index of an earlier run may be that of another primary's log.
  const afterIndex = after?.run === upTo.run ? after.index : 0;
  return { afterIndex, upToIndex: upTo.index, itemCount, ageSeconds: ageMs / 1000, lacking };
}
