import type { EventHub } from '@konsul/runtime/internal';
import type { RaftNotification } from '../core/effect.js';
import type { RaftEvents } from '../events.js';

/** Emits the event that belongs to a core's notification. */
export function emitNotification(
  events: EventHub<RaftEvents>,
  notification: RaftNotification,
): void {
  switch (notification.type) {
    case 'role-changed':
      events.emit('role-changed', notification);
      return;
    case 'leader-changed':
      events.emit('leader-changed', notification);
      return;
    case 'configuration-changed':
      events.emit('configuration-changed', notification);
      return;
    case 'configuration-committed':
      events.emit('configuration-committed', notification);
      return;
    case 'peer-state-changed':
      events.emit('peer-state-changed', notification);
      return;
    case 'promotion-failed':
      events.emit('promotion-failed', notification);
      return;
    case 'peer-regressed':
      events.emit('peer-regressed', notification);
      return;
    case 'peer-accepted':
      events.emit('peer-accepted', notification);
      return;
    case 'peer-left-behind':
      events.emit('peer-left-behind', notification);
      return;
    case 'peer-caught-up':
      events.emit('peer-caught-up', notification);
      return;
    case 'quiet-changed':
      events.emit('quiet-changed', notification);
      return;
    case 'timeouts-changed':
      events.emit('timeouts-changed', notification);
      return;
    case 'slow-write':
      events.emit('slow-write', notification);
      return;
    case 'doubt-changed':
      events.emit('doubt-changed', notification);
      return;
    case 'message-rejected':
      events.emit('message-rejected', notification);
      return;
  }
}
