import { Buffer } from 'node:buffer';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { connect } from 'node:net';
import {
  type DecodedPacket,
  decode,
  encode,
  type Packet,
  type RecordType,
  streamEncode,
} from 'dns-packet';
import { DNS_PORT, REQUEST_TIMEOUT_MS } from './cluster-harness.js';

const QUERY_ID = 4711;

/** A question, and the agent that it is sent to. */
export interface DnsQuestion {
  readonly host: string;
  /** Default: the usual port. */
  readonly port?: number;
  readonly name: string;
  readonly type: RecordType;
}

/** Asks over UDP, without EDNS. */
export async function askByDatagram(question: DnsQuestion): Promise<DecodedPacket> {
  const socket = createSocket('udp4');
  try {
    socket.send(encode(packetOf(question)), question.port ?? DNS_PORT, question.host);
    const [reply] = (await once(socket, 'message', {
      signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS),
    })) as [Buffer];
    return decode(reply);
  } finally {
    socket.close();
  }
}

/** Asks over TCP. */
export async function askByStream(question: DnsQuestion): Promise<DecodedPacket> {
  const socket = connect({ port: question.port ?? DNS_PORT, host: question.host });
  socket.setTimeout(REQUEST_TIMEOUT_MS, () => socket.destroy(new Error('no answer')));
  try {
    socket.end(streamEncode(packetOf(question)));
    const chunks: Buffer[] = [];
    for await (const chunk of socket) chunks.push(chunk as Buffer);
    // Skip the length, which takes two bytes. The rest has the same form as a datagram.
    return decode(Buffer.concat(chunks).subarray(2));
  } finally {
    socket.destroy();
  }
}

function packetOf({ name, type }: DnsQuestion): Packet {
  return { type: 'query', id: QUERY_ID, questions: [{ name, type }] };
}
