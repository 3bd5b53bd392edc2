import { Buffer } from 'node:buffer';
import { type DecodedPacket, decode } from 'dns-packet';
import ipaddr from 'ipaddr.js';
import { encodeName } from './wire-name.js';

/** The client's options in the EDNS0 part of its query. Source: RFC 6891. */
export interface EdnsQuery {
  readonly version: number;
  /** The largest UDP response that the client accepts. */
  readonly udpPayloadBytes: number;
  /** The data of the client-subnet option; undefined: there was none. Source: RFC 7871. */
  readonly clientSubnet: Uint8Array | undefined;
}

/** A valid query with one question. */
export interface DnsQuery {
  readonly id: number;
  /** The name in its original letter case, ending in a dot. */
  readonly name: string;
  /** The name of the record type; for types without a name, a text such as `UNKNOWN_65`. */
  readonly type: string;
  /** The bytes of the question, which the response repeats. */
  readonly question: Uint8Array;
  readonly isRecursionDesired: boolean;
  readonly edns: EdnsQuery | undefined;
}

/** The result of decoding: a query, or a message that gets an error or no answer. */
export type DecodedQuery =
  | { readonly type: 'query'; readonly query: DnsQuery }
  /** Answer with this response code and no records. */
  | {
      readonly type: 'reply';
      readonly query: DnsQuery;
      readonly rcode: 'format' | 'unsupported' | 'refused';
    }
  /** Send no answer: the message is a response itself, or too short or too long for a query. */
  | { readonly type: 'drop'; readonly reason: 'short' | 'response' | 'too-long' };

/** Maximum length of a query. Names have at most 255 bytes, and there are few options. */
export const QUERY_BYTES_MAX = 4096;

const HEADER_BYTES = 12;
const FLAG_RESPONSE = 0x8000;
const FLAG_RECURSION_DESIRED = 0x0100;
const OPCODE_MASK = 0x7800;
const OPTION_CLIENT_SUBNET = 8;

/** Maximum length of the client-subnet option: address family, two lengths and an IPv6 address. */
const CLIENT_SUBNET_BYTES_MAX = 20;

/** Decodes a query. Never throws, whatever the bytes are. */
export function decodeQuery(bytes: Uint8Array): DecodedQuery {
  if (bytes.length < HEADER_BYTES) return { type: 'drop', reason: 'short' };
  if (bytes.length > QUERY_BYTES_MAX) return { type: 'drop', reason: 'too-long' };
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  const flags = buffer.readUInt16BE(2);
  if ((flags & FLAG_RESPONSE) !== 0) return { type: 'drop', reason: 'response' };
  const bare: DnsQuery = {
    id: buffer.readUInt16BE(0),
    name: '.',
    type: '',
    question: new Uint8Array(0),
    isRecursionDesired: (flags & FLAG_RECURSION_DESIRED) !== 0,
    edns: undefined,
  };
  const packet = decodePacket(buffer);
  const query = packet === undefined ? undefined : readQuestion(packet, buffer, bare);
  // If the query has an EDNS0 part, the response must have one, too, even if it is an error.
  // Source: RFC 6891 section 7.
  if ((flags & OPCODE_MASK) !== 0)
    return { type: 'reply', query: query ?? bare, rcode: 'unsupported' };
  if (query === undefined) return { type: 'reply', query: bare, rcode: 'format' };
  const isInternet = packet?.questions?.[0]?.class === 'IN';
  return isInternet ? { type: 'query', query } : { type: 'reply', query, rcode: 'refused' };
}

function decodePacket(buffer: Buffer): DecodedPacket | undefined {
  // Check the numbers of records first: the library would create as many records as the header
  // claims.
  const [questions, answers, authorities, additionals] = [4, 6, 8, 10].map((at) =>
    buffer.readUInt16BE(at),
  );
  if (questions !== 1 || answers !== 0 || authorities !== 0 || (additionals ?? 0) > 2) {
    return undefined;
  }
  try {
    return decode(buffer);
  } catch {
    // The library throws for every malformed message.
    return undefined;
  }
}

function readQuestion(packet: DecodedPacket, buffer: Buffer, bare: DnsQuery): DnsQuery | undefined {
  const question = packet.questions?.[0];
  if (question === undefined) return undefined;
  const name = question.name === '.' ? '.' : `${question.name}.`;
  // Refuse a name that changes when it is encoded again: it was compressed, or contains a label
  // with a dot or invalid text.
  const encoded = encodeName(name);
  const end = HEADER_BYTES + encoded.length + 4;
  const isSame = buffer.subarray(HEADER_BYTES, HEADER_BYTES + encoded.length).equals(encoded);
  if (!isSame || buffer.length < end) return undefined;
  return {
    ...bare,
    name,
    type: question.type,
    // Copy the bytes: the buffer may be reused for the next message.
    question: Uint8Array.from(buffer.subarray(HEADER_BYTES, end)),
    edns: readEdns(packet),
  };
}

function readEdns(packet: DecodedPacket): EdnsQuery | undefined {
  for (const record of packet.additionals ?? []) {
    if (record.type !== 'OPT') continue;
    const subnet = record.options.find((option) => Number(option.code) === OPTION_CLIENT_SUBNET);
    const data = (subnet as { readonly data?: Uint8Array } | undefined)?.data;
    const isUsable =
      data !== undefined && data.length >= 4 && data.length <= CLIENT_SUBNET_BYTES_MAX;
    return {
      version: record.ednsVersion,
      udpPayloadBytes: record.udpPayloadSize,
      clientSubnet: isUsable ? Uint8Array.from(data) : undefined,
    };
  }
  return undefined;
}

/** The length of an address by its family. Family 0 comes with the empty subnet. */
const ADDRESS_BYTES_BY_FAMILY: readonly number[] = [4, 4, 16];

/**
 * The address in a query's client-subnet option, by which a forwarder names its own client.
 * Undefined if there is none. Source: RFC 7871 section 6.
 */
export function subnetAddressOf({ edns }: DnsQuery): string | undefined {
  const option = edns?.clientSubnet;
  if (option === undefined) return undefined;
  const length = ADDRESS_BYTES_BY_FAMILY[((option[0] ?? 0) << 8) | (option[1] ?? 0)];
  if (length === undefined) return undefined;
  const bytes = Array.from({ length }, (_, at) => option[4 + at] ?? 0);
  return ipaddr.process(ipaddr.fromByteArray(bytes).toString()).toString();
}

/** The last label of a reverse name, after its length. */
const ARPA = [4, 0x61, 0x72, 0x70, 0x61];
const LOWER_CASE_BIT = 0x20;

/** Whether a well-formed query asks for a name below `arpa`. It is cheaper than decoding. */
export function isReverseQuery(bytes: Uint8Array): boolean {
  let last = HEADER_BYTES;
  for (let at = last; (bytes[at] ?? 0) > 0; at += 1 + (bytes[at] ?? 0)) last = at;
  return ARPA.every((byte, at) => ((bytes[last + at] ?? 0) | (at && LOWER_CASE_BIT)) === byte);
}
