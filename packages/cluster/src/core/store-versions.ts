import { allVoters, type GroupView, nameOf } from './group-view.js';
import { isAlive } from './member.js';

/** The names of the store's servers that are not known to apply a version of its commands. */
export function olderServers(view: GroupView, version: number): string[] {
  return otherServers(view)
    .filter((id) => !((view.servers.get(id)?.storeVersion ?? 0) >= version))
    .map((id) => nameOf(view, id));
}

/** A server of the configuration counts even while it is down, and a living one even before it is added. */
function otherServers({ own, log, servers }: GroupView): string[] {
  const living = [...servers].filter(([, member]) => isAlive(member)).map(([id]) => id);
  return [...new Set([...allVoters(log), ...log.learners, ...living])].filter(
    (id) => id !== own.id,
  );
}
