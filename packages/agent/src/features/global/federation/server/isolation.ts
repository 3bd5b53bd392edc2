import type { FederationReport } from '../messages.js';

/**
 * Returns a warning with advice if this datacenter is the primary and has lost contact with at
 * least half of its federation; otherwise undefined. Such a primary cannot know whether the others
 * have promoted another datacenter, so its writes may be lost later.
 */
export function isolationOf({
  datacenter,
  primary,
  members,
  silent,
}: Pick<FederationReport, 'datacenter' | 'primary' | 'members' | 'silent'>): string | undefined {
  const heardCount = members.length - silent.length;
  if (primary !== datacenter || silent.length === 0 || 2 * heardCount > members.length) {
    return undefined;
  }
  const name = silent.length === 1 ? silent[0] : 'NAME';
  return [
    `nothing is heard of ${silent.join(', ')}`,
    'if another datacenter is promoted there, the global writes taken here since are set aside',
    `restore the link, or take out what will not return: konsul datacenter remove -yes ${name}`,
  ].join('; ');
}
