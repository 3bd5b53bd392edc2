import type { Endpoint } from '@konsul/runtime/core';
import type { Broadcast } from '@konsul/swim/core';
import type { SerfContext } from './context.js';
import type { IncomingQueries } from './handlers/incoming-queries.js';
import type { Intents } from './handlers/intents.js';
import type { OutgoingQueries } from './handlers/outgoing-queries.js';
import type { QueryAnswers } from './handlers/query-answers.js';
import type { UserEvents } from './handlers/user-events.js';

/** Longest accepted message. A longer one fits into no datagram, so it cannot come from gossip. */
const MESSAGE_BYTES_MAX = 65_536;

/** The sender of a message. */
export interface MessageOrigin {
  readonly from: Endpoint;
  /** An object that identifies the member at that address; undefined if there is no such member. */
  readonly sender: object | undefined;
}

/** The parts of a core that handle received messages. */
export interface InboxParts {
  readonly context: SerfContext;
  readonly intents: Intents;
  readonly userEvents: UserEvents;
  readonly incoming: IncomingQueries;
  readonly outgoing: OutgoingQueries;
  readonly answers: QueryAnswers;
}

/**
 * Handles Serf messages from peers. New intents, user events and queries are also gossiped further.
 */
export class Inbox {
  readonly #parts: InboxParts;

  constructor(parts: InboxParts) {
    this.#parts = parts;
  }

  onMessage(bytes: Uint8Array, { from, sender }: MessageOrigin): void {
    const { context, intents, userEvents, incoming, outgoing, answers } = this.#parts;
    context.measure('sample', 'msgs.received', bytes.length);
    if (bytes.length > MESSAGE_BYTES_MAX) {
      context.reject('serf-too-large', from);
      return;
    }
    const decoding = context.codec.decode(bytes);
    if (decoding.type === 'reject') {
      context.reject(decoding.reason, from);
      return;
    }
    const { message } = decoding;
    const isAboutMembers = message.type === 'join' || message.type === 'leave';
    const isUnasked = !isAboutMembers && message.type !== 'query-response';
    if (isUnasked && context.config.areEventsAccepted === false) {
      context.reject('serf-unexpected-type', from);
      return;
    }
    // Pass on exactly the received bytes. Copy them, because they may be a view of a large packet.
    const copied = (): Broadcast => ({ bytes: new Uint8Array(bytes), heardFrom: sender });
    switch (message.type) {
      case 'leave':
        if (intents.applyLeave(message)) context.spread('intent', copied());
        break;
      case 'join':
        if (intents.applyJoin(message)) context.spread('intent', copied());
        break;
      case 'user-event':
        if (userEvents.apply(message)) context.spread('event', copied());
        break;
      case 'query':
        if (incoming.apply(message)) context.spreadQuery(message, copied());
        break;
      case 'query-response':
        outgoing.onResponse(message);
        break;
      case 'relay':
        answers.onRelay(message, from);
        break;
      case 'push-pull':
        context.reject('serf-unexpected-type', from);
    }
  }
}
