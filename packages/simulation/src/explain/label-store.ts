// Keeps the labels that protocols publish until their bytes reach the network.
import { crc32 } from 'node:zlib';
import type { Label } from '@konsul/runtime/internal';

/** A label without its body, which a real socket would keep in memory until it closes. */
export interface CarriedLabel extends Omit<Label, 'body'> {
  /** The label of the body. */
  readonly inner?: Label | undefined;
  readonly isPoll?: boolean;
  /** A checksum of a request's body. */
  readonly fingerprint?: number;
}

interface KnownBody {
  readonly sizeBytes: number;
  readonly head: Buffer;
  readonly tail: Buffer;
  readonly label: Label;
}

/** Nothing takes the labels of a real socket, so their number needs a limit. */
const LABEL_COUNT_MAX = 4096;
const BODY_COUNT_MAX = 256;
/** A shorter body could be part of another by chance. */
const BODY_BYTES_MIN = 16;
/** A body is recognised by its size, and by this much of its start and of its end. */
const SAMPLE_BYTES = 128;
/** A host may put this much around a body. */
const ENVELOPE_BYTES_MAX = 1024;

const carried = new WeakMap<object, CarriedLabel[]>();
const polls = new WeakSet<Uint8Array>();
const bodyLabels = new WeakMap<Uint8Array, Label>();
/** The latest first. */
let knownBodies: KnownBody[] = [];

export function takeLabels(carrier: object): CarriedLabel[] {
  const labels = carried.get(carrier) ?? [];
  carried.delete(carrier);
  return labels;
}

export function passLabels(from: object, to: object): void {
  if (carried.has(from)) addLabels(to, takeLabels(from));
}

/** Like `passLabels`, for a write of which only the first part leaves. */
export function splitLabels(write: Uint8Array, part: Uint8Array, rest: Uint8Array): void {
  if (!carried.has(write)) return;
  const labels = takeLabels(write);
  addLabels(part, labels);
  const isHeartbeat = labels.every(({ kind }) => kind === 'heartbeat');
  addLabels(rest, [
    { text: 'more of the last write', kind: isHeartbeat ? 'heartbeat' : undefined },
  ]);
}

/** The label of a body, also of a copy, joined with that of a body inside it. */
export function labelOfBody(body: Uint8Array | undefined): Label | undefined {
  if (body === undefined) return undefined;
  const bytes = Buffer.from(body.buffer, body.byteOffset, body.length);
  const found = knownBodies.filter((known) => contains(bytes, known));
  const outer = bodyLabels.get(body) ?? found[0]?.label;
  const inner = found.find(({ label }) => label.text !== outer?.text)?.label;
  if (outer === undefined || inner === undefined) return outer;
  return { text: `${outer.text}, ${inner.text}`, kind: inner.kind };
}

function contains(bytes: Buffer, { sizeBytes, head, tail }: KnownBody): boolean {
  if (bytes.length < sizeBytes || bytes.length > sizeBytes + ENVELOPE_BYTES_MAX) return false;
  const tailAt = bytes.indexOf(tail, sizeBytes - tail.length);
  const headAt = tailAt + tail.length - sizeBytes;
  return tailAt >= 0 && head.equals(bytes.subarray(headAt, headAt + head.length));
}

export function addLabel(carrier: object, { body, ...label }: Label): void {
  const isPoll = body !== undefined && polls.has(body);
  const fingerprint = body !== undefined && label.call?.step === 'request' ? crc32(body) : 0;
  addLabels(carrier, [{ inner: labelOfBody(body), isPoll, fingerprint, ...label }]);
}

export function addPoll(body: Uint8Array): void {
  polls.add(body);
}

function addLabels(carrier: object, labels: readonly CarriedLabel[]): void {
  const all = carried.get(carrier) ?? [];
  all.push(...labels.slice(0, LABEL_COUNT_MAX - all.length));
  carried.set(carrier, all);
}

export function addBody(body: Uint8Array, label: Label): void {
  bodyLabels.set(body, label);
  if (body.length < BODY_BYTES_MIN) return;
  const head = Buffer.from(body.subarray(0, SAMPLE_BYTES));
  const tail = Buffer.from(body.subarray(-SAMPLE_BYTES));
  if (knownBodies.unshift({ sizeBytes: body.length, head, tail, label }) > BODY_COUNT_MAX)
    knownBodies.pop();
}

export function forgetBodies(): void {
  knownBodies = [];
}
