import { ADDRESS_COUNT_MAX, SRV_COUNT_MAX } from './answer.js';
import { type EncodedResponse, encodeResponse, UDP_PAYLOAD_BYTES_MAX } from './message.js';
import { type DnsRecord, targetOf } from './record.js';
import type { DnsResponse } from './response.js';

/** The settings that limit the size of responses. */
export interface TrimSettings {
  readonly transport: 'udp' | 'tcp';
  /** Maximum number of answer records in a UDP response to a client without EDNS0, besides CNAMEs. */
  readonly udpAnswerLimit: number;
  readonly isTruncationShown: boolean;
  readonly isCompressed: boolean;
}

/**
 * Maximum size of a UDP response to a client without EDNS0. Some bytes stay free for data that
 * intermediate resolvers may add. Source: RFC 1035 section 4.2.1.
 */
const UDP_PLAIN_BYTES_MAX = 512;
const UDP_SLACK_BYTES = 8;
const UDP_PLAIN_ANSWER_COUNT_MAX = 8;
/**
 * Maximum size of a TCP response. Its length must fit into 16 bits, and some bytes stay free for
 * intermediate resolvers.
 */
const TCP_BYTES_MAX = 65_523;
/**
 * The smallest possible record: a name, type, class, TTL and length. Source: RFC 1035 section
 * 4.1.3.
 */
const RECORD_BYTES_MIN = 11;

/** No UDP response to a query has room for more records. */
export function udpRecordCountMax(query: DnsResponse['query']): number {
  return Math.floor(bytesLimit({ query }, { transport: 'udp' }) / RECORD_BYTES_MIN);
}

/**
 * Shortens a response to the limit of UDP or TCP, and encodes it. First removes authority records,
 * then answers from the end, each with its additional records. One answer always stays, with the
 * CNAME records that lead to it: a stub resolver does not follow a chain that ends too early.
 */
export function encodeTrimmed(response: DnsResponse, settings: TrimSettings): Uint8Array {
  const hasEdns = response.query.edns !== undefined;
  const isPlainUdp = settings.transport === 'udp' && !hasEdns;
  const bytesMax = bytesLimit(response, settings);
  const { isCompressed, isTruncationShown } = settings;
  const encode = (candidate: DnsResponse): EncodedResponse => {
    const isCut = candidate.answers.length < response.answers.length;
    return encodeResponse(candidate, { isCompressed, isTruncated: isCut && isTruncationShown });
  };
  // A UDP response without EDNS0 must also fit without name compression, since an intermediate
  // resolver may undo the compression.
  const fits = ({ bytes, plainBytes }: EncodedResponse): boolean =>
    (isPlainUdp ? plainBytes : bytes.length) <= bytesMax;
  const aliasCount = aliasCountOf(response);
  const counted = withAnswers(response, aliasCount + countLimit(response, settings));
  const whole = encode(counted);
  // Return early: nearly every response fits, and is encoded only once.
  if (fits(whole)) return whole.bytes;
  const trimmed = encode(trimToSize(counted, aliasCount + 1, (one) => fits(encode(one))));
  if (aliasCount === 0 || trimmed.bytes.length <= bytesMax) return trimmed.bytes;
  // No part of the chain is of use, so the client must ask over TCP, whatever the settings say.
  const empty = { ...response, answers: [], authorities: [], additionals: [] };
  return encodeResponse(empty, { isCompressed, isTruncated: true }).bytes;
}

/** The length of the chain of CNAME records with which the answers begin. */
function aliasCountOf({ answers }: DnsResponse): number {
  const end = answers.findIndex(({ type }) => type !== 'CNAME');
  return end < 0 ? answers.length : end;
}

function bytesLimit(
  response: Pick<DnsResponse, 'query'>,
  settings: Pick<TrimSettings, 'transport'>,
): number {
  if (settings.transport === 'tcp') return TCP_BYTES_MAX;
  const announced = response.query.edns?.udpPayloadBytes ?? UDP_PLAIN_BYTES_MAX;
  const allowed = Math.max(UDP_PLAIN_BYTES_MAX, Math.min(announced, UDP_PAYLOAD_BYTES_MAX));
  return allowed - UDP_SLACK_BYTES;
}

function countLimit(response: DnsResponse, settings: TrimSettings): number {
  if (settings.transport === 'tcp') {
    return response.answers[0]?.type === 'SRV' ? SRV_COUNT_MAX : ADDRESS_COUNT_MAX;
  }
  if (response.query.edns !== undefined) return udpRecordCountMax(response.query);
  return Math.min(UDP_PLAIN_ANSWER_COUNT_MAX, settings.udpAnswerLimit);
}

function trimToSize(
  response: DnsResponse,
  countMin: number,
  fits: (candidate: DnsResponse) => boolean,
): DnsResponse {
  const bare: DnsResponse = { ...response, authorities: [] };
  if (fits(bare)) return bare;
  // Find the largest number of answers that fits by a binary search.
  let fewest = countMin;
  let most = bare.answers.length;
  while (fewest < most) {
    const middle = Math.ceil((fewest + most) / 2);
    if (fits(withAnswers(bare, middle))) fewest = middle;
    else most = middle - 1;
  }
  const trimmed = withAnswers(bare, fewest);
  return fits(trimmed) ? trimmed : { ...trimmed, additionals: [] };
}

/** A response with only the first answers, and the additional records that belong to them. */
function withAnswers(response: DnsResponse, count: number): DnsResponse {
  if (response.answers.length <= count) return response;
  const answers = response.answers.slice(0, count);
  return { ...response, answers, additionals: reachable(answers, response.additionals) };
}

function reachable(answers: readonly DnsRecord[], pool: readonly DnsRecord[]): DnsRecord[] {
  const names = new Set<string>();
  const reach = (record: DnsRecord): void => {
    names.add(record.name.toLowerCase());
    const target = targetOf(record);
    if (target !== undefined) names.add(target.toLowerCase());
  };
  for (const answer of answers) reach(answer);
  // One pass is enough: the records are sorted so that each comes after the record that points to
  // it.
  return pool.filter((record) => {
    const isReached = names.has(record.name.toLowerCase());
    if (isReached) reach(record);
    return isReached;
  });
}
