import type { Clock, Network, Rng } from '@konsul/runtime';
import type { CheckRegistration } from '../../config/definitions.js';
import type { MachineTrust } from '../../outgoing/machine-trust.js';
import { headOf } from '../../outgoing/program-output.js';
import { usesTls } from '../../probes/network-probe.js';
import { PeriodicCheck, thresholdsOf } from '../../probes/periodic-check.js';
import type { CheckRunner, ReportResult } from '../../probes/probe.js';
import type { AgentAuthorizer } from '../../request/authorizer.js';
import type { Requester } from '../../request/requester.js';
import { tableKey } from '../../store/byte-string.js';
import { SIDECAR_LISTENING } from '../sidecar.js';
import { type AliasSource, LocalAliasCheck, RemoteAliasCheck } from './alias-check.js';
import { createProbe } from './create-probe.js';
import { TtlCheck } from './ttl-check.js';

const DEFAULT_TIMEOUT_MS = 10_000;
const DEFAULT_SCRIPT_TIMEOUT_MS = 30_000;

/** The objects that the runner of a check needs. */
export interface RunnerContext {
  readonly clock: Clock;
  readonly rng: Rng;
  /** Reads the checks of other nodes, for alias checks. */
  readonly requester: Requester;
  readonly token: () => string;
  readonly nodeName: string;
  /** The services and checks of this machine, for alias checks. */
  readonly source: AliasSource;
  readonly authorizer: AgentAuthorizer;
  readonly outputBytesMax: number;
  readonly trust: MachineTrust;
  /** Carries HTTP and TCP probes without TLS. Default: the real machine's network. */
  readonly network?: Network | undefined;
  readonly report: ReportResult;
  /** Returns the check's present output. */
  readonly lastOutput: () => string;
  /**
   * The time until a TTL expires, or within which a probe first runs; absent: the whole TTL or
   * interval.
   */
  readonly dueInMs?: number;
}

/**
 * Creates the runner of a check, which updates the check's status; undefined for checks without a
 * runner, such as maintenance.
 */
export function createRunner(
  registration: CheckRegistration,
  context: RunnerContext,
): CheckRunner | undefined {
  const { ttlMs, aliasNode, aliasService } = registration;
  if (ttlMs !== undefined) {
    return new TtlCheck({ ...context, ttlMs, remainingMs: context.dueInMs ?? ttlMs });
  }
  if (aliasNode !== undefined || aliasService !== undefined) {
    return createAliasCheck(registration, context);
  }
  return createPeriodicCheck(registration, context);
}

function createPeriodicCheck(
  registration: CheckRegistration,
  context: RunnerContext,
): CheckRunner | undefined {
  const { clock, rng, report } = context;
  const probe = createProbe(registration, context);
  if (probe === undefined) return undefined;
  const isScript = registration.args !== undefined;
  return new PeriodicCheck({
    probe,
    // Reading the machine's authorities can take seconds on a busy machine.
    prepare: usesTls(registration) ? context.trust : undefined,
    intervalMs: registration.intervalMs ?? 0,
    firstRunMsMax: context.dueInMs,
    isEager: registration.name === SIDECAR_LISTENING,
    timeoutMs:
      positive(registration.timeoutMs) ??
      (isScript ? DEFAULT_SCRIPT_TIMEOUT_MS : DEFAULT_TIMEOUT_MS),
    thresholds: thresholdsOf(registration),
    clock,
    rng,
    report,
  });
}

function createAliasCheck(registration: CheckRegistration, context: RunnerContext): CheckRunner {
  const { id: checkId = '', aliasService: serviceId = '', aliasNode = '' } = registration;
  const { nodeName, outputBytesMax } = context;
  const report: ReportResult = ({ status, output }) =>
    // Limit the output: alias checks that refer to each other in a circle would make it longer and
    // longer.
    context.report({ status, output: headOf(output, outputBytesMax) });
  if (aliasNode === '' || tableKey(aliasNode) === tableKey(nodeName)) {
    return new LocalAliasCheck({ ...context, checkId, serviceId, node: nodeName, report });
  }
  return new RemoteAliasCheck({ ...context, serviceId, node: aliasNode, report });
}

function positive(value: number | undefined): number | undefined {
  return value !== undefined && value > 0 ? value : undefined;
}
