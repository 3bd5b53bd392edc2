import { X509Certificate } from 'node:crypto';
import tls, { type DetailedPeerCertificate } from 'node:tls';
import { nativePrototype } from './internals.js';
import { type NodeProcess, perProcess } from './node-process.js';
import type { Call, Patches } from './patches.js';
import { type Verdict, verdictOf } from './tls-sessions.js';

type VerifyError = Error & { code?: string };

/** The native TLS stream of a socket. */
interface TlsHandle {
  readonly _secureContext: { readonly context: object };
  /** Only a server's handle has this function. */
  readonly oncertcb?: unknown;
  isSessionReused(): boolean;
  getPeerCertificate(hasChain: boolean): DetailedPeerCertificate | undefined;
}

const DATE_CODES = ['CERT_HAS_EXPIRED', 'CERT_NOT_YET_VALID'];
const PURPOSES = { server: '1.3.6.1.5.5.7.3.1', client: '1.3.6.1.5.5.7.3.2' };
/** The identifier of the extension for name constraints, in DER. */
const NAME_CONSTRAINTS = Buffer.from('0603551d1e', 'hex');
const PEM = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;

/** The CAs of each context in PEM; `opaque` if it also has a revocation list or a PFX file. */
const trusted = new WeakMap<object, string[] | 'opaque'>();
/** A server's verdicts on the certificates of clients, by fingerprint. */
const clientVerdictsOf = perProcess(() => new Map<string | undefined, Verdict>());

/**
 * Checks the dates of a peer's certificates against the node's clock. OpenSSL uses the machine's clock, and
 * reports only its last error. So if it reports a date, the chain has to be checked here, too.
 */
export function patchCertificates(patches: Patches): void {
  const prototype: object = Object.getPrototypeOf(tls.createSecureContext({ ca: [] }).context);
  const watch = (name: string, added: (pem: unknown) => readonly string[] | undefined): void => {
    const real = Reflect.get(prototype, name) as (...values: unknown[]) => unknown;
    patches.set(prototype, name, function (this: object, ...values: unknown[]) {
      const [before = [], more] = [trusted.get(this), added(values[0])];
      trusted.set(this, before === 'opaque' || !more ? 'opaque' : [...before, ...more]);
      return real.apply(this, values);
    });
  };
  watch('addCACert', (pem) => [typeof pem === 'string' ? pem : String(Buffer.from(pem as Buffer))]);
  watch('addRootCerts', () => tls.rootCertificates);
  watch('addCRL', () => undefined);
  watch('loadPKCS12', () => undefined);
  patches.inNodes(nativePrototype('tls_wrap', 'TLSWrap') as TlsHandle, 'verifyError', verifyError);
}

function verifyError({ node, self: handle, real }: Call<TlsHandle>): VerifyError | null {
  const found = real() as VerifyError | null;
  const chain = chainOf(handle.getPeerCertificate(true));
  const verdict = handle.oncertcb ? clientVerdict(node, chain) : verdictOf(handle);
  // A resumed session keeps the result of its first handshake.
  if (handle.isSessionReused() && verdict.error !== undefined) return verdict.error;
  if (chain.length === 0) return found;
  const isMasked = DATE_CODES.includes(found?.code ?? '');
  verdict.error = checkDates(node, chain) ?? (isMasked ? checkChain(node, handle, chain) : found);
  return verdict.error;
}

function clientVerdict(node: NodeProcess, [leaf]: X509Certificate[]): Verdict {
  const verdicts = clientVerdictsOf(node);
  const verdict = verdicts.get(leaf?.fingerprint256) ?? {};
  verdicts.set(leaf?.fingerprint256, verdict);
  return verdict;
}

/** The peer's certificate and its issuers, as far as the peer or the context has them. */
function chainOf(leaf: DetailedPeerCertificate | undefined): X509Certificate[] {
  const seen = new Set<DetailedPeerCertificate>();
  for (let one = leaf; one?.raw && !seen.has(one); one = one.issuerCertificate) seen.add(one);
  return [...seen].map(({ raw }) => new X509Certificate(raw));
}

function checkDates({ host }: NodeProcess, chain: X509Certificate[]): VerifyError | undefined {
  const nowMs = host.clock.wallMs();
  for (const { validFrom, validTo } of chain) {
    const isEarly = nowMs < Date.parse(validFrom);
    if (!isEarly && nowMs < Date.parse(validTo)) continue;
    const message =
      `certificate ${isEarly ? 'is not yet valid' : 'has expired'}: the clock of node ${host.name} shows ` +
      `${new Date(nowMs).toISOString()}. The world's option wallStartMs sets the start of that clock`;
    // A server drops such a client without a message.
    host.trace(message);
    return failure(isEarly ? 'CERT_NOT_YET_VALID' : 'CERT_HAS_EXPIRED', message);
  }
  return undefined;
}

function checkChain(
  node: NodeProcess,
  handle: TlsHandle,
  chain: X509Certificate[],
): VerifyError | null {
  const authorities = trusted.get(handle._secureContext.context);
  const call = "a certificate that is out of date on the machine's clock";
  if (authorities === undefined) node.refuse(`with a TLS context older than the world, ${call}`);
  if (authorities === 'opaque' || chain.some(({ raw }) => raw.includes(NAME_CONSTRAINTS)))
    node.refuse(`with crl, pfx or name constraints, ${call}`);
  const purpose = handle.oncertcb ? PURPOSES.client : PURPOSES.server;
  for (const [at, certificate] of chain.entries()) {
    const issuer = chain[at + 1];
    if (issuer && !certificate.verify(issuer.publicKey))
      return failure('CERT_SIGNATURE_FAILURE', 'certificate signature failure');
    if (certificate.keyUsage?.includes(purpose) === false || issuer?.ca === false)
      return failure('INVALID_PURPOSE', 'unsupported certificate purpose');
  }
  return checkRoot(chain, authorities);
}

function checkRoot(chain: X509Certificate[], authorities: readonly string[]): VerifyError | null {
  const root = chain.at(-1) as X509Certificate;
  const isAlone = chain.length === 1;
  if (root.subject !== root.issuer) {
    return isAlone
      ? failure('UNABLE_TO_VERIFY_LEAF_SIGNATURE', 'unable to verify the first certificate')
      : failure('UNABLE_TO_GET_ISSUER_CERT_LOCALLY', 'unable to get local issuer certificate');
  }
  const pems = authorities.flatMap((pem) => pem.match(PEM) ?? []);
  if (pems.some((pem) => new X509Certificate(pem).raw.equals(root.raw))) return null;
  return isAlone
    ? failure('DEPTH_ZERO_SELF_SIGNED_CERT', 'self-signed certificate')
    : failure('SELF_SIGNED_CERT_IN_CHAIN', 'self-signed certificate in certificate chain');
}

function failure(code: string, message: string): VerifyError {
  return Object.assign(new Error(message), { code });
}
