import type { X509Certificate } from 'node:crypto';
import { TLSSocket } from 'node:tls';
import { type AcceptRejectReason, TLS_REFUSAL } from '../core/accept-handshake.js';
import type { Hello, HelloRefusal } from '../core/hello.js';
import type { Greeting } from './arrival.js';
import { foreignCertificateProblem } from './certified-datacenter.js';
import type { ProtocolRoute } from './protocol-route.js';
import type { TlsCredentials } from './tls-options.js';
import {
  certificatesOf,
  isUnauthenticated,
  trustedCertificateOf,
} from './unauthenticated-peers.js';

/**
 * The refusal of a well-formed hello: the reason to count in metrics, and the answer for the peer.
 */
export interface Refusal {
  readonly reason: AcceptRejectReason;
  readonly ack: HelloRefusal;
}

const UNREADABLE = 'the certificate cannot be read';
const NO_CERTIFICATE = 'a certificate from our CA is required here';

/** The peers that a route accepts. */
interface RouteRule {
  readonly fromDatacenters?: readonly string[];
  readonly isEncrypted?: boolean;
  readonly requiresTls?: ProtocolRoute['requiresTls'];
  readonly strangerObjection?: (certificates: readonly Uint8Array[]) => string | undefined;
  readonly certificateObjection?: (certificate: X509Certificate) => string | undefined;
  readonly peerObjection?: ProtocolRoute['peerObjection'];
}

/** The identity and the settings of the listener. */
interface OwnSide {
  readonly datacenter: string;
  readonly tls: TlsCredentials | undefined;
  /**
   * True when peers without a valid certificate may send a hello; the requested route then decides
   * whether to accept them.
   */
  readonly areStrangersHeard: boolean;
}

/** Names a route, both as a key for its handler and in the text of a refusal. */
export function routeKey(route: { readonly protocol: string; readonly area?: string }): string {
  const { protocol, area = '' } = route;
  return area === '' ? `"${protocol}"` : `"${protocol}" of area "${area}"`;
}

export function unknownProtocol(hello: Hello): Refusal {
  const message = `nothing here serves protocol ${routeKey(hello)}`;
  return refusal('unknown-protocol', 'UNKNOWN_PROTOCOL', message);
}

export function tooManyConnections({ datacenter }: Hello): Refusal {
  const message = `datacenter "${datacenter}" has as many connections to this server as it may have`;
  return refusal('too-many-connections', 'BUSY', message);
}

/**
 * Decides whether a route accepts a peer. The datacenter named in the hello is only a claim, and a
 * trusted certificate alone does not prove it, since one authority may serve all datacenters. So a
 * server with a certificate must present one for the datacenter that it names. A client of this
 * datacenter may have a certificate with any name, except that of another datacenter's server. A
 * certificate that belongs to a datacenter passes for no other, whatever its names.
 *
 * @returns the refusal; undefined when the peer is accepted.
 */
export function refusalOf(
  { hello, socket, certifiedDatacenter }: Greeting,
  route: RouteRule | undefined,
  own: OwnSide,
): Refusal | undefined {
  const secured = socket instanceof TLSSocket ? socket : undefined;
  if (own.areStrangersHeard && secured !== undefined && isUnauthenticated(secured)) {
    const refusal = strangerObjection(secured, route);
    if (refusal !== undefined) return refusal;
  }
  const { datacenter } = hello;
  const foreign = foreignCertificateProblem(certifiedDatacenter, datacenter || own.datacenter);
  if (foreign !== undefined) return refusal('wrong-certificate', 'WRONG_CERTIFICATE', foreign);
  if (route === undefined) return undefined;
  const { fromDatacenters, isEncrypted } = route;
  const isUnlisted = fromDatacenters?.includes(datacenter) === false;
  // Datacenters with authorities of their own may not trust each other, so none learns of others' areas.
  if (isUnlisted && certifiedDatacenter !== undefined && hello.area) return unknownProtocol(hello);
  if (secured === undefined && requiresTls(route, hello))
    return { reason: 'plaintext-refused', ack: TLS_REFUSAL };
  if (isEncrypted === false && secured !== undefined) {
    const message = `${routeKey(hello)} is served without TLS only`;
    return refusal('tls-refused', 'TLS_REFUSED', message);
  }
  if (isUnlisted) {
    const wanted = fromDatacenters.map((name) => name || 'no datacenter').join(' and ');
    const found =
      datacenter === '' ? 'and the caller has no identity.datacenter' : `not of "${datacenter}"`;
    const message = `${routeKey(hello)} takes servers of ${wanted}, ${found}`;
    return refusal('wrong-datacenter', 'WRONG_DATACENTER', message);
  }
  const wrongCertificate =
    secured === undefined ? undefined : certificateProblem(secured, datacenter, route, own);
  if (wrongCertificate !== undefined)
    return refusal('wrong-certificate', 'WRONG_CERTIFICATE', wrongCertificate);
  const shown = route.certificateObjection && trustedCertificateOf(socket);
  const ended = shown && judged(() => route.certificateObjection?.(shown), UNREADABLE);
  if (ended !== undefined) return refusal('no-certificate', 'CERTIFICATE_REQUIRED', ended);
  const reason = judged(
    () => route.peerObjection?.(hello, certifiedDatacenter),
    'the peer cannot be judged',
  );
  return reason === undefined ? undefined : refusal('unexpected-peer', 'UNEXPECTED_PEER', reason);
}

/** Empties the datacenter of an accepted hello, unless the peer's certificate proves it. */
export function withProvenDatacenter(
  greeting: Greeting,
  tls: TlsCredentials | undefined,
): Greeting {
  const { hello, socket, certifiedDatacenter } = greeting;
  if (tls === undefined) return greeting;
  const isProven =
    socket instanceof TLSSocket &&
    trustedCertificateOf(socket) !== undefined &&
    (certifiedDatacenter === hello.datacenter ||
      tls.serverObjection?.(socket, hello.datacenter) === undefined ||
      tls.isClientOf?.(socket, hello.datacenter) === true);
  return isProven ? greeting : { ...greeting, hello: { ...hello, datacenter: '' } };
}

function requiresTls(route: RouteRule, hello: Hello): boolean {
  try {
    return route.isEncrypted === true || route.requiresTls?.(hello) === true;
  } catch {
    // A check that fails must not let plain text in.
    return true;
  }
}

function certificateProblem(
  socket: TLSSocket,
  datacenter: string,
  { fromDatacenters }: RouteRule,
  own: OwnSide,
): string | undefined {
  const isProofDue =
    fromDatacenters !== undefined || (socket.authorized && datacenter !== own.datacenter);
  // A peer must not escape the check of its datacenter by naming none.
  return isProofDue
    ? own.tls?.serverObjection?.(socket, datacenter || own.datacenter)
    : own.tls?.memberObjection?.(socket, datacenter);
}

/**
 * Asks a route whether it accepts a stranger (a peer without a trusted certificate). If there is no
 * route, or it has no `strangerObjection`, every stranger is refused.
 */
function strangerObjection(
  socket: TLSSocket,
  { strangerObjection: judge = () => NO_CERTIFICATE }: RouteRule = {},
): Refusal | undefined {
  const reason = judged(() => judge(certificatesOf(socket)), UNREADABLE);
  return reason === undefined
    ? undefined
    : refusal('no-certificate', 'CERTIFICATE_REQUIRED', reason);
}

/**
 * Runs a route's check, and refuses the peer with `otherwise` if the check throws, or gives a reason
 * that is no text and so cannot be sent. A peer can send any name and any certificate, and must not
 * be able to crash the listener.
 */
function judged(judge: () => string | undefined, otherwise: string): string | undefined {
  try {
    const reason = judge();
    return reason === undefined || typeof reason === 'string' ? reason : otherwise;
  } catch {
    return otherwise;
  }
}

function refusal(reason: AcceptRejectReason, code: string, message: string): Refusal {
  return { reason, ack: { type: 'refused', code, message } };
}
