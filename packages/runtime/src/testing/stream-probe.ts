import type { Endpoint } from '../core/index.js';
import type { ByteStream, StreamTransport } from '../transport.js';
import { becomes, type ContractSubject, happens, settled } from './contract.js';

/** Creates transports on a network that loses nothing. */
export interface StreamPairSubject extends ContractSubject {
  /** Creates a transport that does not listen yet; if `port` is 0, it chooses one. */
  create(port: number): StreamTransport;
  /**
   * Creates a transport that can open connections. Only needed if the transport must listen before
   * it can connect. Default: `create(0)`.
   */
  createDialler?(): Promise<StreamTransport>;
}

/** A subject that also has addresses to which connecting fails. */
export interface StreamSubject extends StreamPairSubject {
  /** An address at which nobody listens, so that a connection is refused. */
  refusingEndpoint(): Promise<Endpoint>;
  /** An address that does not answer attempts to connect. */
  silentEndpoint(): Promise<Endpoint>;
}

/** One end of a stream, with a record of all calls to its handlers. */
export interface StreamProbe {
  readonly stream: ByteStream;
  /** The reported events in order: `end`, `drain`, `close` or `close CODE`. */
  readonly told: string[];
  receivedBytes: number;
  readonly received: Uint8Array[];
}

/**
 * The timeout for opening connections in these contracts. It is far longer than any of them needs.
 */
export const DIAL: { readonly timeoutMs: number } = { timeoutMs: 20_000 };

export function probe(stream: ByteStream): StreamProbe {
  const probed: StreamProbe = { stream, told: [], received: [], receivedBytes: 0 };
  stream.setHandlers({
    data: (bytes) => {
      probed.received.push(bytes);
      probed.receivedBytes += bytes.length;
    },
    end: () => void probed.told.push('end'),
    drain: () => void probed.told.push('drain'),
    close: (error) => {
      const code = error !== undefined && 'code' in error ? ` ${error.code}` : '';
      probed.told.push(`close${code}`);
    },
  });
  return probed;
}

export async function receives(
  subject: ContractSubject,
  end: StreamProbe,
  count: number,
): Promise<void> {
  await becomes(subject, 'bytes received', () => end.receivedBytes, count);
}

/** Waits until this end of a stream has reported the event `word`. */
export async function hears(
  subject: ContractSubject,
  { told }: StreamProbe,
  word: 'end' | 'drain' | 'close',
): Promise<void> {
  const wasReported = (): boolean => told.some((said) => said.startsWith(word));
  await happens(subject, `${word} is told`, wasReported);
}

/** All bytes that a probe has received, joined. */
export function receivedOf({ received, receivedBytes }: StreamProbe): Uint8Array {
  const all = new Uint8Array(receivedBytes);
  let filled = 0;
  for (const bytes of received) {
    all.set(bytes, filled);
    filled += bytes.length;
  }
  return all;
}

/** Both ends of an open stream, with their transports. */
export interface StreamPair {
  readonly client: StreamProbe;
  readonly server: StreamProbe;
  readonly dialler: StreamTransport;
  readonly listener: StreamTransport;
  readonly endpoint: Endpoint;
}

/** Creates a transport that can open connections. */
export async function openDialler(subject: StreamPairSubject): Promise<StreamTransport> {
  if (subject.createDialler === undefined) return subject.create(0);
  return await settled(subject, subject.createDialler());
}

export async function connectPair(subject: StreamPairSubject): Promise<StreamPair> {
  const [listener, dialler] = [subject.create(0), await openDialler(subject)];
  const accepted: StreamProbe[] = [];
  const listening = listener.listen((stream) => void accepted.push(probe(stream)));
  const endpoint = await settled(subject, listening);
  const client = probe(await settled(subject, dialler.connect(endpoint, DIAL)));
  await becomes(subject, 'streams accepted', () => accepted.length, 1);
  return { client, server: accepted[0] as StreamProbe, dialler, listener, endpoint };
}
