import { allVoters, type GroupView, nameOf } from './group-view.js';
import { isAlive } from './member.js';

/**
 * The names of the store's servers that are not known to apply a version of its commands. A server of the
 * configuration counts even while it is down, and a living one even before the leader has added it.
 */
export function olderServers(view: GroupView, version: number): string[] {
  const { own, log, servers } = view;
  const living = [...servers].filter(([, member]) => isAlive(member)).map(([id]) => id);
  return [...new Set([...allVoters(log), ...log.learners, ...living])]
    .filter((id) => id !== own.id && !((servers.get(id)?.storeVersion ?? 0) >= version))
    .map((id) => nameOf(view, id));
}
