import { createSocket } from 'node:dgram';
import type { Clock } from '@konsul/runtime';
import { formatTable } from '@konsul/runtime/command-line/internal';
import { type Answer, type DecodedPacket, decode, encode } from 'dns-packet';

/** A query to a name server. */
export interface DemoDnsQuery {
  readonly address: string;
  readonly port: number;
  readonly name: string;
  readonly type: 'A' | 'SRV';
}

const LOOKUP_TIMEOUT_MS = 15_000;
const QUERY_ID = 1;
/** Allows answers of more than 512 bytes, as `dig` does. */
const EXTENSION: Answer = {
  type: 'OPT',
  name: '.',
  udpPayloadSize: 1232,
  extendedRcode: 0,
  ednsVersion: 0,
  flags: 0,
  flag_do: false,
  options: [],
};

/** Sends one query by UDP. Rejects if there is no answer within 15 seconds. */
export function lookUp(
  { address, port, name, type }: DemoDnsQuery,
  clock: Clock,
): Promise<DecodedPacket> {
  const socket = createSocket('udp4');
  const answer = new Promise<DecodedPacket>((resolve, reject) => {
    const cancel = clock.schedule(clock.nowMs() + LOOKUP_TIMEOUT_MS, () =>
      reject(new Error(`no answer from ${address}:${port} within ${LOOKUP_TIMEOUT_MS} ms`)),
    );
    socket.once('error', reject);
    socket.once('message', (bytes) => {
      cancel();
      try {
        resolve(decode(bytes));
      } catch (error) {
        reject(error);
      }
    });
    const questions = [{ name, type }];
    const query = encode({ type: 'query', id: QUERY_ID, questions, additionals: [EXTENSION] });
    socket.send(query, port, address);
  });
  return answer.finally(() => socket.close());
}

/** The sections of an answer in the format of zone files, as `dig` prints them. */
export function formatAnswer({ answers, additionals }: DecodedPacket): string {
  const sections = [
    ['ANSWER', (answers ?? []).flatMap(rowOf)],
    ['ADDITIONAL', (additionals ?? []).flatMap(rowOf)],
  ] as const;
  return sections
    .filter(([, rows]) => rows.length > 0)
    .map(([title, rows]) => `;; ${title} SECTION:\n${formatTable(rows)}`)
    .join('\n\n');
}

/** The data of the answers, as `dig +short` prints it. */
export function formatShortAnswer({ answers = [] }: DecodedPacket): string {
  return answers.flatMap((record) => dataOf(record) ?? []).join('\n');
}

function rowOf(record: Answer): string[][] {
  const data = dataOf(record);
  const ttl = 'ttl' in record ? String(record.ttl ?? 0) : '0';
  return data === undefined ? [] : [[`${record.name}.`, ttl, 'IN', record.type, data]];
}

/** The data of a record as text; undefined for types that the demo does not use. */
function dataOf(record: Answer): string | undefined {
  if (record.type === 'A') return record.data;
  if (record.type !== 'SRV') return undefined;
  const { priority = 0, weight = 0, port, target } = record.data;
  return `${priority} ${weight} ${port} ${target}.`;
}
