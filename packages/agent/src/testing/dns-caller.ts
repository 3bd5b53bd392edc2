import { type Endpoint, option } from '@konsul/runtime/internal';
import type { SimulatedHost } from '@konsul/simulation';
import dnsPacket, { type RecordType } from 'dns-packet';
import { requireArgument } from './federation-options.js';

export interface DnsAnswerRecord {
  readonly name: string;
  readonly type: string;
  readonly ttl: number;
  /** An address for `A` and `AAAA`; `{ priority, weight, port, target }` for `SRV`. */
  readonly data: unknown;
}

export interface DnsAnswer {
  /** `NOERROR`, `NXDOMAIN`, `SERVFAIL` and so on. */
  readonly code: string;
  readonly answers: readonly DnsAnswerRecord[];
  readonly additionals: readonly DnsAnswerRecord[];
  /** Present on a last known answer, which has the extended error "stale answer" or "stale NXDOMAIN answer". */
  readonly isStale?: true;
}

/** Source: RFC 8914. */
const OPTION_EXTENDED_ERROR = 15;
const STALE_ERRORS: readonly unknown[] = [3, 19];
const TIMEOUT_MS = 15_000;
const DATAGRAM_BYTES_MAX = 65_000;

/** Sends one query over UDP. Rejects with code `ETIMEDOUT` if no answer arrives. */
export async function callDns(
  { clock, network }: SimulatedHost,
  { to, name, type }: { readonly to: Endpoint; readonly name: string; readonly type: string },
): Promise<DnsAnswer> {
  const query = dnsPacket.encode({
    type: 'query',
    id: 1,
    questions: [{ name, type: type as RecordType }],
    additionals: [{ type: 'OPT', name: '.', udpPayloadSize: DATAGRAM_BYTES_MAX } as never],
  });
  // The library encodes an unknown type as 0, and the empty answer would look like a missing name.
  const isKnown = dnsPacket.decode(query).questions?.[0]?.type === type.toUpperCase();
  requireArgument(
    'type',
    type,
    option.rule('a record type such as A or SRV', () => isKnown),
  );
  const transport = network.datagram(0);
  let cancel = (): void => undefined;
  try {
    return answerOf(
      await new Promise((resolve, reject) => {
        cancel = clock.schedule(clock.nowMs() + TIMEOUT_MS, () => {
          const error = new Error(`${type} ${name}: no answer within ${TIMEOUT_MS} ms`);
          reject(Object.assign(error, { code: 'ETIMEDOUT' }));
        });
        transport
          .listen((_from, bytes) => resolve(bytes))
          .then(() => transport.send(to, query), reject);
      }),
    );
  } finally {
    cancel();
    await transport.close();
  }
}

function answerOf(bytes: Uint8Array): DnsAnswer {
  const packet = dnsPacket.decode(Buffer.from(bytes));
  const recordsOf = (records: readonly dnsPacket.Answer[] = []): DnsAnswerRecord[] =>
    records.flatMap((record) =>
      record.type === 'OPT'
        ? []
        : [{ name: record.name, type: record.type, ttl: record.ttl ?? 0, data: record.data }],
    );
  const isStale = (packet.additionals ?? [])
    .flatMap((record) => (record.type === 'OPT' ? record.options : []))
    .some(
      ({ code, data }) =>
        Number(code) === OPTION_EXTENDED_ERROR && STALE_ERRORS.includes(data?.readUInt16BE(0)),
    );
  return {
    ...(isStale && { isStale }),
    // The library sets `rcode`, but its types leave it out.
    code: String(Reflect.get(packet, 'rcode')),
    answers: recordsOf(packet.answers),
    additionals: recordsOf(packet.additionals),
  };
}
