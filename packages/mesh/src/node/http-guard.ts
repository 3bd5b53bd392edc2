import type { TLSSocket } from 'node:tls';
import { type AccessDecision, mayRequest, type RequestHead } from '../core/http-permissions.js';
import type { LocalPlace } from '../core/index.js';
import type { GuardedCaller } from './guarded-caller.js';
import { Http1Relay } from './http1-relay.js';
import { relayHttp2 } from './http2-relay.js';
import { limitedLog } from './limited-log.js';
import type { MeshWorld } from './mesh-world.js';
import { peerUri } from './service-identity.js';

/** The first bytes of every HTTP/2 connection. No HTTP/1 method has this name. Source: RFC 9113. */
const HTTP2_START = 'PRI ';

interface Guarded {
  decision: AccessDecision;
  /** The requests whose response is not complete yet, each in all its forms. */
  readonly running: Set<readonly RequestHead[]>;
}

/**
 * Checks the HTTP/1 and HTTP/2 requests for a service whose intentions have `Permissions`, and
 * forwards the allowed ones. Other bytes never reach the service.
 */
export class HttpGuard {
  readonly #world: MeshWorld;
  readonly #service: string;
  readonly #local: LocalPlace;
  readonly #warn: ReturnType<typeof limitedLog>;
  readonly #callers = new WeakMap<object, Guarded>();
  readonly #http1 = new Http1Relay();

  constructor(world: MeshWorld, service: string, local: LocalPlace) {
    this.#world = world;
    this.#service = service;
    this.#local = local;
    this.#warn = limitedLog(world, 'warn', 'a request could not be passed on');
  }

  /** Takes over a caller's connection. */
  serve(socket: TLSSocket, decision: AccessDecision): void {
    const guarded: Guarded = { decision, running: new Set() };
    this.#callers.set(socket, guarded);
    const service = this.#service;
    const caller: GuardedCaller = {
      local: this.#local,
      clientCert: clientCertOf(socket),
      warn: (error) => this.#warn({ service, error }),
      admit: (forms, running) => {
        const isAllowed = this.#allows(guarded.decision, forms);
        const result = isAllowed ? 'accepted' : 'refused';
        this.#world.metrics.increment('connect.requests', 1, { service, result });
        if (!isAllowed) return false;
        guarded.running.add(forms);
        running.once('close', () => guarded.running.delete(forms));
        return true;
      },
    };
    peek(socket, HTTP2_START.length, (start) => {
      if (start === HTTP2_START) relayHttp2(socket, caller);
      else this.#http1.serve(socket, caller);
    });
  }

  /**
   * Replaces the rules of a connection after the intentions have changed.
   * @returns whether the connection may stay open: false if this guard does not serve it, or if a
   * running request violates the new rules.
   */
  revise(socket: TLSSocket, decision: AccessDecision): boolean {
    const caller = this.#callers.get(socket);
    if (caller === undefined) return false;
    caller.decision = decision;
    return [...caller.running].every((forms) => this.#allows(decision, forms));
  }

  #allows(decision: AccessDecision, forms: readonly RequestHead[]): boolean {
    try {
      return forms.every((form) => mayRequest(decision, form));
    } catch (error) {
      this.#warn({ service: this.#service, reason: 'a permission cannot be read', error });
      return false;
    }
  }
}

/** Describes the caller's certificate in the form of Envoy's `x-forwarded-client-cert`. */
function clientCertOf(socket: TLSSocket): string {
  const hash = socket.getPeerX509Certificate()?.fingerprint256.replaceAll(':', '') ?? '';
  // A service's name must not be able to add a field.
  const uri = peerUri(socket).replace(/[^!-~]|[;=]/g, encodeURIComponent);
  return `Hash=${hash.toLowerCase()};URI=${uri}`;
}

/** Shows the first bytes of a connection, and leaves them unread. Closes it if it ends without any. */
function peek(socket: TLSSocket, count: number, onStart: (start: string) => void): void {
  const onEnd = (): void => void socket.destroy();
  const onReadable = (): void => {
    const bytes: Buffer | null = socket.read(count);
    if (bytes === null || socket.destroyed) return;
    socket.off('readable', onReadable).off('end', onEnd);
    socket.unshift(bytes);
    onStart(bytes.toString('latin1'));
  };
  if (socket.readableEnded) onEnd();
  else socket.on('readable', onReadable).once('end', onEnd);
}
