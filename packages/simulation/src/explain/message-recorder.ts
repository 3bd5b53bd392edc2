import type { Endpoint } from '@konsul/runtime';
import type { MessageObserver } from '../network-options.js';
import type { Trace } from '../trace.js';
import type { VirtualClock } from '../virtual-clock.js';
import { httpSummary } from './http-summary.js';
import { type Message, timelineOf } from './timeline.js';

/** Connects the sending of each message with the line of the trace that tells its end. */
export function recordMessages(
  { trace, clock }: { readonly trace: Trace; readonly clock: VirtualClock },
  nameOfAddress: ReadonlyMap<string, string>,
): MessageObserver {
  const timeline = timelineOf(trace);
  const nameOf = ({ host }: Endpoint): string => nameOfAddress.get(host) ?? host;
  return (type, from, to, bytes) => {
    const isDatagram = type === 'datagram';
    const message: Message = {
      isDatagram,
      sentLine: trace.lineCount - (isDatagram ? 1 : 0),
      sentAtMs: clock.nowMs(),
      from: nameOf(from),
      fromPort: from.port,
      to: nameOf(to),
      toPort: to.port,
      sizeBytes: bytes.length,
      summary: isDatagram ? undefined : httpSummary(bytes),
      endLine: undefined,
    };
    timeline.addMessage(message);
    return () => {
      const endLine = trace.lineCount - 1;
      // A link may duplicate a datagram.
      if (message.endLine !== undefined) timeline.addMessage({ ...message, endLine });
      else message.endLine = endLine;
    };
  };
}
