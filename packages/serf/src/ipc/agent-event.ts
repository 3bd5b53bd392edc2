import type { MemberEvent, UserEvent } from '../core/event.js';
import type { IncomingQuery } from '../incoming-query.js';

/** The events for an agent's streams and scripts. */
export type AgentEvent =
  MemberEvent | UserEvent | { readonly type: 'query'; readonly query: IncomingQuery };

/** The name of an event's kind in filters, scripts and streams. */
export function kindOf(event: AgentEvent): string {
  return event.type === 'user-event' ? 'user' : event.type;
}

/** The name of an event in log lines. */
export function titleOf(event: AgentEvent): string {
  if (event.type === 'user-event') return `user-event: ${event.name}`;
  return event.type === 'query' ? `query: ${event.query.name}` : event.type;
}
