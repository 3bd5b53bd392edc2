import { constants } from 'node:crypto';
import {
  type ConnectionOptions,
  checkServerIdentity,
  createSecureContext,
  type PeerCertificate,
  type SecureVersion,
  type TlsOptions as ServerTlsOptions,
  type TLSSocket,
} from 'node:tls';
import {
  checkOptions,
  type OptionRule,
  type OptionRules,
  option,
  trustAnchors,
} from '@konsul/runtime/internal';
import { RpcError, refuseOption } from '../errors.js';
import { withFault } from './dial-fault.js';
import { checkPeerName, peerNamesRule } from './peer-names.js';

/** A set of certificates and its key, all in PEM. */
export interface TlsMaterial {
  /** This process's certificate, followed by its intermediates. */
  readonly certificatePem: string;
  readonly privateKeyPem: string;
  /**
   * The certificate authorities that must have issued peers' certificates. Each is a trust anchor,
   * so an intermediate works without its root.
   */
  readonly authorityPem: string;
}

/**
 * The minimum for dialling with TLS: the certificate authorities that verify the server. To listen,
 * or to prove its own identity, a process also needs a certificate and its key.
 */
export interface TlsTrust {
  readonly authorityPem: string;
  readonly certificatePem?: string;
  readonly privateKeyPem?: string;
}

/** The checks for peers. */
export interface TlsChecks {
  /**
   * The suffix of the names in server certificates, `server.<datacenter>.<domain>`, or
   * `server.<domain>` without a datacenter. Default `consul`.
   */
  readonly domain?: string;
  /** Default TLSv1.2. */
  readonly minVersion?: Extract<SecureVersion, 'TLSv1.2' | 'TLSv1.3'>;
  /**
   * Whether to check the datacenter in server certificates. A dialler requires a certificate for
   * the datacenter that it wants to reach. A listener requires one for the datacenter in a server's
   * hello, if the route asks for that or the hello names another datacenter. Other certificates of
   * the same authority are refused. Default true.
   */
  readonly isServerNameVerified?: boolean;
  /**
   * Both ends refuse a certificate that has none of these DNS names, whatever `isServerNameVerified` says.
   * In `*.shop.example.com`, the star stands for one label. `'any'` and the default make no such check.
   */
  readonly peerNames?: readonly string[] | 'any';
  /**
   * The advice that ends the error about a certificate without the wanted name, for programs with a
   * setting of their own; empty for none. The default names `isServerNameVerified`.
   */
  readonly nameAdvice?: string;
  /**
   * Requires a certificate of our authorities from every peer that dials this port. Default true.
   */
  readonly isDiallerVerified?: boolean;
}

export interface TlsOptions extends TlsMaterial, TlsChecks {}

/**
 * The certificates in use. By default both ends prove their identity. `reload` can replace the
 * certificates.
 */
export interface TlsCredentials extends Pick<TlsChecks, 'isServerNameVerified' | 'peerNames'> {
  /**
   * The TLS options of a listener.
   *
   * @throws RpcError `INVALID_TLS` when there are only authorities.
   */
  acceptOptions(): ServerTlsOptions;
  /** The TLS options for dialling a server of `datacenter`; undefined accepts any datacenter. */
  dialOptions(datacenter: string | undefined): ConnectionOptions;
  /**
   * Checks that a peer's certificate belongs to a server of `datacenter`.
   *
   * @returns the reason why it does not; undefined when it does, or when no name is verified.
   */
  serverObjection?(peer: TLSSocket, datacenter: string): string | undefined;
  /**
   * Checks that a peer's certificate does not belong to a server of a datacenter other than
   * `datacenter`, and that it has one of `peerNames`.
   *
   * @returns the reason to refuse the peer, if there is one.
   */
  memberObjection?(peer: TLSSocket, datacenter: string): string | undefined;
  /** Whether a peer's certificate has the name `client.<datacenter>.<domain>`. */
  isClientOf?(peer: TLSSocket, datacenter: string): boolean;
  /**
   * Uses other certificates for new connections; open ones keep theirs.
   *
   * @throws RpcError `INVALID_TLS`; the old certificates then stay in use.
   */
  reload(material: TlsTrust): void;
  /**
   * Calls back after each reload.
   *
   * @returns a function that removes the listener.
   */
  onReload(listener: () => void): () => void;
}

const RULES: OptionRules<TlsTrust & TlsChecks> = {
  required: { authorityPem: option.text },
  optional: {
    certificatePem: option.text,
    privateKeyPem: option.text,
    domain: option.text,
    minVersion: option.oneOf('TLSv1.2', 'TLSv1.3'),
    isServerNameVerified: option.flag,
    peerNames: peerNamesRule,
    nameAdvice: option.rule('a string', (value) => typeof value === 'string'),
    isDiallerVerified: option.flag,
  },
};

/**
 * A renegotiation of TLS 1.2 could replace the peer's certificate by an untrusted one, while Node still
 * reports the connection as authorized.
 */
const secureOptions = constants.SSL_OP_NO_RENEGOTIATION;

const NAME_ADVICE =
  'isServerNameVerified: false in createTlsCredentials accepts every certificate from the CA, or only those in peerNames';

/** The rule for an option that is a set of certificates. */
export const tlsRule: OptionRule = option.methods<TlsCredentials>(
  'acceptOptions',
  'dialOptions',
  'onReload',
);

/** The name in the certificates of a datacenter's servers. Source: Consul's TLS convention. */
export function serverNameOf(datacenter: string, domain: string): string {
  return datacenter === '' ? `server.${domain}` : `server.${datacenter}.${domain}`;
}

/**
 * Loads certificates for TLS, version 1.2 or newer. With a certificate of its own, a process can
 * listen and prove its identity. Authorities alone suffice to dial servers that require no
 * certificate.
 *
 * @throws RpcError `INVALID_CONFIG`, and `INVALID_TLS` when the certificate, key or authorities
 * cannot be used together.
 */
export function createTlsCredentials(options: TlsTrust & TlsChecks): TlsCredentials {
  checkOptions(options, RULES, refuseOption);
  const { domain = 'consul', minVersion = 'TLSv1.2' } = options;
  const { isServerNameVerified = true, isDiallerVerified = true } = options;
  const listeners = new Set<() => void>();
  let loaded = load(options, minVersion);
  const { nameAdvice = NAME_ADVICE } = options;
  const peerNames = options.peerNames === 'any' ? undefined : options.peerNames;
  const checkListed = (peer: PeerCertificate): Error | undefined =>
    peerNames && checkPeerName(peer, peerNames);
  // The port decides about a peer without a trusted certificate.
  const listObjection = (peer: TLSSocket): string | undefined =>
    peerNames && peer.authorized ? checkListed(peer.getPeerCertificate())?.message : undefined;
  const checkName = (peer: PeerCertificate, datacenter: string): Error | undefined => {
    const error =
      datacenter === ''
        ? checkIsServer(peer, domain)
        : checkServerIdentity(serverNameOf(datacenter, domain), peer);
    if (error !== undefined && nameAdvice !== '') error.message += `; ${nameAdvice}`;
    return error ?? checkListed(peer);
  };

  return {
    isServerNameVerified,
    ...(options.peerNames && { peerNames: options.peerNames }),
    acceptOptions() {
      if (loaded.pem.cert === undefined)
        throw new RpcError('INVALID_TLS', 'to be served TLS needs a certificate of its own');
      const rejectUnauthorized = isDiallerVerified;
      return { ...loaded.pem, minVersion, secureOptions, requestCert: true, rejectUnauthorized };
    },
    dialOptions(datacenter = '') {
      const base = { secureContext: loaded.context, rejectUnauthorized: true };
      if (!isServerNameVerified)
        return { ...base, checkServerIdentity: (_, peer) => checkListed(peer) };
      const named = datacenter === '' ? {} : { servername: serverNameOf(datacenter, domain) };
      return { ...base, ...named, checkServerIdentity: (_, peer) => checkName(peer, datacenter) };
    },
    serverObjection(peer, datacenter) {
      if (!isServerNameVerified) return listObjection(peer);
      const certificate = peer.getPeerCertificate();
      const name = serverNameOf(datacenter, domain);
      if (!peer.authorized || certificate.subject === undefined)
        return `a certificate for ${name} is required, and the peer showed none from our CAs`;
      return checkName(certificate, datacenter)?.message;
    },
    memberObjection(peer, datacenter) {
      if (!isServerNameVerified || datacenter === '') return listObjection(peer);
      const names = serverNamesOf(peer.getPeerCertificate(), domain);
      const own = serverNameOf(datacenter, domain).toLowerCase();
      const isForeign = names.length > 0 && !names.includes(own);
      return isForeign
        ? `a certificate for ${names.join(', ')} is none of "${datacenter}"`
        : listObjection(peer);
    },
    isClientOf: (peer, datacenter) =>
      checkServerIdentity(`client.${datacenter}.${domain}`, peer.getPeerCertificate()) ===
      undefined,
    reload(material) {
      loaded = load(material, minVersion);
      for (const listener of listeners) listener();
    },
    onReload(listener) {
      listeners.add(listener);
      return () => void listeners.delete(listener);
    },
  };
}

interface LoadedMaterial {
  readonly pem: { readonly ca: string; readonly cert?: string; readonly key?: string };
  readonly context: ReturnType<typeof createSecureContext>;
}

function load(material: TlsTrust, minVersion: SecureVersion): LoadedMaterial {
  const { certificatePem: cert, privateKeyPem: key, authorityPem } = material;
  if ((cert === undefined) !== (key === undefined))
    refuseOption('certificatePem and privateKeyPem must be given together, or neither');
  const ca = trustAnchors(authorityPem);
  const pem = cert === undefined || key === undefined ? { ca } : { ca, cert, key };
  try {
    return { pem, context: createSecureContext({ ...pem, minVersion, secureOptions }) };
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : String(cause);
    throw new RpcError('INVALID_TLS', `certificates cannot be used: ${reason}`, { cause });
  }
}

/**
 * Returns an error unless the certificate belongs to a server, of whichever datacenter or of none. It is
 * for a dialler that knows only an address, and for programs without datacenters.
 */
function checkIsServer(peer: PeerCertificate, domain: string): Error | undefined {
  const names = dnsNamesOf(peer);
  const plain = serverNameOf('', domain).toLowerCase();
  if (names.includes(plain) || serverNamesOf(peer, domain).length > 0) return undefined;
  const wanted = `${plain} or ${serverNameOf('<datacenter>', domain)}, the latter if either end has a datacenter`;
  const found = names.join(', ') || 'no DNS name';
  const text = `certificate is for ${found}, not a server: it needs the DNS name ${wanted}`;
  return withFault(new Error(text), 'OTHER_CERTIFICATE');
}

/** The names of the form `server.<datacenter>.<domain>` in a certificate. */
function serverNamesOf(peer: PeerCertificate, domain: string): readonly string[] {
  const end = `.${domain.toLowerCase()}`;
  return dnsNamesOf(peer).filter((name) => {
    if (!name.startsWith('server.') || !name.endsWith(end)) return false;
    // Require a single label between `server.` and the domain. A client on a node called `server`
    // has a name with the same beginning and end, but with more labels.
    return /^[^.]+$/.test(name.slice('server.'.length, -end.length));
  });
}

/** The DNS names of a certificate, in lower case, since DNS ignores letter case. */
function dnsNamesOf({ subjectaltname = '' }: PeerCertificate): readonly string[] {
  const names = subjectaltname.toLowerCase().split(', ');
  return names.map((name) => name.replace(/^dns:/, ''));
}
