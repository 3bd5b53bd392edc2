import type { Logger } from '@konsul/runtime';
import type { Serf } from '@konsul/serf';
import type { LocalServices } from '../features/data/catalog/local-services.js';
import type { RecentEvents } from '../features/operations/events/recent-events.js';
import { decodeEvent } from '../features/operations/events/server/event-payload.js';
import { EVENT_PREFIX, isFor } from '../features/operations/events/user-event.js';

/** The event with which Consul runs a program on every agent. Konsul ignores it. */
const REMOTE_EXECUTION = '_rexec';

export interface EventIntakeOptions {
  readonly nodeName: string;
  readonly isServer: boolean;
  readonly services: Pick<LocalServices, 'services'>;
  readonly events: RecentEvents;
  readonly logger: Logger;
}

/** Stores the user events of a gossip pool that are meant for this agent. */
export function takeEvents(lan: Pick<Serf, 'on'>, options: EventIntakeOptions): void {
  const { nodeName, isServer, services, events, logger } = options;
  // Add the server's own service `consul`, which is in the catalogue but not among the agent's
  // services.
  const ownServices = isServer ? [{ id: 'consul', tags: [] }] : [];
  lan.on('user-event', ({ name, payload, time }) => {
    if (!name.startsWith(EVENT_PREFIX)) return;
    const event = decodeEvent(payload, time);
    if (event === undefined) {
      logger.debug('an event cannot be read', { name });
      return;
    }
    if (event.name === REMOTE_EXECUTION) {
      logger.info('remote execution was requested, but is not supported', { id: event.id });
      return;
    }
    const known = [...ownServices, ...services.services().values()];
    if (!isFor(event, { nodeName, services: known })) return;
    logger.debug('new event', { name: event.name, id: event.id });
    events.add(event);
  });
}
