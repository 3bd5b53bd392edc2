import type { Endpoint } from '@konsul/runtime/core';
import type { SwimContext } from './context.js';
import { isLive } from './member.js';
import type { MemberRecord } from './membership-table.js';
import type { StreamFailure, StreamRequest } from './stream-requests.js';
import type { Streams } from './streams.js';

/** Peers that answer pings on streams announce this protocol or a newer one. */
export const STREAM_PING_PROTOCOL = 3;

/** Exactly one of these is called. */
export interface NameCheckHandlers {
  onConfirmed(): void;
  onFailure(failure: StreamFailure): void;
}

/**
 * Finds out whether the member `to.name` still has the address `to`. A member of another cluster may
 * have got that address, and an exchange of state with it would merge the clusters.
 *
 * The check is a ping over a stream, which every memberlist answers only if it has the name. It must
 * precede the exchange, because the side that dials sends its state first. The ping names no sender,
 * so a stranger learns of no member that it could contact.
 */
export function checkName(
  { context, streams }: { readonly context: SwimContext; readonly streams: Streams },
  to: Endpoint,
  handlers: NameCheckHandlers,
): void {
  const { name = '' } = to;
  const protocolMax = context.table.get(name)?.protocolMax ?? STREAM_PING_PROTOCOL;
  if (name === '' || protocolMax < STREAM_PING_PROTOCOL) {
    handlers.onConfirmed();
    return;
  }
  const onUnanswered = (): void => {
    // An address that has passed to another member of our own cluster is no fault.
    const owner = context.table.at(to);
    if (owner !== undefined && owner.name !== name && isLive(owner.state)) return;
    context.faults.raise('address-reused', to);
  };
  pingOverStream(
    { context, streams },
    { to, name, onUnanswered },
    {
      onConfirmed() {
        context.faults.end('address-reused', to);
        confirmAddress(context, name, to);
        handlers.onConfirmed();
      },
      onFailure: (failure) => handlers.onFailure(failure),
    },
  );
}

/** A ping over a stream. Any member answers one whose `name` is empty. */
export interface StreamPing extends Pick<StreamRequest, 'to' | 'onUnanswered'> {
  readonly name: string;
}

export function pingOverStream(
  { context, streams }: { readonly context: SwimContext; readonly streams: Streams },
  { name, ...request }: StreamPing,
  handlers: NameCheckHandlers,
): void {
  const seqNo = context.nextSeqNo();
  streams.open({
    ...request,
    timeoutMs: context.config.streamTimeoutMs,
    message: () => ({ type: 'ping', seqNo, node: name }),
    onAnswer: (message) => {
      if (message.type === 'ack' && message.seqNo === seqNo) {
        handlers.onConfirmed();
        return;
      }
      const detail =
        message.type === 'error'
          ? `remote error: ${message.text}`
          : `unexpected answer ${message.type}`;
      handlers.onFailure({ reason: 'rejected', detail });
    },
    onFailure: (failure) => handlers.onFailure(failure),
  });
}

/** Notes that the member `name` was heard at `endpoint`, if that is the address which we know. */
export function confirmAddress(context: SwimContext, name: string, endpoint: Endpoint): void {
  const record = context.table.at(endpoint);
  if (record?.name === name) record.confirmedAtMs = context.nowMs;
}

/**
 * Whether a member may get our updates. Another cluster may have got a dead member's address, and
 * must not learn of our members. But the two sides of a healed partition consider each other dead,
 * and need each other's refutations.
 */
export function hasItsAddress(record: MemberRecord): boolean {
  return isLive(record.state) || record.confirmedAtMs > record.stateChangedAtMs;
}
