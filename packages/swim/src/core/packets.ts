import type { Endpoint } from '@konsul/runtime/core';
import type { SwimContext } from './context.js';
import type { PacketMessage } from './messages.js';

/** Bytes of a compound packet's header, and bytes that it adds to each part. */
const COMPOUND_HEADER_BYTES = 2;
const COMPOUND_PART_BYTES = 2;
/** The type byte before a user message. */
const USER_TYPE_BYTES = 1;
/** A compound packet has one byte for the number of its parts. */
const COMPOUND_PART_COUNT_MAX = 255;
/** Peers that support checksums announce this protocol or a newer one. */
const CHECKSUM_PROTOCOL = 5;
const CHECKSUM_BYTES = 5;

/** The bytes available for updates in a packet that carries nothing else. */
export function gossipBudgetBytes(context: SwimContext): number {
  return (
    context.config.packetBytesMax - COMPOUND_HEADER_BYTES - context.codec.packetOverheadBytes()
  );
}

/** The longest payload that fits into a packet. */
export function broadcastBytesMax(context: SwimContext): number {
  return gossipBudgetBytes(context) - COMPOUND_PART_BYTES - USER_TYPE_BYTES;
}

/** The number of these encoded messages, from the first, that fit into one packet. */
export function countFitting(
  context: SwimContext,
  messages: readonly { readonly bytes: Uint8Array }[],
): number {
  let roomBytes = gossipBudgetBytes(context);
  let count = 0;
  for (const { bytes } of messages) {
    roomBytes -= bytes.length + COMPOUND_PART_BYTES;
    if (roomBytes < 0 || count === COMPOUND_PART_COUNT_MAX) break;
    count += 1;
  }
  return count;
}

/**
 * Drops updates that do not fit into a packet, because they would stay queued for ever. That can
 * happen if encryption was turned on after they were queued, or if the protocol on top of SWIM
 * relays another member's message. memberlist keeps such updates.
 */
export function dropUnsendable(context: SwimContext): void {
  const payloadBytesMax = broadcastBytesMax(context);
  let count = context.updates.dropLongerThan(payloadBytesMax + USER_TYPE_BYTES);
  for (const queue of context.payloadQueues) count += queue.dropLongerThan(payloadBytesMax);
  if (count > 0) context.measure('counter', 'broadcast.too_long', count);
}

/**
 * Sends one or two messages. If the receiver is a member, waiting updates fill the rest of the
 * packet.
 *
 * @remarks Non-members get no updates. A ping names the address for the answer, so an attacker
 * could otherwise direct large packets at any victim, and use up the transmissions of updates that
 * members need. Not in SWIM or memberlist.
 */
export function sendWithPiggyback(
  context: SwimContext,
  to: Endpoint,
  ...messages: readonly PacketMessage[]
): void {
  const parts = messages.map((message) => context.codec.encodeMessage(message));
  let limitBytes = gossipBudgetBytes(context) - COMPOUND_PART_BYTES * parts.length;
  for (const part of parts) limitBytes -= part.length;
  const receiver = context.hasBroadcasts() ? context.table.at(to) : undefined;
  const updates = receiver === undefined ? [] : takeUpdates(context, limitBytes, receiver);
  sendParts(context, to, { parts: [...parts, ...updates], protocolMax: 0 });
}

/** The content of one packet. */
export interface PacketParts {
  readonly parts: readonly Uint8Array[];
  /** The newest protocol that the receiver supports; 0 if unknown. */
  readonly protocolMax: number;
}

/**
 * Sends encoded messages in one packet, or in several if there are more than
 * `COMPOUND_PART_COUNT_MAX`.
 */
export function sendParts(context: SwimContext, to: Endpoint, packet: PacketParts): void {
  if (context.config.isNodeNameRequired && (to.name === undefined || to.name === '')) {
    context.reject(to, 'name-required');
    return;
  }
  const { parts } = packet;
  for (let start = 0; start < parts.length; start += COMPOUND_PART_COUNT_MAX) {
    const chunk =
      parts.length <= COMPOUND_PART_COUNT_MAX
        ? parts
        : parts.slice(start, start + COMPOUND_PART_COUNT_MAX);
    const checksum = packet.protocolMax >= CHECKSUM_PROTOCOL && !isFilledBy(context, chunk);
    context.emit({ type: 'send', to, bytes: context.codec.encodePacket(chunk, { checksum }) });
  }
}

/** Whether the parts fit into a packet only without the checksum, which is optional. */
function isFilledBy(context: SwimContext, parts: readonly Uint8Array[]): boolean {
  // A single part needs no compound.
  let roomBytes = gossipBudgetBytes(context);
  roomBytes += parts.length === 1 ? COMPOUND_HEADER_BYTES : -COMPOUND_PART_BYTES * parts.length;
  for (const part of parts) roomBytes -= part.length;
  return roomBytes >= 0 && roomBytes < CHECKSUM_BYTES;
}

/**
 * Takes encoded updates for a packet, within `limitBytes` including their headers: first about members, then
 * the host's payloads, then the delegate's. Leaves out updates that the member is known to have.
 */
export function takeUpdates(
  context: SwimContext,
  limitBytes: number,
  member: object,
): Uint8Array[] {
  const receiver = context.config.isAudienceKept ? member : undefined;
  const taken = context.updates.take(COMPOUND_PART_BYTES, limitBytes, receiver);
  let roomBytes = limitBytes;
  for (const bytes of taken) roomBytes -= bytes.length + COMPOUND_PART_BYTES;
  const overheadBytes = COMPOUND_PART_BYTES + USER_TYPE_BYTES;
  for (const queue of context.payloadQueues) {
    for (const payload of queue.take(overheadBytes, roomBytes, receiver)) {
      roomBytes -= payload.length + overheadBytes;
      taken.push(context.codec.encodeMessage({ type: 'user', payload }));
    }
  }
  return taken;
}
