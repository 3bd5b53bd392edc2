import { X509Certificate } from 'node:crypto';
import type { Metrics } from '@konsul/runtime';
import {
  byEnd,
  lacksClientAuth,
  lifeOf,
  ownChainOf,
  parseCertificates,
  subjectText,
} from '../../../../certificates/certificate-chain.js';
import type { CertificateLife } from '../../../../certificates/certificate-life.js';
import type { AgentConfig } from '../../../../config/agent-config.js';
import { fetchedCertificate } from '../../../../config/auto-encrypt.js';
import { readListenerPem } from '../../../../config/certificate-files.js';
import type { TlsListenerSettings } from '../../../../config/network-settings.js';
import { type State, treeOf } from '../../../../store/state.js';
import type { ServedLeaf } from '../leaves/served-leaves.js';
import { signerTable } from '../table.js';
import { activeRoot } from '../trusted-roots.js';

/** A certificate is due for renewal once this fraction of its lifetime is left. */
export const NOTICE_RATIO = 0.2;

/**
 * A certificate in use: the agent presents it, signs with it, gives it to a service, or verifies
 * others with it.
 */
export interface UsedCertificate extends CertificateLife {
  /** The configuration key that names the certificate's file, or a description. */
  readonly name: string;
  /** Its end counts as near at least this long before. */
  readonly noticeMsMin?: number;
  /** Decides how an operator replaces it. Absent if Konsul renews it, and reports failures there. */
  readonly kind?: 'cert-file' | 'authority' | 'service-root';
  /** Its subject, by which an operator finds it in the file. */
  readonly subject?: string;
  /** Whether the agent needs it to call servers, and its usages forbid that. */
  readonly isUnfitForCalls?: boolean;
  readonly report?: (metrics: Metrics, secondsLeft: number) => void;
}

/** The certificates in the configured files. @throws if a file cannot be read. */
export function filesInUse(config: AgentConfig): readonly UsedCertificate[] {
  const { internalRpc, https } = config.tls;
  const own = [
    ...presented('tls.internal_rpc', internalRpc, config),
    ...trusted('tls.internal_rpc', internalRpc),
    ...signing(config),
  ];
  if (config.listeners.https.length === 0) return own;
  const isShared = https.caFile === internalRpc.caFile && https.caPath === internalRpc.caPath;
  return [
    ...own,
    ...presented('tls.https', https, config),
    ...(https.verifyIncoming && !isShared ? trusted('tls.https', https) : []),
  ];
}

/**
 * The authority of the datacenter in a server's security file. The chain of the server's own
 * certificate would show its end only when that short-lived certificate reaches it.
 */
function signing({ security }: AgentConfig): readonly UsedCertificate[] {
  if (security?.format !== 2 || security.role !== 'server') return [];
  const certificate = new X509Certificate(security.certificate);
  return [{ ...inFile('security_file', certificate), kind: 'authority' }];
}

/** A listener's certificate, and the authority above it if that ends no later. */
function presented(
  section: string,
  listener: TlsListenerSettings,
  config: AgentConfig,
): readonly UsedCertificate[] {
  const chain = ownChainOf(readListenerPem(section, listener));
  if (chain === undefined) return [];
  const name = `${section}.cert_file`;
  const { own, authority } = chain;
  const leaf = inFile(name, own);
  // The servers verify a fetched certificate by the roots for services, which the leader watches.
  if (listener.certFile === fetchedCertificate(config)) return [leaf];
  const isRenewed =
    config.security !== undefined && listener.certFile === config.tls.internalRpc.certFile;
  const isUnfitForCalls =
    section === 'tls.internal_rpc' && listener.verifyIncoming && lacksClientAuth(own);
  if (authority === undefined || lifeOf(authority).notAfterMs > leaf.notAfterMs) {
    return [{ ...leaf, isUnfitForCalls, ...(!isRenewed && { kind: 'cert-file' }) }];
  }
  // The authority's condition stands for both certificates, so it begins no later than the own one's.
  const ownNoticeAtMs = leaf.notAfterMs - (leaf.notAfterMs - leaf.notBeforeMs) * NOTICE_RATIO;
  const noticeMsMin = isRenewed ? 0 : lifeOf(authority).notAfterMs - ownNoticeAtMs;
  return [
    { name, ...lifeOf(own), subject: subjectText(own), isUnfitForCalls },
    { ...inFile(name, authority), name: `CA of ${name}`, kind: 'authority', noticeMsMin },
  ];
}

/**
 * The authority that ends first in the `ca_file` of the server port, since some peer may depend on
 * it. A directory or a file for HTTPS is often the system's bundle, which has expired authorities
 * that nobody uses, so there only the last end counts.
 */
function trusted(section: string, listener: TlsListenerSettings): readonly UsedCertificate[] {
  const withoutPath = { ...listener, caPath: undefined };
  const isFile = listener.caFile !== undefined;
  const all = byEnd(
    parseCertificates(readListenerPem(section, isFile ? withoutPath : listener).ca),
  );
  const isLastCopy = (one: X509Certificate, at: number): boolean =>
    !all
      .slice(at + 1)
      .some((next) => next.subject === one.subject && next.publicKey.equals(one.publicKey));
  const watched = isFile && section === 'tls.internal_rpc' ? all.find(isLastCopy) : all.at(-1);
  const name = `${section}.${isFile ? 'ca_file' : 'ca_path'}`;
  return watched === undefined ? [] : [{ ...inFile(name, watched), kind: 'authority' }];
}

function inFile(name: string, certificate: X509Certificate): UsedCertificate {
  const life = lifeOf(certificate);
  const lifetimeSeconds = (life.notAfterMs - life.notBeforeMs) / 1000;
  const report: UsedCertificate['report'] = (metrics, secondsLeft) => {
    metrics.gauge('agent.tls.cert.expiry', secondsLeft, { file: name });
    const lifetime = Number.isNaN(secondsLeft) ? Number.NaN : lifetimeSeconds;
    metrics.gauge('agent.tls.cert.lifetime', lifetime, { file: name });
  };
  return { name, subject: subjectText(certificate), report, ...life };
}

/**
 * The root certificate for services and the certificate that signs for them. In the datacenter that
 * made the root, the two are the same. An intermediate is of no use beyond the end of its root.
 */
export function authorityInUse(state: State): readonly UsedCertificate[] {
  const signer = treeOf(state, signerTable).get('');
  const root = activeRoot(state);
  if (root === undefined) return [];
  const { notBeforeMs, notAfterMs } = root;
  const own = { name: 'root of services', notBeforeMs, notAfterMs };
  const below =
    signer === undefined || signer.certificatePem === root.certificatePem
      ? own
      : { name: 'intermediate of services', ...lifeOf(new X509Certificate(signer.certificatePem)) };
  const signing = below.notAfterMs < notAfterMs ? below : own;
  return [
    {
      ...own,
      kind: 'service-root',
      report: (metrics, left) => metrics.gauge('mesh.active-root-ca.expiry', left),
    },
    { ...signing, report: (metrics, left) => metrics.gauge('mesh.active-signing-ca.expiry', left) },
  ];
}

/** The certificates of local services. */
export function leavesInUse(leaves: readonly ServedLeaf[]): readonly UsedCertificate[] {
  return leaves.map(({ service, notBeforeMs, notAfterMs }) => ({
    name: `certificate of service ${service}`,
    report: (metrics, secondsLeft) =>
      metrics.gauge('leaf-certs.cert_expiry', secondsLeft, { service }),
    notBeforeMs,
    notAfterMs,
  }));
}
