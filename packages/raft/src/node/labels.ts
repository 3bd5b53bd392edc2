import {
  type Clock,
  type Label,
  labelEvent,
  labelMessage,
  wantsLabels,
} from '@konsul/runtime/internal';
import type { RaftNotification } from '../core/effect.js';
import type { AppendResponse, RaftMessage } from '../core/message.js';

/** For each link and group, the index of the latest acknowledgement. */
const acknowledged = new WeakMap<object, Map<number, number>>();

/** The name of a message on the simulator's page. */
export function messageLabel(message: RaftMessage, group: number, link: object): Label {
  const isHeartbeat =
    message.type === 'heartbeat' ||
    message.type === 'heartbeat-response' ||
    (message.type === 'append-request' && message.entries.length === 0) ||
    (message.type === 'append-response' && isRepeated(message, group, link));
  const text = `Raft ${contentOf(message)}, term ${message.term}${group === 0 ? '' : `, group ${group}`}`;
  return { text, kind: isHeartbeat ? 'heartbeat' : undefined };
}

/** Names bytes that hold no message of the core, and returns them. */
export function labelled(bytes: Uint8Array, name: string, kind?: Label['kind']): Uint8Array {
  if (wantsLabels()) labelMessage(bytes, { text: `Raft ${name}`, kind });
  return bytes;
}

/** Reports changes of the role, and followers that have lost entries. */
export function labelNotification(clock: Clock, notification: RaftNotification): void {
  if (notification.type === 'role-changed') {
    const { role, term, reason } = notification;
    const text = `Raft: becomes ${role} in term ${term} (${reason})`;
    labelEvent(clock, { text, kind: role === 'leader' ? 'leader' : undefined });
  } else if (notification.type === 'peer-regressed') {
    const text = `Raft: ${notification.peer} has lost entries that it acknowledged`;
    labelEvent(clock, { text, kind: 'failure' });
  }
}

/** The answer to an empty append acknowledges nothing new. */
function isRepeated({ isAccepted, index }: AppendResponse, group: number, link: object): boolean {
  if (!isAccepted) return false;
  const indexes = acknowledged.get(link) ?? new Map<number, number>();
  const isSame = indexes.get(group) === index;
  acknowledged.set(link, indexes.set(group, index));
  return isSame;
}

function contentOf(message: RaftMessage): string {
  switch (message.type) {
    case 'vote-request':
      return `${message.isPreVote ? 'pre-vote' : 'vote'} request`;
    case 'vote-response':
      return `${message.isPreVote ? 'pre-vote' : 'vote'} ${message.isGranted ? 'granted' : 'refused'}`;
    case 'append-request': {
      const { previousIndex, entries, commitIndex } = message;
      const last = previousIndex + entries.length;
      const range =
        entries.length > 1 ? `entries ${previousIndex + 1} to ${last}` : `entry ${last}`;
      return `${entries.length === 0 ? 'empty append' : `append of ${range}`}, commit ${commitIndex}`;
    }
    case 'append-response':
      return `append ${message.isAccepted ? 'accepted up to' : 'refused at'} ${message.index}`;
    case 'heartbeat':
      return `heartbeat, commit ${message.commitIndex}`;
    default:
      return message.type.replaceAll('-', ' ');
  }
}
