import type { ListedMember } from '../node/status-service.js';
import type { Client } from './client.js';
import { CommandError } from './context.js';
import type { FoundMember } from './find-members.js';

/**
 * The status of all members, ordered by name. The first member that answers asks the others. A found
 * member without a status in that list is asked next, so that both sides of a split cluster show.
 *
 * @throws CommandError if no member accepts the call.
 */
export async function listMembers(
  client: Client,
  found: readonly FoundMember[],
): Promise<readonly ListedMember[]> {
  const members = new Map<string, ListedMember>();
  const failures: string[] = [];
  const hasAnswered = (name: string): boolean => members.get(name)?.state === 'answered';
  for (const { name, at } of found) {
    if (hasAnswered(name)) continue;
    try {
      for (const member of await client.statusOfAll(at))
        if (!hasAnswered(member.name)) members.set(member.name, member);
    } catch (error) {
      const reason = client.explain(at, error);
      failures.push(reason);
      members.set(name, { name, state: 'silent', reason });
    }
  }
  if (failures.length === found.length)
    throw new CommandError('no member accepts the call', ...failures, ...client.settings.hints);
  return [...members.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
}
