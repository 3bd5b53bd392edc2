import type { Pace } from '@konsul/runtime/internal';
import { concatenate } from '../../store/snapshot.js';
import type { AclPermissions } from '../access-rule.js';
import { Answer } from '../answer.js';
import type { Call } from '../call.js';
import type { AnswerMetadata } from '../envelope.js';
import { markByRights, markFor, type PartOptions, partOptionsOf } from '../show-answer.js';
import type { ChunkedList } from './chunked-list.js';
import { paceByWeight, valuesInTurns } from './pace.js';
import { Part } from './part.js';
import { LIST_WEIGHT_MAX, PARTS_WEIGHT_MAX, positionsIn, stepsCodec } from './wire.js';

const NO_BYTES = new Uint8Array(0);

/** A part to send, or some neighbouring parts that the caller holds. */
type PlannedStep = Part | { readonly from: number; count: number };

/** The reason why a long list travels whole to another agent. */
export type WholeReason =
  /** It is sorted by distance. */
  | 'order'
  /** It is too large for the cache of the server or of the caller. */
  | 'size';

export interface ShownList {
  /** Only the items that the caller gets. */
  readonly list: ChunkedList;
  readonly metadata: AnswerMetadata;
  readonly may: AclPermissions;
  readonly onWhole: (reason: WholeReason) => void;
}

/**
 * Answers from a shared list. The caller's rights have selected the parts. Its hashes only decide
 * which of these are left out, so a hash gets or confirms nothing that the caller may not read.
 */
export async function showList(
  call: Call,
  { list: { parts, hidden }, metadata: unmarked, may, onWhole }: ShownList,
  common: PartOptions,
): Promise<Answer> {
  const { endpoint } = call;
  const mark = markByRights(call, may) ?? (hidden && markFor(hidden, may));
  const metadata = mark === undefined ? unmarked : { ...unmarked, ...mark };
  const { values, sharedWeight } = valuesInTurns(parts, common, call.job);
  if (sharedWeight < common.partWeightMax) {
    const items = parts.flatMap((part) => part.items);
    return Answer.ofValue(endpoint, items, metadata);
  }
  const pace = paceByWeight(partOptionsOf(call, common), call.signal);
  const encode = (part: Part): Uint8Array =>
    sharedWeight > LIST_WEIGHT_MAX ? part.passingBytes() : part.bytes();
  const whole = (): AsyncIterable<Uint8Array> => messagesOf(parts, encode, pace);
  // A caller in this process needs no bytes.
  if (call.longAnswerUse === 'parts') {
    return Answer.ofParts(endpoint, { values, messages: whole, sharedWeight }, metadata);
  }
  const { takesParts, heldParts, partsWeightMax = LIST_WEIGHT_MAX } = call.options;
  if (takesParts !== true || sharedWeight > Math.min(partsWeightMax, PARTS_WEIGHT_MAX)) {
    if (takesParts === true) onWhole('size');
    return Answer.ofParts(endpoint, { values, messages: whole }, metadata);
  }
  for (const part of parts) {
    if (part.hasDigest) continue;
    part.digest();
    if (pace.isDue(part.weight)) await pace.next();
  }
  const steps = plan(parts, positionsIn(heldParts));
  const messages = (): AsyncIterable<Uint8Array> => messagesOf(steps, encodeStep, pace);
  const long = { values, messages, bytesMin: lengthOf(steps) };
  return Answer.ofParts(endpoint, long, { isInParts: true, ...metadata });
}

function plan(parts: readonly Part[], held: ReadonlyMap<string, number>): readonly PlannedStep[] {
  const steps: PlannedStep[] = [];
  for (const part of parts) {
    const from = held.get(part.digest().hash);
    const last = steps.at(-1);
    if (from === undefined) steps.push(part);
    else if (last && !(last instanceof Part) && last.from + last.count === from) last.count += 1;
    else steps.push({ from, count: 1 });
  }
  return steps;
}

function lengthOf(steps: readonly PlannedStep[]): number {
  return steps.reduce((sum, step) => sum + (step instanceof Part ? step.digest().length : 0), 0);
}

function encodeStep(step: PlannedStep): Uint8Array {
  const isNew = step instanceof Part;
  return stepsCodec.encode([
    isNew ? { from: 0, count: 0, part: step.bytes() } : { part: NO_BYTES, ...step },
  ]);
}

/** Yields one message in each turn. Both forms are repeated fields, so their pieces can be joined. */
async function* messagesOf<Piece>(
  pieces: readonly Piece[],
  encode: (piece: Piece) => Uint8Array,
  pace: Pace,
): AsyncGenerator<Uint8Array> {
  const message: Uint8Array[] = [];
  let length = 0;
  for (const piece of pieces) {
    const bytes = encode(piece);
    message.push(bytes);
    length += bytes.length;
    if (!pace.isDue(bytes.length)) continue;
    yield concatenate(message.splice(0), length);
    length = 0;
    await pace.next();
  }
  if (length > 0) yield concatenate(message, length);
}
