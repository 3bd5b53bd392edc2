import { type Clock, type Label, labelEvent } from '@konsul/runtime/internal';
import type { FederationRecord } from '../core/index.js';
import type { Message } from '../core/messages.js';

/** The name of a message on the simulator's page. Keys and values are left out. */
export function messageLabel(message: Message): Label {
  switch (message.type) {
    case 'beat':
      return { text: 'replicator heartbeat', kind: 'heartbeat' };
    case 'group': {
      const types = [...new Set(message.messages.map(({ type }) => type))];
      const isIdle = types.every((type) => type.startsWith('heartbeat'));
      const text = ['replicator election', ...types].join(' ');
      return { text, kind: isIdle ? 'heartbeat' : undefined };
    }
    case 'pull':
      return { text: `replicator pull of ${message.wish.type}` };
    case 'answer': {
      const { content, items } = message;
      const count = `${items.length} ${items.length === 1 ? 'item' : 'items'}`;
      return { text: `replicator ${content.type}, ${count}` };
    }
    default:
      return { text: `replicator ${message.type}` };
  }
}

/** Reports a change of the primary or of the members. */
export function labelRecord(clock: Clock, record: FederationRecord | undefined): void {
  const text =
    record === undefined
      ? 'in no federation'
      : `primary ${record.primary} in epoch ${record.epoch}, members ${record.members.join(' ')}`;
  labelEvent(clock, { text: `replicator: ${text}`, kind: 'leader' });
}
