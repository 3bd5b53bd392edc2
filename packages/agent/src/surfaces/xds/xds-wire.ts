import { createHash } from 'node:crypto';
import { Reader, Writer } from '@konsul/rpc/protobuf';
import {
  FIELDS,
  FULL_NAMES,
  type Message,
  type MessageType,
  type NamedType,
} from './envoy-fields.js';
import { RESOURCE_TYPES, type Resource, type ResourceType } from './resource.js';
import type { DiscoveryResponse, Subscription } from './stream-order.js';

const [VARINT, WITH_LENGTH] = [0, 2];
const FRAME_HEAD_BYTES = 5;
/** The largest request is Envoy's first, which lists its extensions in about 50 KB. */
const REQUEST_BYTES_MAX = 1024 * 1024;

/** A `DiscoveryRequest`. Only the first one of a stream must describe the peer. */
export interface DiscoveryRequest extends Omit<Subscription, 'type'> {
  /** Undefined for a type that the agent does not serve. */
  readonly type: ResourceType | undefined;
  readonly nodeId: string;
  readonly userAgent: string;
  /** The last version of this type that the peer has ACKed. */
  readonly version: string;
}

export function anyOf<Type extends NamedType>(type: Type, message: Message<Type>): Message<'Any'> {
  return { typeUrl: urlOf(type), value: encode(type, message) };
}

export function resourceOf<Type extends ResourceType>(
  type: Type,
  name: string,
  message: Message<Type>,
): Resource {
  const bytes = encode(type, { [type === 'Endpoints' ? 'clusterName' : 'name']: name, ...message });
  return { type, name, bytes, digest: createHash('sha256').update(bytes).digest('base64url') };
}

/**
 * A `DiscoveryResponse` in a frame of gRPC.
 * @param mark - ends the version, which the peer repeats in its next stream.
 */
export function responseFrame({ type, nonce, resources }: DiscoveryResponse, mark = ''): Buffer {
  const typeUrl = urlOf(type);
  const response: Message<'Response'> = {
    versionInfo: nonce + mark,
    typeUrl,
    nonce,
    resources: resources.map(({ bytes }) => ({ typeUrl, value: bytes })),
  };
  const body = encode('Response', response);
  const head = Buffer.alloc(FRAME_HEAD_BYTES);
  head.writeUInt32BE(body.length, 1);
  return Buffer.concat([head, body]);
}

/** Finds the requests in the bytes of a gRPC stream. */
export class RequestReader {
  #chunks: Buffer[] = [];
  #byteCount = 0;
  #neededCount = FRAME_HEAD_BYTES;

  /** @throws Error if a request is compressed, too large or malformed. */
  *read(chunk: Buffer): Generator<DiscoveryRequest> {
    this.#chunks.push(chunk);
    this.#byteCount += chunk.length;
    if (this.#byteCount < this.#neededCount) return;
    let rest = Buffer.concat(this.#chunks);
    for (
      this.#neededCount = frameSizeOf(rest);
      rest.length >= this.#neededCount;
      this.#neededCount = frameSizeOf(rest)
    ) {
      yield requestOf(rest.subarray(FRAME_HEAD_BYTES, this.#neededCount));
      rest = rest.subarray(this.#neededCount);
    }
    [this.#chunks, this.#byteCount] = [[rest], rest.length];
  }
}

function frameSizeOf(bytes: Buffer): number {
  if (bytes.length < FRAME_HEAD_BYTES) return FRAME_HEAD_BYTES;
  if (bytes[0] !== 0) throw new Error('compressed requests are not supported');
  const size = bytes.readUInt32BE(1);
  if (size <= REQUEST_BYTES_MAX) return FRAME_HEAD_BYTES + size;
  throw new Error(`a request may have ${REQUEST_BYTES_MAX} bytes, got ${size}`);
}

function requestOf(bytes: Buffer): DiscoveryRequest {
  const { 1: version, 2: node, 3: names = [], 4: url, 5: nonce, 6: status } = fieldsIn(bytes);
  const { 1: id, 6: userAgent } = fieldsIn(node?.[0]);
  const textOf = (values: readonly Buffer[] | undefined): string => values?.[0]?.toString() ?? '';
  return {
    nodeId: textOf(id),
    userAgent: textOf(userAgent),
    nonce: textOf(nonce),
    type: RESOURCE_TYPES.find((type) => urlOf(type) === textOf(url)),
    names: names.map(String),
    version: textOf(version),
    hasVersion: textOf(version) !== '',
    errorDetail: status && textOf(fieldsIn(status[0])[2]),
  };
}

/** The texts, bytes and nested messages of a message, by the number of their field. */
export function fieldsIn(bytes: Buffer = Buffer.alloc(0)): Record<number, Buffer[] | undefined> {
  const fields: Record<number, Buffer[]> = {};
  for (const reader = Reader.create(bytes); reader.pos < reader.len;) {
    const tag = reader.uint32();
    if ((tag & 7) === WITH_LENGTH) {
      const values = fields[tag >>> 3] ?? [];
      values.push(Buffer.from(reader.bytes()));
      fields[tag >>> 3] = values;
    } else reader.skipType(tag & 7);
  }
  return fields;
}

export function urlOf(type: NamedType): string {
  return `type.googleapis.com/envoy.${FULL_NAMES[type]}`;
}

function encode(type: MessageType, message: object): Uint8Array {
  const writer = Writer.create();
  write(writer, type, message);
  return writer.finish();
}

function write(writer: Writer, type: MessageType, message: object): void {
  const fields: Readonly<Record<string, number | readonly [number, MessageType]>> = FIELDS[type];
  for (const [name, given] of Object.entries(message)) {
    const field = fields[name];
    if (field === undefined) throw new Error(`${type} has no field ${name}`);
    const [number, inner] = typeof field === 'number' ? [field] : field;
    for (const value of Array.isArray(given) ? given : [given]) {
      if (value === undefined) continue;
      const hasLength =
        inner !== undefined || typeof value === 'string' || value instanceof Uint8Array;
      writer.uint32(number * 8 + (hasLength ? WITH_LENGTH : VARINT));
      if (inner !== undefined) {
        write(writer.fork(), inner, expanded(inner, value));
        writer.ldelim();
      } else if (hasLength) writer.bytes(typeof value === 'string' ? Buffer.from(value) : value);
      else writer.uint32(Math.min(Number(value), 0xffff_ffff));
    }
  }
}

function expanded(type: MessageType, value: unknown): object {
  if (type === 'Box') return { value };
  if (type !== 'Duration') return value as object;
  const ms = Math.ceil(Number(value));
  return { seconds: Math.floor(ms / 1000), nanos: (ms % 1000) * 1e6 };
}
