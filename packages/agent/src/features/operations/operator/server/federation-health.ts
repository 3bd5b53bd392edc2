import {
  type Clock,
  createOccasionalLog,
  type Logger,
  type OccasionalLog,
  type Rng,
} from '@konsul/runtime/internal';
import { createRepeater } from '../../../../cluster/repeater.js';
import { GLOBAL_DATA_SERVICE } from '../../../../config/agent-services.js';
import { plainPart } from '../../../../config/plain-fields.js';
import { serviceFields } from '../../../../config/service-fields.js';
import { SET_ASIDE } from '../../../../telemetry/condition-cure.js';
import type { Conditions } from '../../../../telemetry/conditions.js';
import type {
  LocalServices,
  ServiceRegistration,
  TtlReport,
} from '../../../data/catalog/local-services.js';
import type { FederationReport } from '../../../global/federation/messages.js';
import { isolationOf } from '../../../global/federation/server/isolation.js';

/**
 * The service that shows the state of a datacenter's global data in the catalogue. The leader
 * registers it.
 */
const SERVICE = GLOBAL_DATA_SERVICE;
const CHECK_ID = `service:${SERVICE}`;
const LOOK_INTERVAL_MS = 1000;
const REPORT_INTERVAL_MS = 10_000;
/**
 * The grace period in which a new leader waits to hear from the other datacenters. Their silence is
 * reported as a fault only after it.
 */
const TIMEOUT_MS = 10_000;
/**
 * The TTL of the health check. If the leader does not update the check for this long, it becomes
 * critical.
 */
const TTL_MS = 60_000;
/**
 * The check fails if a secondary has not caught up with the primary for this long: it is cut off,
 * or cannot keep up.
 */
const LAG_SECONDS_MAX = 60;

/**
 * Computes the health check result of a datacenter that belongs to a federation. The output has no
 * constantly changing numbers, such as the lag. It therefore changes rarely, and every change can
 * be written to the catalogue at once, so that the catalogue never shows an old state.
 */
export function federationHealth(report: FederationReport): TtlReport {
  const { datacenter, primary, state, reason, lagSeconds, lastError, setAsideCount } = report;
  if (state === 'closed') {
    return { status: 'critical', output: `global data cannot be written: ${reason}` };
  }
  const isPrimary = primary === datacenter;
  const isBehind = !isPrimary && (lagSeconds ?? Number.POSITIVE_INFINITY) > LAG_SECONDS_MAX;
  if (isBehind) {
    const since = lagSeconds === undefined ? 'yet' : `for more than ${LAG_SECONDS_MAX} s`;
    const cause = lastError === '' ? '' : `: ${lastError}`;
    return { status: 'critical', output: `not in sync with ${primary} ${since}${cause}` };
  }
  const role = isPrimary ? 'primary' : `secondary of ${primary}`;
  const isPrimarySilent = report.silent.includes(primary);
  const warnings = [
    isPrimarySilent ? silentPrimaryText(primary) : undefined,
    isolationOf(report),
    isPrimary && report.election?.failureTolerance === 0
      ? 'no voting datacenter is spare'
      : undefined,
    setAsideCount === 0 ? undefined : `${SET_ASIDE} ${setAsideCount}`,
  ].filter((warning) => warning !== undefined);
  // Leave out the state while the primary does not answer: a state of `level` (in sync) may be out
  // of date.
  const output = [isPrimarySilent ? role : `${role}, ${state}`, ...warnings].join('; ');
  return { status: warnings.length === 0 ? 'passing' : 'warning', output };
}

function silentPrimaryText(primary: string): string {
  return `the primary does not answer, so global data cannot be written here and may be out of date; "konsul explain ${primary}" gives the cause`;
}

export interface FederationHealthOptions {
  /**
   * The current state of the federation; undefined if this server is not the leader, or there is no
   * federation.
   */
  readonly report: () => FederationReport | undefined;
  readonly local: Pick<
    LocalServices,
    'services' | 'registerService' | 'deregisterService' | 'updateTtl'
  >;
  readonly clock: Clock;
  readonly rng: Rng;
  readonly logger: Logger;
  readonly conditions?: Conditions;
}

/**
 * Registers a service and its check in the catalogue while this server leads a datacenter that
 * belongs to a federation.
 *
 * @returns a function that stops this.
 */
export function reportFederationHealth(options: FederationHealthOptions): () => void {
  const { clock, rng, logger } = options;
  const health = new HealthReporter(options);
  const repeater = createRepeater({
    intervalMs: LOOK_INTERVAL_MS,
    clock,
    rng,
    task: () => health.keep(),
    onError: (error) => logger.warn('the state of global data is not in the catalog', { error }),
  });
  repeater.trigger();
  return () => repeater.stop();
}

/**
 * Checks the state at short intervals. Reports a change at once, and repeats an unchanged state so
 * that the check does not expire.
 */
class HealthReporter {
  readonly #options: FederationHealthOptions;
  readonly #log: OccasionalLog;
  #reported: TtlReport | undefined;
  #reportedAtMs = 0;
  #leadsSinceMs: number | undefined;

  constructor(options: FederationHealthOptions) {
    this.#options = options;
    this.#log = createOccasionalLog(options);
  }

  async keep(): Promise<void> {
    const { report, local, clock, conditions } = this.#options;
    const status = report();
    const isThere = local.services().has(SERVICE);
    if (status === undefined) {
      this.#reported = undefined;
      this.#leadsSinceMs = undefined;
      conditions?.clear('global-data-at-risk');
      // Remove the service if it is left over from an earlier term of this server as leader,
      // perhaps before a restart.
      if (isThere) await local.deregisterService(SERVICE);
      return;
    }
    const health = federationHealth(status);
    conditions?.replace(
      'global-data-at-risk',
      health.status === 'passing' ? [] : [{ evidence: health.output }],
    );
    const reported = this.#reported;
    const nowMs = clock.nowMs();
    this.#leadsSinceMs ??= nowMs;
    const isNew = reported === undefined && nowMs - this.#leadsSinceMs < TIMEOUT_MS;
    if (isNew && health.status !== 'passing') return;
    const isNews = reported?.status !== health.status || reported.output !== health.output;
    if (isThere && !isNews && nowMs - this.#reportedAtMs < REPORT_INTERVAL_MS) return;
    // The first report registers, too, because the stored check may be damaged.
    if (!isThere || reported === undefined) await local.registerService(registrationAs(health));
    await local.updateTtl(CHECK_ID, { ...health, isNews: true });
    this.#reportedAtMs = nowMs;
    this.#reported = health;
    if (isNews) this.#report(health, reported);
  }

  #report({ status, output }: TtlReport, before: TtlReport | undefined): void {
    const { logger } = this.#options;
    if (status !== 'passing') this.#log.warn(output, 'global data is at risk', { status, output });
    else if (before !== undefined) logger.info('global data is healthy again', { output });
  }
}

/**
 * Builds the registration of the service and its check. The check gets its own service, since a
 * critical node check would make all services on the node unhealthy. It starts with the current
 * status, because an initial warning would alarm an operator who has just created a federation.
 */
function registrationAs({ status }: TtlReport): ServiceRegistration {
  return {
    service: {
      id: SERVICE,
      service: SERVICE,
      kind: '',
      tags: [],
      address: '',
      taggedAddresses: {},
      meta: {},
      port: 0,
      weights: { passing: 1, warning: 1 },
      ...plainPart(serviceFields, {}),
    },
    checks: [{ id: CHECK_ID, name: 'Global data', ttlMs: TTL_MS, status }],
    token: '',
    replaceExistingChecks: true,
  };
}
