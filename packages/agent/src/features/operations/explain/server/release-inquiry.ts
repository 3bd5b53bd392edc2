import type { ServerParts } from '../../../../cluster/server-module.js';
import { oldReleaseOf } from '../../../../cluster/upgrade-rule.js';
import type { RequestCaller } from '../../../../request/server-role.js';
import type { SentCause } from '../messages.js';
import { noteOf } from '../notes.js';

const NAME_COUNT_MAX = 8;

/** Names the members of the own datacenter that are too old for this release, if the caller may see them. */
export function oldReleaseNotes(
  { members, context }: Pick<ServerParts, 'members' | 'context'>,
  { may }: RequestCaller,
): readonly SentCause[] {
  const evidence = [...members.groups(oldReleaseOf)].flatMap(([release, all]) => {
    const names = [...all].filter((name) => may({ resource: 'node', name, access: 'read' })).sort();
    if (names.length === 0) return [];
    const more = names.length > NAME_COUNT_MAX ? ` and ${names.length - NAME_COUNT_MAX} more` : '';
    return [`release ${release} runs on ${names.slice(0, NAME_COUNT_MAX).join(', ')}${more}`];
  });
  if (evidence.length === 0) return [];
  return [noteOf('release-too-old', context.config.datacenter, evidence.sort())];
}
