import { Reader, Writer } from '@konsul/rpc/protobuf';
import {
  ADVERT_COUNT_MAX,
  type Advert,
  type AdvertCursor,
  type AdvertDelta,
  type AdvertMessage,
  HOP_COUNT_MAX,
  routeProblem,
  withRevision,
} from '../core/advert.js';

// message Heartbeat { repeated Advert adverts = 1; Delta delta = 2; Delta cursor = 3; bool is_receiving = 4; }
// message Advert { repeated string path = 1; double cost_ms = 2; optional double revision = 3; }
// message Delta {
//   fixed32 epoch = 1; uint64 version = 2; optional double revision = 3;
//   uint64 span = 4; // version - since
//   repeated string withdrawn = 5;
// }
const ADVERT_TAG = (1 << 3) | 2;
const PATH_TAG = (1 << 3) | 2;
const COST_TAG = (2 << 3) | 1;
const DELTA_TAG = (2 << 3) | 2;
const CURSOR_TAG = (3 << 3) | 2;
const RECEIVING_TAG = 4 << 3;
const EPOCH_TAG = (1 << 3) | 5;
const VERSION_TAG = 2 << 3;
const REVISION_TAG = (3 << 3) | 1;
const SPAN_TAG = 4 << 3;
const WITHDRAWN_TAG = (5 << 3) | 2;

/**
 * The size limit of a message: enough for the maximum number of adverts, each with the longest path
 * and the longest names.
 */
const ADVERT_BYTES_MAX: number = ADVERT_COUNT_MAX * (HOP_COUNT_MAX * 65 + 16);

/** The result of decoding invalid adverts. */
export interface MalformedAdverts {
  readonly type: 'malformed';
  readonly reason: string;
}

/** The body of a heartbeat or of its answer. Without `delta`, `adverts` is a complete list. */
export interface Heartbeat extends AdvertMessage {
  readonly cursor?: AdvertCursor;
  readonly isReceiving?: boolean;
}

/** Encodes the first 256 adverts. An empty list gives no bytes. */
export function encodeAdverts(adverts: readonly Advert[]): Uint8Array {
  return encodeHeartbeat({ adverts });
}

export function encodeHeartbeat({ adverts, delta, cursor, isReceiving }: Heartbeat): Uint8Array {
  const writer = Writer.create();
  for (const { path, costMs, revision } of adverts.slice(0, ADVERT_COUNT_MAX)) {
    writer.uint32(ADVERT_TAG).fork();
    for (const datacenter of path) writer.uint32(PATH_TAG).string(datacenter);
    if (costMs !== 0) writer.uint32(COST_TAG).double(costMs);
    if (revision !== undefined) writer.uint32(REVISION_TAG).double(revision);
    writer.ldelim();
  }
  if (delta !== undefined) writeDelta(writer.uint32(DELTA_TAG), delta);
  if (cursor !== undefined) writeDelta(writer.uint32(CURSOR_TAG), cursor);
  if (isReceiving === true) writer.uint32(RECEIVING_TAG).bool(true);
  return writer.finish();
}

function writeDelta(writer: Writer, delta: AdvertCursor & Partial<AdvertDelta>): void {
  const { epoch, version, since = version, withdrawn = [], revision } = delta;
  writer.fork().uint32(EPOCH_TAG).fixed32(epoch).uint32(VERSION_TAG).uint64(version);
  if (revision !== undefined) writer.uint32(REVISION_TAG).double(revision);
  if (since !== version) writer.uint32(SPAN_TAG).uint64(version - since);
  for (const datacenter of withdrawn) writer.uint32(WITHDRAWN_TAG).string(datacenter);
  writer.ldelim();
}

/** Decodes adverts. Never throws; refuses a message that is too large or has an invalid path or cost. */
export function decodeAdverts(bytes: Uint8Array): readonly Advert[] | MalformedAdverts {
  const heartbeat = decodeHeartbeat(bytes);
  return 'reason' in heartbeat ? heartbeat : heartbeat.adverts;
}

export function decodeHeartbeat(bytes: Uint8Array): Heartbeat | MalformedAdverts {
  if (bytes.length > ADVERT_BYTES_MAX) {
    return malformed(`${bytes.length} bytes of adverts are above ${ADVERT_BYTES_MAX}`);
  }
  try {
    const adverts: Advert[] = [];
    const rest: { delta?: AdvertDelta; cursor?: AdvertCursor; isReceiving?: boolean } = {};
    for (const reader = Reader.create(bytes); reader.pos < reader.len;) {
      const tag = reader.uint32();
      if (tag === ADVERT_TAG) adverts.push(readAdvert(reader.bytes()));
      else if (tag === DELTA_TAG) rest.delta = readDelta(reader.bytes());
      else if (tag === RECEIVING_TAG) rest.isReceiving = reader.bool();
      else if (tag === CURSOR_TAG) {
        const { epoch, version } = readDelta(reader.bytes());
        rest.cursor = { epoch, version };
      } else reader.skipType(tag & 7);
    }
    const problem = problemOf(adverts);
    return problem === undefined ? { adverts, ...rest } : malformed(problem);
  } catch (error) {
    return malformed(error instanceof Error ? error.message : 'unreadable');
  }
}

function malformed(reason: string): MalformedAdverts {
  return { type: 'malformed', reason };
}

function readAdvert(bytes: Uint8Array): Advert {
  const path: string[] = [];
  let costMs = 0;
  let revision: number | undefined;
  for (const reader = Reader.create(bytes); reader.pos < reader.len;) {
    const tag = reader.uint32();
    if (tag === PATH_TAG) path.push(reader.string());
    else if (tag === COST_TAG) costMs = reader.double();
    else if (tag === REVISION_TAG) revision = readRevision(reader);
    else reader.skipType(tag & 7);
  }
  return withRevision({ path, costMs }, revision);
}

function readDelta(bytes: Uint8Array): AdvertDelta {
  const withdrawn: string[] = [];
  let epoch = 0;
  let version = 0;
  let span = 0;
  let revision: number | undefined;
  for (const reader = Reader.create(bytes); reader.pos < reader.len;) {
    const tag = reader.uint32();
    if (tag === EPOCH_TAG) epoch = reader.fixed32();
    else if (tag === VERSION_TAG) version = reader.uint64();
    else if (tag === REVISION_TAG) revision = readRevision(reader);
    else if (tag === SPAN_TAG) span = reader.uint64();
    else if (tag === WITHDRAWN_TAG) withdrawn.push(reader.string());
    else reader.skipType(tag & 7);
  }
  return { epoch, version, since: Math.max(0, version - span), withdrawn, revision };
}

/** NaN would differ from itself, and so travel as a change for ever. */
function readRevision(reader: Reader): number | undefined {
  const revision = reader.double();
  return Number.isSafeInteger(revision) ? revision : undefined;
}

function problemOf(adverts: readonly Advert[]): string | undefined {
  if (adverts.length > ADVERT_COUNT_MAX) {
    return `${adverts.length} adverts are above ${ADVERT_COUNT_MAX}`;
  }
  for (const { path, costMs } of adverts) {
    if (path.length === 0) return 'an advert without a datacenter';
    if (!(costMs >= 0 && Number.isFinite(costMs))) return `an advert with a cost of ${costMs} ms`;
    const problem = routeProblem(path);
    if (problem !== undefined) return problem;
  }
  return undefined;
}
