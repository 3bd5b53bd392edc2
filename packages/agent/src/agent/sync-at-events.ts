import type { Serf, SerfMember } from '@konsul/serf';
import { decodeServerTags } from '../cluster/gossip/member-tags.js';
import { isLiving } from '../cluster/gossip/merge-rule.js';
import { RESTORED_EVENT } from '../features/data/catalog/reserved-names.js';
import type { LocalServicesRuntime } from '../machine/local-services-options.js';

/** Tells the agent's services of the events after which the catalogue may lack them. */
export function syncAtEvents(lan: Serf, local: LocalServicesRuntime): void {
  // The pool's own list is ahead of its events, so it cannot tell who was there before a join.
  const living = new Set(serverNames(lan.members().filter(isLiving)));
  const forget = (members: readonly SerfMember[]): void => {
    for (const { name } of members) living.delete(name);
  };
  lan.on('member-failed', forget);
  lan.on('member-leave', forget);
  lan.on('member-join', (members) => {
    const names = serverNames(members);
    if (names.length === 0) return;
    forget([lan.localMember(), ...members]);
    // If no other server has lived on, all may have been rebuilt without their data.
    if (living.size === 0) local.doubtSync();
    else local.serverAppeared();
    for (const name of names) living.add(name);
  });
  lan.on('user-event', ({ name }) => {
    if (name === RESTORED_EVENT) local.catalogRestored();
  });
}

function serverNames(members: readonly SerfMember[]): readonly string[] {
  return members.filter(({ tags }) => decodeServerTags(tags) !== undefined).map(({ name }) => name);
}
