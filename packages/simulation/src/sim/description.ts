import type { PlannedFault } from '../fault-plan.js';
import type { LinkOptions } from '../network-link.js';
import type { LatencyMatrix } from './latency-matrix.js';

/** Members at one site that join together. */
export interface MemberGroup {
  /** The site. Its members are named `east-0`, `east-1`, and so on. */
  readonly site: string;
  readonly count: number;
  /** When the first member joins. */
  readonly joinAtMs: number;
  /** The time over which the members join, evenly spread; with 0 all join at once. */
  readonly joinWithinMs: number;
}

/** Options of the links from one site to another. */
export interface SiteLink {
  readonly from: string;
  readonly to: string;
  readonly link: LinkOptions;
}

/** A kill or a leave at one instant. `who` lists names of members or sites. */
export interface SimulationAction {
  readonly type: 'kill' | 'leave';
  readonly atMs: number;
  readonly who: readonly string[];
}

/** A run as described in a file: members, links, actions and faults. */
export interface SimulationDescription {
  readonly title: string;
  readonly seed: number;
  readonly durationMs: number;
  readonly groups: readonly MemberGroup[];
  readonly link: LinkOptions;
  readonly siteLinks: readonly SiteLink[];
  readonly matrix: LatencyMatrix | undefined;
  readonly actions: readonly SimulationAction[];
  /** The faults of the run. They may name sites in place of members. */
  readonly faults: readonly PlannedFault[];
  /** Options for the protocol, as text. */
  readonly options: Readonly<Record<string, string>>;
  /** The line of each option in its file, for messages only. */
  readonly optionLines?: ReadonlyMap<string, number>;
}

/**
 * The names of all members of each group. If several groups have the same site, the numbering
 * continues from one group to the next.
 */
export function memberNames(groups: readonly MemberGroup[]): string[][] {
  const counts = new Map<string, number>();
  return groups.map(({ site, count }) => {
    const first = counts.get(site) ?? 0;
    counts.set(site, first + count);
    return Array.from({ length: count }, (_, index) => `${site}-${first + index}`);
  });
}

/** When each member joins. */
export function joinTimes(groups: readonly MemberGroup[]): Map<string, number> {
  const times = new Map<string, number>();
  for (const [index, names] of memberNames(groups).entries()) {
    const { joinAtMs = 0, joinWithinMs = 0 } = groups[index] ?? {};
    names.forEach((name, ordinal) => {
      times.set(name, joinAtMs + (joinWithinMs * ordinal) / names.length);
    });
  }
  return times;
}

/**
 * The description with another number of members in the same proportions. Each group
 * keeps at least one member.
 */
export function withMemberCount(
  description: SimulationDescription,
  memberCount: number,
): SimulationDescription {
  const total = description.groups.reduce((sum, { count }) => sum + count, 0);
  let before = 0;
  const groups = description.groups.map((group) => {
    const first = Math.round((before * memberCount) / total);
    before += group.count;
    const end = Math.round((before * memberCount) / total);
    return { ...group, count: Math.max(1, end - first) };
  });
  return { ...description, groups };
}
