import type { Endpoint, Label } from '@konsul/runtime/internal';
import type { MessageObserver } from '../network-options.js';
import type { Trace } from '../trace.js';
import type { VirtualClock } from '../virtual-clock.js';
import { HttpCalls } from './http-calls.js';
import { httpSummary } from './http-summary.js';
import { collectLabels } from './label-channel.js';
import { labelOfBody, takeLabels } from './label-store.js';
import {
  kindOfParts,
  type LogCall,
  MessageNames,
  type MessagePart,
  onArrival,
} from './message-names.js';
import { type Message, timelineOf } from './timeline.js';

const TLS_HANDSHAKE: readonly MessagePart[] = [{ text: 'TLS handshake', kind: 'handshake' }];

/**
 * Connects the sending of each message with the line of the trace that tells its end, and records the
 * labels of protocols until the world closes.
 */
export function recordMessages(
  { trace, clock }: { readonly trace: Trace; readonly clock: VirtualClock },
  nameOfAddress: ReadonlyMap<string, string>,
): MessageObserver {
  const timeline = timelineOf(trace);
  const names = new MessageNames();
  const httpCalls = new HttpCalls(timeline.calls);
  const nameOf = ({ host }: Endpoint): string => nameOfAddress.get(host) ?? host;
  const placeOf = (endpoint: Endpoint): string => `${nameOf(endpoint)}:${endpoint.port}`;
  timeline.onClose = collectLabels();
  timeline.onLabel = (node: string, { text, kind, body, peer }: Label): void => {
    const inner = labelOfBody(body);
    timeline.addEvent({
      line: trace.lineCount,
      atMs: clock.nowMs(),
      node,
      text: `${text}${inner ? ` [${inner.text}]` : ''}${peer ? ` (peer ${placeOf(peer)})` : ''}`,
      kind: inner?.kind === 'heartbeat' ? 'heartbeat' : kind,
    });
  };
  return (type, from, to, bytes) => {
    const isDatagram = type === 'datagram';
    const [source, target] = [placeOf(from), placeOf(to)];
    const route = { caller: nameOf(from), callee: target, atMs: clock.nowMs() };
    const log: LogCall = (name, fingerprint) => timeline.calls.add({ ...route, name, fingerprint });
    const labelled = takeLabels(bytes).map((one) => names.partOf(one, source, target, log));
    const summary = isDatagram ? undefined : httpSummary(bytes);
    const onResponse =
      summary === undefined
        ? undefined
        : httpCalls.onSent({ ...route, from: source, to: target, summary, bytes });
    const isHandshake = !isDatagram && labelled.length === 0 && isTlsHandshake(bytes);
    const parts = isHandshake ? TLS_HANDSHAKE : labelled;
    const message: Message = {
      isDatagram,
      sentLine: trace.lineCount - (isDatagram ? 1 : 0),
      sentAtMs: clock.nowMs(),
      from: nameOf(from),
      fromPort: from.port,
      to: nameOf(to),
      toPort: to.port,
      sizeBytes: bytes.length,
      summary,
      parts,
      kind: kindOfParts(parts),
      endLine: undefined,
    };
    const isHeartbeat = message.kind === 'heartbeat';
    if (isHeartbeat && isDatagram) timeline.markHeartbeat();
    timeline.addMessage(message);
    return () => {
      const endLine = trace.lineCount - 1;
      if (isHeartbeat) timeline.markHeartbeat();
      for (const part of parts) onArrival(part);
      onResponse?.();
      // A link may duplicate a datagram.
      if (message.endLine !== undefined) timeline.addMessage({ ...message, endLine });
      else message.endLine = endLine;
    };
  };
}

/** The records of the types change_cipher_spec and handshake. */
function isTlsHandshake([type, major, minor = 0]: Uint8Array): boolean {
  return (type === 20 || type === 22) && major === 3 && minor >= 1 && minor <= 3;
}
