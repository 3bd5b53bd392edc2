import { concatenate } from '../../store/snapshot.js';
import type { AclPermissions } from '../access-rule.js';
import { Answer, type Call } from '../call.js';
import type { SharedEndpoint } from '../endpoint.js';
import type { AnswerMetadata } from '../envelope.js';
import { type PartOptions, partOptionsOf } from '../show-answer.js';
import type { CutList } from './cut-list.js';
import { Pace, valuesInTurns } from './pace.js';
import { Part } from './part.js';
import { visibleParts } from './visible-parts.js';
import { positionsIn, stepsCodec } from './wire.js';

const NO_BYTES = new Uint8Array(0);

/** A part to send, or some neighbouring parts that the caller holds. */
type PlannedStep = Part | { readonly from: number; count: number };

export interface ShownList {
  readonly endpoint: SharedEndpoint;
  readonly list: CutList;
  readonly metadata: AnswerMetadata;
  readonly may: AclPermissions;
}

/**
 * Answers from a shared list. The caller's rights select the parts first. Its hashes only decide
 * which of these are left out, so a hash gets or confirms nothing that the caller may not read.
 */
export async function showList(
  call: Call,
  { endpoint, list, metadata: unmarked, may }: ShownList,
  common: PartOptions,
): Promise<Answer> {
  const options = partOptionsOf(call, common);
  const { partWeightMax } = options;
  const pace = new Pace(options, call.signal);
  const { parts, mark } = await visibleParts(list, { endpoint, may, partWeightMax, pace });
  const metadata = mark === undefined ? unmarked : { ...unmarked, ...mark };
  const { values, sharedWeight } = valuesInTurns(parts, common, call.job);
  if (sharedWeight < partWeightMax) {
    const items = parts.flatMap((part) => part.items);
    return Answer.ofValue(endpoint, items, metadata);
  }
  const whole = (): AsyncIterable<Uint8Array> => messagesOf(parts, (part) => part.bytes(), pace);
  // A caller in this process needs no bytes.
  if (call.longAnswerUse === 'parts') {
    return Answer.ofParts(endpoint, { values, messages: whole, sharedWeight }, metadata);
  }
  for (const part of parts) {
    if (part.hasDigest) continue;
    part.digest();
    if (pace.isDue(part.weight)) await pace.next();
  }
  const { takesParts, heldParts } = call.options;
  if (takesParts !== true) {
    return Answer.ofParts(
      endpoint,
      { values, messages: whole, bytesMin: lengthOf(parts) },
      metadata,
    );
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
