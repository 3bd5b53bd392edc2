import {
  type AcceptedConnection,
  type CallContext,
  createRpcServer,
  type MethodHandler,
  methodError,
  type RpcServer,
} from '@konsul/rpc';
import {
  type ByteStream,
  createOccasionalLog,
  hasDescriptorFor,
  type OccasionalLog,
} from '@konsul/runtime/internal';
import { isClusterError } from '../../errors.js';
import type { Host } from '../../node/host.js';
import type { Port } from '../../node/port.js';
import { OPERATION_BYTES_MAX } from '../api/limits.js';
import { OpenWrites } from '../bounds/open-writes.js';
import { ClientCalls, type ClientCallsParts, type Serving } from './client-calls.js';
import { HeldVersions } from './held-versions.js';
import {
  ANSWER_MS,
  CLIENT_PROTOCOL,
  decodeBody,
  HELLO_METHOD,
  PARTS_METHOD,
  READ_METHOD,
  WRITE_METHOD,
} from './protocol.js';

const MIB = 1024 * 1024;
/** Far below the member's own limit of open commands, so that its own writes go on. */
const OPEN_LENGTH_MAX = 16 * MIB;
const OPEN_BYTES_MAX = 128 * MIB;
const OPEN_HEAP_SHARE = 1 / 8;
const HELD_HEAP_SHARE = 1 / 16;
/** The answers that wait for clients which do not read. Past that, only small answers are given. */
const UNSENT_BYTES_MAX = 64 * MIB;
const SMALL_ANSWER_LENGTH = 4_096;
/** A client keeps fewer calls open. */
const CALL_COUNT_MAX = 256;
const SERVE_MS_MAX = 30_000;
const DRAIN_MS = 1_000;

export interface ServeParts extends Omit<ClientCallsParts, 'versions'> {
  readonly port: Port;
  readonly clientCountMax: number;
  readonly heapBytes: number;
}

/** Lets clients use the store through this member. */
export function serveClients(parts: ServeParts): Pick<ClientService, 'close'> {
  const { local, host } = parts.access;
  const versions = new HeldVersions(local, host.clock, parts.heapBytes * HELD_HEAP_SHARE);
  return new ClientService({ host, calls: new ClientCalls({ versions, ...parts }), ...parts });
}

interface ClientServiceParts {
  readonly port: Port;
  readonly host: Host;
  readonly calls: ClientCalls;
  readonly clientCountMax: number;
  readonly heapBytes: number;
}

/** Accepts the connections of clients, and bounds their number and the memory that they hold here. */
class ClientService {
  readonly #parts: ClientServiceParts;
  readonly #server: RpcServer;
  readonly #log: OccasionalLog;
  readonly #open: OpenWrites;
  readonly #stopAccepting: () => void;
  /** By the hello, which the calls of a connection share. */
  readonly #streams = new WeakMap<object, ByteStream>();
  /** The streams that have got answers since the last count. */
  readonly #answered = new Set<ByteStream>();
  /** At least the bytes that wait in those streams. */
  #unsentBytes = 0;

  constructor(parts: ClientServiceParts) {
    const { port, host, calls, heapBytes } = parts;
    const { clock, logger } = host;
    this.#parts = parts;
    this.#log = createOccasionalLog(host);
    this.#open = new OpenWrites({
      subject: 'calls of clients',
      lengthMax: OPEN_LENGTH_MAX,
      bytesMax: Math.min(OPEN_BYTES_MAX, Math.floor(heapBytes * OPEN_HEAP_SHARE)),
    });
    const serve =
      (answer: (body: Uint8Array, serving: Serving) => Promise<unknown>): MethodHandler =>
      (context, body) =>
        this.#serve(context, body, async (serving) => JSON.stringify(await answer(body, serving)));
    const read = serve((body, serving) => calls.read(decodeBody(body), serving));
    const methods = new Map<string, MethodHandler>([
      [HELLO_METHOD, () => JSON.stringify(calls.hello())],
      [
        READ_METHOD,
        async (context, body) => this.#admitted(context, (await read(context, body)) as string),
      ],
      [WRITE_METHOD, serve((body, serving) => calls.write(decodeBody(body), body.length, serving))],
      [PARTS_METHOD, serve((body, serving) => calls.parts(decodeBody(body), serving))],
    ]);
    this.#server = createRpcServer({
      methods,
      callCountMax: CALL_COUNT_MAX,
      frameBytesMax: 2 * OPERATION_BYTES_MAX,
      clock,
      logger,
    });
    // Many clients come through one load balancer.
    const route = { protocol: CLIENT_PROTOCOL, isCountedBySource: false, ...port.admission };
    this.#stopAccepting = port.listener.handle(
      { peerObjection: () => this.#objection(), ...route },
      (connection) => this.#accept(connection),
    );
  }

  /** Sends the clients to other members, and lets their open calls end. */
  close(): Promise<void> {
    this.#stopAccepting();
    return this.#server.close({ drainTimeoutMs: DRAIN_MS });
  }

  #objection(): string | undefined {
    const { clientCountMax } = this.#parts;
    const hasRoom = this.#server.connectionCount < clientCountMax;
    if (hasRoom && hasDescriptorFor('client')) return undefined;
    return this.#refuse(
      hasRoom
        ? 'it is short of file descriptors; raise its limit of open files'
        : `it has ${clientCountMax} clients, which is its clientCountMax`,
    );
  }

  #accept(connection: AcceptedConnection): void {
    const count = (): void =>
      this.#parts.host.metrics.gauge('cluster.group.clients', this.#server.connectionCount);
    this.#streams.set(connection.hello, connection.stream);
    this.#server.accept(connection);
    count();
    void connection.closed?.then(() => {
      this.#streams.delete(connection.hello);
      this.#answered.delete(connection.stream);
      this.#parts.host.clock.defer(count);
    });
  }

  async #serve(
    { deadlineMs, cancellation }: CallContext,
    body: Uint8Array,
    answer: (serving: Serving) => Promise<string>,
  ): Promise<string> {
    const serveMs = Math.min((deadlineMs || SERVE_MS_MAX) - ANSWER_MS, SERVE_MS_MAX);
    const serving = { endMs: this.#parts.host.clock.nowMs() + serveMs, cancellation };
    try {
      return await this.#open.run(body.length, () => answer(serving));
    } catch (error) {
      if (!isClusterError(error)) throw error;
      if (error.code === 'OVERLOADED') this.#refuse(error.detail);
      throw methodError(error.code, error.detail, { isNotRun: !error.mayHaveRun });
    }
  }

  #admitted({ peer }: CallContext, answer: string): string {
    if (this.#unsentBytes > UNSENT_BYTES_MAX) this.#countUnsent();
    if (this.#unsentBytes > UNSENT_BYTES_MAX && answer.length > SMALL_ANSWER_LENGTH) {
      const reason = `over ${UNSENT_BYTES_MAX} bytes of answers wait for clients that read slowly`;
      throw methodError('OVERLOADED', this.#refuse(reason), { isNotRun: true });
    }
    const stream = this.#streams.get(peer);
    if (stream !== undefined) this.#answered.add(stream);
    this.#unsentBytes += answer.length;
    return answer;
  }

  #countUnsent(): void {
    this.#unsentBytes = 0;
    for (const stream of this.#answered) {
      this.#unsentBytes += stream.bufferedBytes;
      if (stream.bufferedBytes === 0) this.#answered.delete(stream);
    }
  }

  /** Returns the reason. */
  #refuse(reason: string): string {
    this.#parts.host.metrics.increment('cluster.group.refusedClientCalls');
    this.#log.warn('clients', 'this member refuses clients or their calls', { reason });
    return reason;
  }
}
