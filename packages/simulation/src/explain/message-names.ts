import type { Label } from '@konsul/runtime/internal';
import type { CarriedLabel } from './label-store.js';

/** A message of a protocol. A datagram or a segment can hold several. */
export interface MessagePart {
  readonly text: string;
  readonly kind: Label['kind'] | 'call';
  /** The call that this part begins. */
  readonly begins?: Call;
  /** The call that this part ends once it arrives. */
  readonly ends?: Call | undefined;
}

export interface Call {
  /** The method and the number. */
  readonly name: string;
  readonly isHeartbeat: boolean;
  /** A heartbeat whose error is shown. */
  readonly isPoll: boolean;
  isAnswered: boolean;
  /** Whether its caller has given it up. */
  isCancelled: boolean;
  readonly onAnswer: (hasFailed: boolean) => void;
}

/** Notes a request that is no heartbeat. */
export type LogCall = (name: string, fingerprint: number) => Call['onAnswer'];

const OPEN_CALL_COUNT_MAX = 10_000;
const SHOWN_PART_COUNT_MAX = 8;

/** Turns labels into parts, and names each answer after the request on its connection. */
export class MessageNames {
  readonly #openCalls = new Map<string, Call>();

  /** @param from - the host and port of the sender. */
  partOf(
    { text, kind, call, inner, isPoll = false, fingerprint = 0 }: CarriedLabel,
    from: string,
    to: string,
    log: LogCall,
  ): MessagePart {
    if (call === undefined) return { text, kind };
    const { id, step } = call;
    const detail = inner === undefined ? '' : ` [${inner.text}]`;
    if (step === 'request') {
      const isHeartbeat = isPoll || inner?.kind === 'heartbeat';
      const onAnswer = isHeartbeat ? () => undefined : log(text + detail, fingerprint);
      const name = `${text} #${id}`;
      const begins = { name, isHeartbeat, isPoll, isAnswered: false, isCancelled: false, onAnswer };
      this.#open(`${from} ${to} ${id}`, begins);
      return { text: `call ${begins.name}${detail}`, kind: kindOf(begins), begins };
    }
    const key = step === 'cancel' ? `${from} ${to} ${id}` : `${to} ${from} ${id}`;
    const known = this.#openCalls.get(key);
    if (step === 'cancel' && known !== undefined) known.isCancelled = true;
    if (step === 'answer') this.#openCalls.delete(key);
    const isHidden = known?.isHeartbeat && !(known.isPoll && kind === 'failure');
    return {
      text: `${text} of ${known?.name ?? `call #${id}`}${detail}`,
      kind: isHidden ? 'heartbeat' : (kind ?? 'call'),
      ends: step === 'cancel' ? undefined : known,
    };
  }

  #open(key: string, call: Call): void {
    this.#openCalls.set(key, call);
    if (this.#openCalls.size <= OPEN_CALL_COUNT_MAX) return;
    const [oldest = key] = this.#openCalls.keys();
    this.#openCalls.delete(oldest);
  }
}

function kindOf({ isHeartbeat }: Call): MessagePart['kind'] {
  return isHeartbeat ? 'heartbeat' : 'call';
}

/** The kind of the part that matters most; undefined for a message without labels. */
export function kindOfParts(parts: readonly MessagePart[]): MessagePart['kind'] {
  const kinds = parts.map(({ kind }) => kind);
  if (kinds.includes('failure')) return 'failure';
  if (kinds.includes('call')) return 'call';
  if (kinds.includes(undefined)) return undefined;
  return kinds.includes('handshake') ? 'handshake' : kinds[0];
}

/** Notes that a part has reached its receiver. */
export function onArrival({ ends, kind }: MessagePart): void {
  if (ends === undefined || ends.isAnswered) return;
  ends.isAnswered = true;
  ends.onAnswer(kind === 'failure' || ends.isCancelled);
}

export function isUnanswered({ begins }: MessagePart): boolean {
  return begins?.isAnswered === false && !begins.isHeartbeat;
}

/** Lists the parts, heartbeats last, and counts those that are equal. */
export function partsText(parts: readonly MessagePart[]): string {
  const rank = ({ kind }: MessagePart): number => Number(kind === 'heartbeat');
  const counts = new Map<string, number>();
  for (const part of [...parts].sort((one, other) => rank(one) - rank(other))) {
    const text = isUnanswered(part) ? `${part.text} (no answer)` : part.text;
    counts.set(text, (counts.get(text) ?? 0) + 1);
  }
  const texts = [...counts].map(([text, count]) => (count > 1 ? `${count} × ${text}` : text));
  const moreCount = texts.length - SHOWN_PART_COUNT_MAX;
  const more = moreCount > 0 ? [`${moreCount} more`] : [];
  return [...texts.slice(0, SHOWN_PART_COUNT_MAX), ...more].join('; ');
}
