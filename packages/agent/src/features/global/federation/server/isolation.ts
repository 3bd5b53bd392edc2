import type { FederationReport } from '../messages.js';

const NAME_CONFLICT = 'several clusters have one datacenter name';

/** The text for members that are silent because of a conflict of names, and may well be healthy. */
export function nameConflictText(members: readonly string[]): string | undefined {
  if (members.length === 0) return undefined;
  return `${NAME_CONFLICT}, so no call passes to ${members.join(', ')}; "konsul datacenter clusters" lists them`;
}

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
  lastError,
}: Pick<FederationReport, 'datacenter' | 'primary' | 'members' | 'silent'> & {
  readonly lastError?: string;
}): string | undefined {
  const heardCount = members.length - silent.length;
  if (primary !== datacenter || silent.length === 0 || 2 * heardCount > members.length) {
    return undefined;
  }
  if (lastError?.startsWith(NAME_CONFLICT)) return lastError;
  const name = silent.length === 1 ? silent[0] : 'NAME';
  return [
    `there is no contact with ${silent.join(', ')}`,
    'if another datacenter is promoted there, the global writes accepted here meanwhile will be set aside',
    `restore the link, or remove each datacenter that is permanently lost: konsul datacenter remove -yes ${name}`,
  ].join('; ');
}
