import { checkOptions, type OptionRules, option } from '@konsul/runtime/internal';
import {
  type ExplainOptions,
  explainRun,
  type Fault,
  type PlannedFault,
  planEndMs,
  type WatchWorld,
} from '@konsul/simulation/internal';
import { AgentError } from '../errors.js';
import {
  type FaultScript,
  formatFaultScript,
  latencyOf,
  parseFaultScript,
} from './fault-script.js';
import { FEDERATION_RULES, type FederationOptions, requireArgument } from './federation-options.js';
import { canHit, holdFault, withAgentNames } from './inflict.js';
import { awaitRecovery } from './recovery.js';
import { type SimulatedFederation, startFederation } from './simulated-federation.js';

/** A federation in which the faults of a script are under way. Virtual time moves by itself. */
export interface FederationUnderFaults extends Omit<SimulatedFederation, 'run'> {
  /** Whether the last fault has ended. Work that loops until then meets every fault. */
  isOver(): boolean;
  /**
   * Resolves when the faults have ended, and every agent reaches all datacenters and has caught up
   * with the global data.
   */
  recovered(): Promise<void>;
}

/** The settings of a run that its script does not hold. */
export interface RunWithFaultsOptions
  extends Pick<FederationOptions, 'acl' | 'config' | 'onLog' | 'heap' | 'world'>,
    ExplainOptions {
  /** Prepares data, tokens and services on virtual time, before the first fault. */
  readonly setUp?: (federation: SimulatedFederation) => Promise<unknown>;
  /** Virtual time after the last fault by which the work must have ended. Default 5 minutes. */
  readonly graceMs?: number;
}

const DEFAULT_GRACE_MS = 300_000;

const { acl, config, onLog, heap, world } = FEDERATION_RULES.optional;
const RULES: OptionRules<RunWithFaultsOptions> = {
  required: {},
  optional: {
    acl,
    config,
    onLog,
    heap,
    world,
    // `explainRun` checks these two.
    pageFile: option.anything,
    checksRepeat: option.anything,
    setUp: option.callback,
    graceMs: option.number(0, Number.MAX_SAFE_INTEGER),
  },
};
const SCRIPT = option.rule(
  'a script of faultScripts, or its string form',
  (script) =>
    typeof script === 'string' || Array.isArray((script as FaultScript | undefined)?.faults),
);

/**
 * Starts the federation of a script, and runs `work` on virtual time while the script's faults hit
 * the agents. The same script and work give the same run.
 *
 * An error gets the seed, the end of the trace and the script, as in
 * `runWorld` of `@konsul/simulation`.
 *
 * @param script - a value of `faultScripts`, or the text that fast-check has printed for it.
 * @returns the result of `work`. The run ends with the work, even if faults are still to come.
 * @throws the error of `work`; SimulationError `PROMISE_STUCK` if it does not end; AgentError
 * `INVALID_CONFIG` or SimulationError `PLAN_SYNTAX` or `NODE_UNKNOWN` for a wrong script or option.
 */
export async function runWithFaults<Value>(
  script: FaultScript | string,
  work: (federation: FederationUnderFaults) => Promise<Value>,
  options: RunWithFaultsOptions = {},
): Promise<Value> {
  requireArgument('script', script, SCRIPT);
  requireArgument('work', work, option.callback);
  checkOptions(options, RULES, (problem) => {
    throw new AgentError('INVALID_CONFIG', problem);
  });
  const parsed = typeof script === 'string' ? parseFaultScript(script) : script;
  const { pageFile, checksRepeat, ...others } = options;
  const run = (watch: WatchWorld): Promise<Value> => runScript(parsed, work, others, watch);
  return await explainRun({ pageFile, checksRepeat }, run);
}

async function runScript<Value>(
  script: FaultScript,
  work: (federation: FederationUnderFaults) => Promise<Value>,
  options: Omit<RunWithFaultsOptions, keyof ExplainOptions>,
  watch: WatchWorld,
): Promise<Value> {
  const { seed, shape, datacenters, faults } = script;
  const { setUp, graceMs = DEFAULT_GRACE_MS, ...given } = options;
  const { delayMs, ...size } = shape;
  const latency = latencyOf({ delayMs });
  const federation = await startFederation(
    { ...given, ...size, seed, datacenters, latency },
    (created) => watch(created, formatFaultScript(script)),
  );
  // Check the names first, since the work may end before a misspelt fault begins.
  for (const { fault } of faults) {
    for (const name of namesOf(withAgentNames(federation, fault))) federation.world.addressOf(name);
  }
  if (setUp !== undefined) await federation.run(() => setUp(federation));
  return await federation.run(() => {
    let isOver = faults.length === 0;
    const ended = Promise.all(faults.map((planned) => play(federation, planned))).then(() => {
      isOver = true;
    });
    const recovered = async (): Promise<void> => {
      await ended;
      await awaitRecovery(federation);
    };
    const result = work({ ...federation, isOver: () => isOver, recovered });
    // A fault that cannot be inflicted ends the run at once.
    return Promise.race([result, ended.then(() => result)]);
  }, planEndMs(faults) + graceMs);
}

function namesOf(fault: Fault): readonly string[] {
  if ('node' in fault) return [fault.node];
  if (fault.type === 'partition') return fault.groups.flat();
  return fault.type === 'cut' ? fault.pairs.flat() : [fault.from ?? [], fault.to ?? []].flat();
}

async function play(
  federation: SimulatedFederation,
  { atMs, durationMs, fault }: PlannedFault,
): Promise<void> {
  await federation.sleep(atMs);
  if (!canHit(federation, fault)) return;
  await holdFault(federation, fault, {
    wait: () => federation.sleep(durationMs),
    connect: (name) => (method, path, options) =>
      federation
        .agent(name)
        .request(method, path, options)
        .catch((error: NodeJS.ErrnoException) => ({ status: error.code ?? '', text: '' })),
  });
}
