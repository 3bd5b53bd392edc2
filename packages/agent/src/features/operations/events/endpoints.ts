import { demandAll } from '../../../kit/access-rules.js';
import { type NoRequest, noRequestCodec } from '../../../kit/plain-codecs.js';
import type { ServerEndpoint } from '../../../request/endpoint.js';
import type { Codec } from '../../../store/codec.js';
import { count, messageCodec, nested, text } from '../../../store/message.js';
import { ownBytesCodec } from '../../../store/own-bytes-codec.js';
import type { UserEvent } from './user-event.js';

/** Codec of {@link UserEvent} on its way to the server that gossips it. */
export const userEventCodec: Codec<UserEvent> = messageCodec({
  id: text(1),
  name: text(2),
  payload: nested(3, ownBytesCodec),
  nodeFilter: text(4),
  serviceFilter: text(5),
  tagFilter: text(6),
  version: count(7),
  time: count(8),
});

/** Sends an event to every agent of a datacenter. Any server of that datacenter can do this. */
export const eventFire: ServerEndpoint<UserEvent, NoRequest> = {
  name: 'Internal.EventFire',
  kind: 'server',
  rule: demandAll(({ name }) => [{ resource: 'event', name, access: 'write' }]),
  request: userEventCodec,
  response: noRequestCodec,
  isLeaderOnly: false,
  // Sending the event again is harmless: agents recognise it by its id.
  isRepeatable: true,
};
