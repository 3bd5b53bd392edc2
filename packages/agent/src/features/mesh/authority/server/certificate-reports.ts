import type { Clock, Logger, Metrics, Rng } from '@konsul/runtime';
import { createRepeater } from '../../../../cluster/repeater.js';
import type { AgentConfig } from '../../../../config/agent-config.js';
import type { ServerRole } from '../../../../request/server-role.js';
import type { Conditions } from '../../../../telemetry/conditions.js';
import type { ServedLeaves } from '../leaves/served-leaves.js';
import { raiseCertificateConditions } from './certificate-conditions.js';
import {
  authorityInUse,
  filesInUse,
  leavesInUse,
  type UsedCertificate,
} from './certificates-in-use.js';

const REPORT_INTERVAL_MS = 30_000;

export interface CertificateReportOptions {
  readonly config: AgentConfig;
  /**
   * The server's role; undefined on clients. Only the leader reports the authority's certificates.
   */
  readonly role: Pick<ServerRole, 'isReadyLeader' | 'state'> | undefined;
  readonly servedLeaves: ServedLeaves;
  readonly clock: Clock;
  readonly rng: Rng;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly conditions: Conditions;
  readonly onReloaded: (listener: () => void) => void;
}

/**
 * Keeps the metrics and conditions up to date that show when the certificates in use expire. It
 * registers no check: all agents share a CA, so a warning would take the whole fleet out of `?passing`.
 *
 * @returns a function that stops the reports.
 */
export function reportCertificates(options: CertificateReportOptions): () => void {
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
      const nowMs = clock.wallMs();
      raiseCertificateConditions(conditions, { certificates: reported, leaves }, nowMs);
      for (const { report, notAfterMs } of reported) {
        report?.(options.metrics, Math.round((notAfterMs - nowMs) / 1000));
      }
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
