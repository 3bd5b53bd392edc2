import { type EventHub, unreachable } from '@konsul/runtime/internal';
import type { MemberEvent, QueryEvent, SerfEvent } from '../core/event.js';
import type { SerfEvents } from '../events.js';
import type { IncomingQuery } from '../incoming-query.js';

/**
 * Emits the events of one turn: first each event individually, then all member changes as one list.
 */
export function emitEvents(
  hub: EventHub<SerfEvents>,
  events: readonly SerfEvent[],
  openQuery: (event: QueryEvent) => IncomingQuery,
): void {
  const changes: MemberEvent[] = [];
  for (const event of events) {
    switch (event.type) {
      case 'user-event':
        hub.emit('user-event', event);
        break;
      case 'events-missed':
        hub.emit('events-missed', event.count);
        break;
      case 'query':
        hub.emit('query', openQuery(event));
        break;
      case 'name-conflict':
        hub.emit('name-conflict', event.existing, event.other);
        break;
      case 'name-lost':
        hub.emit('name-lost', event.responseCount, event.matchCount);
        break;
      case 'left':
        hub.emit('left');
        break;
      case 'member-join':
      case 'member-leave':
      case 'member-failed':
      case 'member-update':
      case 'member-reap':
        changes.push(event);
        hub.emit(event.type, event.members);
        break;
      default:
        unreachable(event);
    }
  }
  if (changes.length > 0) hub.emit('members-changed', changes);
}
