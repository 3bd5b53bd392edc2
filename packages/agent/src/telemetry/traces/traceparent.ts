/** The position of a span in a trace. */
export interface TracePosition {
  readonly traceId: string;
  readonly spanId: string;
  /**
   * The flags of the trace. Bit 0 is set if the trace is sampled, which means that its spans are
   * recorded.
   */
  readonly traceFlags: number;
}

/**
 * Matches a W3C `traceparent` header. Later versions of the header may append fields. Version `ff`
 * and ids of only zeros are invalid.
 */
const TRACEPARENT =
  /^(?!ff|00.{54})[\da-f]{2}-(?!0{32})([\da-f]{32})-(?!0{16})([\da-f]{16})-([\da-f]{2})(?:$|-)/;

/**
 * Reads a `traceparent`; undefined if it is invalid, in which case a new trace begins.
 *
 * Source: W3C Trace Context, section 3.2.
 */
export function parseTraceparent(text: string): TracePosition | undefined {
  const [, traceId, spanId, flags = ''] = TRACEPARENT.exec(text.trim().toLowerCase()) ?? [];
  if (traceId === undefined || spanId === undefined) return undefined;
  return { traceId, spanId, traceFlags: Number.parseInt(flags, 16) & 1 };
}

/** Writes a `traceparent` of version 0. */
export function formatTraceparent({ traceId, spanId, traceFlags }: TracePosition): string {
  return `00-${traceId}-${spanId}-0${traceFlags & 1}`;
}
