/** One HTTP request of a client, and all that the client learned from it. */
export interface Call {
  readonly client: string;
  readonly agent: string;
  /** The datacenter that had to answer: that of `?dc=`, or else the agent's. */
  readonly datacenter: string;
  readonly method: string;
  readonly path: string;
  readonly body: string;
  readonly calledAtMs: number;
  /** When the answer came, or the client gave up. */
  readonly returnedAtMs: number;
  /** The HTTP status, or the error code of a request that got no answer. */
  readonly status: number | string;
  readonly text: string;
  readonly headers: Readonly<Record<string, string | string[] | undefined>>;
}

/**
 * The fate of a write as its caller knows it. An `unknown` write may take effect at any later time,
 * or never.
 */
export type Outcome = 'done' | 'refused' | 'unknown';

const TEXT_SHOWN_MAX = 160;

export function outcomeOf({ status, text }: Call): Outcome {
  if (status === 200) return text.trim() === 'false' ? 'refused' : 'done';
  if (typeof status === 'string') return status === 'ECONNREFUSED' ? 'refused' : 'unknown';
  return status < 500 ? 'refused' : 'unknown';
}

export function isDone(call: Call): boolean {
  return outcomeOf(call) === 'done';
}

/** Whether a global write was acknowledged, and the caller's datacenter holds it. */
export function isHeld(call: Call): boolean {
  return isDone(call) && call.headers['x-konsul-global-write'] !== 'pending';
}

/** Whether the answer says that a majority of the datacenters holds the write. */
export function isDurable({ status, headers }: Call): boolean {
  return status === 200 && headers['x-konsul-durable'] === 'true';
}

/** Whether a read got data, or the answer that there is none. */
export function isRead({ status }: Call): boolean {
  return status === 200 || status === 404;
}

export function indexOf(call: Call): number {
  return Number(call.headers['x-consul-index'] ?? 0);
}

/** The body of an answer with status 200; undefined for all other calls. */
export function jsonOf<Body>(call: Call): Body | undefined {
  return call.status === 200 ? (JSON.parse(call.text) as Body) : undefined;
}

/** A key as the API shows it, with its value as text. */
export interface Pair {
  readonly key: string;
  readonly value: string;
  readonly modifyIndex: number;
  readonly session: string | undefined;
}

interface PairJson {
  readonly Key: string;
  readonly Value: string | null;
  readonly ModifyIndex: number;
  readonly Session?: string;
}

/** The keys in the answer to a read of `/v1/kv/` or to a transaction. */
export function pairsOf(call: Call): readonly Pair[] {
  const body = jsonOf<PairJson[] | { Results: { KV: PairJson }[] | null }>(call) ?? [];
  const pairs = Array.isArray(body) ? body : (body.Results ?? []).map(({ KV }) => KV);
  return pairs.map(({ Key, Value, ModifyIndex, Session }) => ({
    key: Key,
    value: fromBase64(Value),
    modifyIndex: ModifyIndex,
    session: Session || undefined,
  }));
}

export function toBase64(text: string): string {
  return Buffer.from(text).toString('base64');
}

export function fromBase64(encoded: string | null): string {
  return Buffer.from(encoded ?? '', 'base64').toString();
}

/** One line for the report of a broken promise. */
export function describeCall(call: Call): string {
  const { client, agent, method, path, body, status, text } = call;
  const times = `${call.calledAtMs.toFixed(0)}..${call.returnedAtMs.toFixed(0)} ms`;
  const index = indexOf(call) === 0 ? '' : `(index ${indexOf(call)})`;
  const pending = isDone(call) && !isHeld(call) ? '(pending)' : '';
  const durable = isDurable(call) ? '(durable)' : '';
  const request = [`${times} ${client} at ${agent}:`, method, path, shorten(body)];
  const words = [...request, '->', status, index, pending, durable, shorten(text)];
  return words.filter((word) => word !== '').join(' ');
}

function shorten(text: string): string {
  const line = text
    .slice(0, 2 * TEXT_SHOWN_MAX)
    .replaceAll(/\s+/g, ' ')
    .trim();
  return line.length > TEXT_SHOWN_MAX ? `${line.slice(0, TEXT_SHOWN_MAX)}...` : line;
}
