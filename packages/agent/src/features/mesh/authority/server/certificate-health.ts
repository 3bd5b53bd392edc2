import type { Clock, Logger, Metrics, Rng } from '@konsul/runtime';
import { createRepeater } from '../../../../cluster/repeater.js';
import type { AgentConfig } from '../../../../config/agent-config.js';
import type { ServerRole } from '../../../../request/server-role.js';
import type { Conditions } from '../../../../telemetry/conditions.js';
import type { LocalServices, TtlReport } from '../../../data/catalog/local-services.js';
import { isRunning } from '../../../data/catalog/local-services.js';
import { CERTIFICATE_CHECK_ID } from '../../../data/catalog/reserved-names.js';
import type { ServedLeaves } from '../leaves/served-leaves.js';
import { NOTICE_MS_MAX, raiseCertificateConditions } from './certificate-conditions.js';
import {
  authorityInUse,
  filesInUse,
  leavesInUse,
  type UsedCertificate,
} from './certificates-in-use.js';

const REPORT_INTERVAL_MS = 30_000;
const TTL_MS = 600_000;
/** A certificate with less than this fraction of its lifetime left is overdue for renewal. */
const LIFE_LEFT_RATIO_MIN = 0.2;

/**
 * The status and output of the certificates' health check: `warning` if any certificate is overdue
 * for renewal or has expired, and otherwise `passing`. It is never critical, since that would take
 * the machine's services out of use.
 */
export function certificateHealth(
  certificates: readonly UsedCertificate[],
  nowMs: number,
): TtlReport {
  const lines = certificates.map((certificate) => {
    const { name, notBeforeMs, notAfterMs, leftRatioMin = LIFE_LEFT_RATIO_MIN } = certificate;
    const leftMs = notAfterMs - nowMs;
    // All agents share an authority, so its warning takes a whole fleet out of `?passing`.
    const isFar = certificate.kind === 'authority' && leftMs >= NOTICE_MS_MAX;
    const isLate = !isFar && leftMs < leftRatioMin * (notAfterMs - notBeforeMs);
    const verb =
      notAfterMs <= nowMs ? 'has expired on' : isLate ? 'expires soon, on' : 'expires on';
    return { isLate, text: `${name} ${verb} ${new Date(notAfterMs).toISOString()}` };
  });
  const status = lines.some(({ isLate }) => isLate) ? 'warning' : 'passing';
  return { status, output: lines.map(({ text }) => text).join('\n') };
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
  readonly conditions: Conditions;
  readonly onReloaded: (listener: () => void) => void;
}

/**
 * Keeps a health check, metrics and conditions up to date that show when the certificates in use expire.
 *
 * @returns a function that stops the reports.
 */
export function reportCertificates(options: CertificateHealthOptions): () => void {
  const { config, role, servedLeaves, clock, conditions } = options;
  // A renewed file has no effect until a reload, so it is not read before one.
  let files: readonly UsedCertificate[] | undefined;
  let reported: readonly UsedCertificate[] = [];
  const repeater = createRepeater({
    ...options,
    intervalMs: REPORT_INTERVAL_MS,
    async task() {
      // Clear the old metrics first: another server may lead by now, or a service may be gone.
      for (const { report } of reported) report?.(options.metrics, Number.NaN);
      files ??= filesInUse(config);
      const leaves = servedLeaves.inUse(clock.nowMs());
      const authority = role?.isReadyLeader === true ? authorityInUse(role.state) : [];
      reported = [...files, ...authority, ...leavesInUse(leaves)];
      raiseCertificateConditions(conditions, { certificates: reported, leaves }, clock.wallMs());
      await report(options, reported);
    },
    onError: (error) => options.logger.warn('failed to check the certificates in use', { error }),
  });
  options.onReloaded(() => {
    files = undefined;
    repeater.trigger();
  });
  repeater.trigger();
  return () => repeater.stop();
}

async function report(
  { local, clock, metrics }: CertificateHealthOptions,
  certificates: readonly UsedCertificate[],
): Promise<void> {
  const isKnown = local.checks().has(CERTIFICATE_CHECK_ID);
  if (certificates.length === 0 && !isKnown) return;
  const nowMs = clock.wallMs();
  for (const { report, notAfterMs } of certificates) {
    report?.(metrics, Math.round((notAfterMs - nowMs) / 1000));
  }
  if (!isRunning(local.checks().get(CERTIFICATE_CHECK_ID))) {
    const check = {
      id: CERTIFICATE_CHECK_ID,
      name: 'Certificates',
      ttlMs: TTL_MS,
      status: 'passing',
    } as const;
    await local.registerCheck(check, '');
  }
  const named = new Map(certificates.map((certificate) => [certificate.name, certificate]));
  await local.updateTtl(CERTIFICATE_CHECK_ID, certificateHealth([...named.values()], nowMs));
}
