import { constants } from 'node:crypto';
import type { Socket } from 'node:net';
import { createServer, type SecureContextOptions, type Server, type TLSSocket } from 'node:tls';
import type { AccessDecision } from '../core/http-permissions.js';
import { parseIdentity } from '../core/index.js';
import type { Place } from '../core/proxy-plan.js';
import type { HttpGuard } from './http-guard.js';
import { IntentionAuthorizer, TokenRefusedError } from './intention-authorizer.js';
import { limitedLog } from './limited-log.js';
import type { MeshWorld } from './mesh-world.js';
import { Newcomers } from './newcomers.js';
import { PortServer } from './port-server.js';
import { peerUri, type ServiceIdentity } from './service-identity.js';

/** A caller whom intentions allow to connect. */
export interface Caller {
  /** The identity in the caller's certificate. */
  readonly uri: string;
  /** The service and the datacenter that this identity names. */
  readonly service: string;
  readonly datacenter: string;
}

export interface ServiceListenerOptions {
  readonly world: MeshWorld;
  readonly identity: ServiceIdentity;
  readonly listen: Place;
  /** Whether a connection stays open for writing after the caller has closed its sending side. */
  readonly allowHalfOpen: boolean;
  readonly onConnection: (socket: TLSSocket, caller: Caller) => void;
  /**
   * Handles all callers of a service that has an intention with HTTP permissions. Without a guard,
   * the callers with such an intention are refused.
   */
  readonly guard?: Pick<HttpGuard, 'serve' | 'revise'>;
}

/** The pause before the agent is asked again about connected callers. */
const REPEAT_MS = 1000;
const TOKEN_REFUSED = 'the token of this service is refused';

/**
 * Accepts connections for a service. The caller must have a certificate of the mesh and be allowed
 * by an intention or by the default policy. When intentions change, connections that are not
 * allowed any more are closed.
 */
export class ServiceListener {
  readonly #options: ServiceListenerOptions;
  readonly #gate: IntentionAuthorizer;
  readonly #port: PortServer;
  /** This server never listens. It gets the sockets of callers that have sent something. */
  readonly #handshakes: Server;
  readonly #newcomers: Newcomers<Socket>;
  /**
   * The raw sockets that are in a TLS handshake, by their addresses. This map is needed because
   * Node does not expose the raw socket of a TLS socket.
   */
  readonly #shaking = new Map<string, Socket>();
  readonly #inside = new Map<TLSSocket, string>();
  readonly #log: ReturnType<typeof limitedLog>;
  readonly #forgetIdentity: () => void;

  constructor(options: ServiceListenerOptions) {
    const { world, identity } = options;
    this.#options = options;
    this.#log = limitedLog(world, 'info', 'connection refused');
    this.#gate = new IntentionAuthorizer(world, identity, () => {
      for (const [socket, uri] of this.#inside) this.#judgeAgain(socket, uri);
    });
    this.#newcomers = new Newcomers(world.clock, (socket, reason) => this.#refuse(socket, reason));
    this.#handshakes = createServer({
      ...tlsOptionsOf(identity),
      ...{ requestCert: true, rejectUnauthorized: true },
    });
    this.#handshakes.on('secureConnection', (socket) => void this.#admit(socket));
    this.#handshakes.on('tlsClientError', (_, socket) => socket.destroy());
    this.#forgetIdentity = identity.onChange(() =>
      this.#handshakes.setSecureContext(tlsOptionsOf(identity)),
    );
    // Allow half-open connections only after the handshake, so that a caller that disconnects
    // earlier leaves no socket behind.
    this.#port = new PortServer({ allowHalfOpen: false }, world.logger, (raw) =>
      this.#onSocket(raw),
    );
  }

  /** Resolves with the port when callers can connect. */
  async start(): Promise<number> {
    await this.#gate.start(this.#options.guard !== undefined);
    const { world, identity, listen } = this.#options;
    const { service } = identity;
    const port = await this.#port.listen(listen);
    world.metrics.gauge('connect.open', this.#inside.size, { service });
    for (const result of ['accepted', 'refused']) {
      world.metrics.increment('connect.connections', 0, { service, result });
    }
    return port;
  }

  /**
   * Stops accepting connections. Resolves when the open ones have ended; intentions are enforced on
   * them until then.
   */
  drain(): Promise<void> {
    return this.#port.drain();
  }

  /** Ends all connections. */
  stop(): void {
    this.#gate.stop();
    this.#forgetIdentity();
    for (const socket of this.#inside.keys()) socket.destroy();
    this.#port.stop();
  }

  /**
   * Starts the TLS handshake only once the caller has sent something. A health check, which sends
   * nothing, thus costs no TLS work and does not count as a failed handshake.
   */
  #onSocket(raw: Socket): void {
    const key = addressesOf(raw);
    const from = raw.remoteAddress;
    this.#newcomers.add(raw);
    raw.once('close', () => {
      const wasShaking = this.#shaking.get(key) === raw && this.#shaking.delete(key);
      if (!this.#newcomers.remove(raw) || !wasShaking) return;
      this.#refuse(raw, 'no handshake with a valid certificate of this mesh', { from });
    });
    const onEnd = (): void => void raw.destroy();
    raw.once('end', onEnd);
    raw.once('readable', () => {
      if (raw.readableLength === 0) return;
      raw.off('end', onEnd);
      this.#shaking.set(key, raw);
      this.#handshakes.emit('connection', raw);
    });
  }

  async #admit(socket: TLSSocket): Promise<void> {
    const { onConnection, guard, allowHalfOpen } = this.#options;
    socket.allowHalfOpen = allowHalfOpen;
    socket.on('error', () => undefined);
    const key = addressesOf(socket);
    const raw = this.#shaking.get(key);
    this.#shaking.delete(key);
    if (raw !== undefined) this.#newcomers.remove(raw);
    const uri = peerUri(socket);
    const peer = parseIdentity(uri);
    const decision = await this.#gate.judge(uri).catch((error: unknown) => {
      const reason = error instanceof TokenRefusedError ? TOKEN_REFUSED : 'no answer of the agent';
      this.#refuse(socket, reason, { caller: uri, error });
    });
    if (decision === undefined || socket.destroyed) return;
    if (decision === false || peer?.type !== 'service') {
      this.#refuse(socket, 'intention', { caller: uri });
    } else if (this.#passesUnread(decision)) {
      this.#enter(socket, uri);
      onConnection(socket, { uri, service: peer.service, datacenter: peer.datacenter });
    } else if (guard !== undefined) {
      this.#enter(socket, uri);
      guard.serve(socket, decision);
    } else {
      this.#refuse(socket, 'an intention with HTTP permissions needs a proxy', { caller: uri });
    }
  }

  /**
   * A service that gets some callers' identities in a header trusts that header. So the guard must
   * replace it for all callers, also for those that may send every request.
   */
  #passesUnread(decision: AccessDecision): boolean {
    return decision === true && (this.#options.guard === undefined || !this.#gate.hasHttpRules);
  }

  #enter(socket: TLSSocket, uri: string): void {
    const { world, identity } = this.#options;
    const labels = { service: identity.service };
    const report = (): void => world.metrics.gauge('connect.open', this.#inside.size, labels);
    world.metrics.increment('connect.connections', 1, { ...labels, result: 'accepted' });
    this.#inside.set(socket, uri);
    report();
    socket.once('close', () => {
      this.#inside.delete(socket);
      report();
    });
  }

  /**
   * Checks a connected caller against the intentions, and disconnects it if they deny it. If the
   * agent does not answer, the caller stays connected and is checked again soon.
   */
  #judgeAgain(socket: TLSSocket, uri: string): void {
    const { world, guard } = this.#options;
    const apply = (decision: AccessDecision): void => {
      const isGuarded = decision !== false && guard?.revise(socket, decision) === true;
      if (this.#passesUnread(decision) || isGuarded || socket.destroyed) return;
      this.#refuse(socket, 'intention', { caller: uri, wasConnected: true });
    };
    const again = (): void => {
      if (this.#inside.has(socket)) this.#judgeAgain(socket, uri);
    };
    this.#gate.judge(uri).then(apply, (error: unknown) => {
      if (!(error instanceof TokenRefusedError)) {
        world.clock.schedule(world.clock.nowMs() + REPEAT_MS, again);
      } else if (!socket.destroyed) {
        this.#refuse(socket, TOKEN_REFUSED, { caller: uri, wasConnected: true, error });
      }
    });
  }

  #refuse(socket: Socket, reason: string, fields: Readonly<Record<string, unknown>> = {}): void {
    const { world, identity } = this.#options;
    const { service } = identity;
    world.metrics.increment('connect.connections', 1, { service, result: 'refused' });
    this.#log({ service, reason, from: socket.remoteAddress, ...fields });
    socket.destroy();
  }
}

/**
 * The TLS options of the listener. Session tickets are off, so no session is resumed, and each
 * caller must present a certificate that is currently valid.
 */
function tlsOptionsOf({ material }: ServiceIdentity): SecureContextOptions {
  return { ...material, minVersion: 'TLSv1.2', secureOptions: constants.SSL_OP_NO_TICKET };
}

function addressesOf({ remoteAddress, remotePort, localAddress }: Socket): string {
  return `${remoteAddress} ${remotePort} ${localAddress}`;
}
