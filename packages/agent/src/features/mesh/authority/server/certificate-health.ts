import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import type { Clock, Logger, Metrics, Rng } from '@konsul/runtime';
import { createRepeater } from '../../../../cluster/repeater.js';
import type { AgentConfig } from '../../../../config/agent-config.js';
import { isSound, readPem } from '../../../../config/pem-text.js';
import type { ServerRole } from '../../../../request/server-role.js';
import { type State, treeOf } from '../../../../store/state.js';
import type { LocalServices, TtlReport } from '../../../data/catalog/local-services.js';
import { isRunning } from '../../../data/catalog/local-services.js';
import type { ServedLeaf, ServedLeaves } from '../leaves/served-leaves.js';
import { signerTable } from '../table.js';
import { activeRoot } from '../trusted-roots.js';

const CHECK_ID = 'konsul-certificates';
const REPORT_INTERVAL_MS = 30_000;
const TTL_MS = 600_000;
/** A certificate with less than this fraction of its lifetime left is overdue for renewal. */
const LIFE_LEFT_RATIO_MIN = 0.2;
/** Lower for the certificates of services, whose regular renewal may come with a tenth left. */
const LEAF_LIFE_LEFT_RATIO_MIN = 0.05;

interface Life {
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
}

/**
 * A certificate in use: the agent presents it, signs with it, gives it to a service, or verifies
 * others with it.
 */
export interface UsedCertificate extends Life {
  /** The configuration key that names the certificate's file, or a description. */
  readonly name: string;
  /** The check warns below this fraction of the lifetime. Default: a fifth. */
  readonly leftRatioMin?: number;
  readonly report: (metrics: Metrics, secondsLeft: number) => void;
}

/**
 * The status and output of the certificates' health check: `warning` if any certificate is overdue
 * for renewal or has expired, and otherwise `passing`. It is never critical, since that would take
 * the machine's services out of use.
 */
export function certificateHealth(
  certificates: readonly Omit<UsedCertificate, 'report'>[],
  nowMs: number,
): TtlReport {
  const lines = certificates.map((certificate) => {
    const { name, notBeforeMs, notAfterMs, leftRatioMin = LIFE_LEFT_RATIO_MIN } = certificate;
    const isLate = notAfterMs - nowMs < leftRatioMin * (notAfterMs - notBeforeMs);
    const verb =
      notAfterMs <= nowMs ? 'has expired on' : isLate ? 'expires soon, on' : 'expires on';
    return { isLate, text: `${name} ${verb} ${new Date(notAfterMs).toISOString()}` };
  });
  const status = lines.some(({ isLate }) => isLate) ? 'warning' : 'passing';
  return { status, output: lines.map(({ text }) => text).join('\n') };
}

/**
 * The certificates in the configured files that are watched for expiry: the first certificate in a
 * `cert_file`, and the one that expires first in a `ca_file`.
 */
function filesInUse({ tls, listeners }: AgentConfig): readonly UsedCertificate[] {
  const { internalRpc, https } = tls;
  const files = [
    ['tls.internal_rpc.cert_file', internalRpc.certFile],
    ['tls.internal_rpc.ca_file', internalRpc.caFile],
    ['tls.https.cert_file', listeners.https.length === 0 ? undefined : https.certFile],
  ] as const;
  return files.flatMap(([name, path]) => {
    if (path === undefined) return [];
    const { certificates } = readPem(readFileSync(path));
    const [first, ...others] = certificates.filter(isSound).map(lifeOf);
    if (first === undefined) return [];
    const ended = name.endsWith('ca_file') ? others.reduce(sooner, first) : first;
    const lifetimeSeconds = (ended.notAfterMs - ended.notBeforeMs) / 1000;
    const report: UsedCertificate['report'] = (metrics, secondsLeft) => {
      metrics.gauge('agent.tls.cert.expiry', secondsLeft, { file: name });
      const lifetime = Number.isNaN(secondsLeft) ? Number.NaN : lifetimeSeconds;
      metrics.gauge('agent.tls.cert.lifetime', lifetime, { file: name });
    };
    return [{ name, report, ...ended }];
  });
}

function lifeOf(pem: string): Life {
  const { validFrom, validTo } = new X509Certificate(pem);
  return { notBeforeMs: Date.parse(validFrom), notAfterMs: Date.parse(validTo) };
}

function sooner(one: Life, other: Life): Life {
  return other.notAfterMs < one.notAfterMs ? other : one;
}

/**
 * The root certificate for services and the certificate that signs for them. In the datacenter that
 * made the root, the two are the same.
 */
function authorityInUse(state: State): readonly UsedCertificate[] {
  const signer = treeOf(state, signerTable).get('');
  const root = activeRoot(state);
  if (root === undefined) return [];
  const { notBeforeMs, notAfterMs } = root;
  const own = { name: 'root of services', notBeforeMs, notAfterMs };
  const signing =
    signer === undefined || signer.certificatePem === root.certificatePem
      ? own
      : { name: 'intermediate of services', ...lifeOf(signer.certificatePem) };
  return [
    { ...own, report: (metrics, left) => metrics.gauge('mesh.active-root-ca.expiry', left) },
    { ...signing, report: (metrics, left) => metrics.gauge('mesh.active-signing-ca.expiry', left) },
  ];
}

/** The certificates of local services. */
function leavesInUse(leaves: readonly ServedLeaf[]): readonly UsedCertificate[] {
  return leaves.map(({ service, ...life }) => ({
    name: `certificate of service ${service}`,
    leftRatioMin: LEAF_LIFE_LEFT_RATIO_MIN,
    report: (metrics, secondsLeft) =>
      metrics.gauge('leaf-certs.cert_expiry', secondsLeft, { service }),
    ...life,
  }));
}

export interface CertificateHealthOptions {
  readonly config: AgentConfig;
  /**
   * The server's role; undefined on clients. Only the leader reports the authority's certificates.
   */
  readonly role: Pick<ServerRole, 'isReadyLeader' | 'state'> | undefined;
  readonly servedLeaves: ServedLeaves;
  readonly local: Pick<LocalServices, 'checks' | 'registerCheck' | 'updateTtl'>;
  readonly clock: Clock;
  readonly rng: Rng;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

/**
 * Keeps a health check and metrics up to date that show when the certificates in use expire.
 *
 * @returns a function that stops the reports.
 */
export function reportCertificates(options: CertificateHealthOptions): () => void {
  let reported: readonly UsedCertificate[] = [];
  const repeater = createRepeater({
    ...options,
    intervalMs: REPORT_INTERVAL_MS,
    async task() {
      // Clear the old metrics first: another server may lead by now, or a service may be gone.
      for (const { report } of reported) report(options.metrics, Number.NaN);
      reported = inUse(options);
      await report(options, reported);
    },
    onError: (error) => options.logger.warn('failed to check the certificates in use', { error }),
  });
  repeater.trigger();
  return () => repeater.stop();
}

function inUse({
  config,
  role,
  servedLeaves,
  clock,
}: CertificateHealthOptions): readonly UsedCertificate[] {
  const leaves = leavesInUse(servedLeaves.inUse(clock.nowMs()));
  const authority = role?.isReadyLeader === true ? authorityInUse(role.state) : [];
  return [...filesInUse(config), ...authority, ...leaves];
}

async function report(
  { local, clock, metrics }: CertificateHealthOptions,
  certificates: readonly UsedCertificate[],
): Promise<void> {
  const isKnown = local.checks().has(CHECK_ID);
  if (certificates.length === 0 && !isKnown) return;
  const nowMs = clock.wallMs();
  for (const { report, notAfterMs } of certificates) {
    report(metrics, Math.round((notAfterMs - nowMs) / 1000));
  }
  if (!isRunning(local.checks().get(CHECK_ID))) {
    const check = { id: CHECK_ID, name: 'Certificates', ttlMs: TTL_MS, status: 'passing' } as const;
    await local.registerCheck(check, '');
  }
  const named = new Map(certificates.map((certificate) => [certificate.name, certificate]));
  await local.updateTtl(CHECK_ID, certificateHealth([...named.values()], nowMs));
}
