import { checkOptions, type OptionRules, option, seededRng } from '@konsul/runtime/internal';
import { smallerPlans } from '@konsul/simulation/internal';
// biome-ignore lint/suspicious/noTsIgnore: the declarations must compile with and without the package.
/** @ts-ignore fast-check is an optional peer. */
import type * as FastCheck from 'fast-check';
import { AgentError } from '../errors.js';
import { FaultDraft, type FaultTargets } from './fault-draft.js';
import { DELAYS_MS, type FaultScript, formatFaultScript } from './fault-script.js';
import {
  DEFAULT_DATACENTERS,
  FEDERATION_RULES,
  type FederationOptions,
  requireArgument,
} from './federation-options.js';
import { BETWEEN_AGENTS, BETWEEN_DATACENTERS, INCIDENTS, type IncidentKind } from './incidents.js';

/** The federation, and the faults that may hit it. */
export interface FaultScriptOptions
  extends Pick<FederationOptions, 'datacenters' | 'serverCount' | 'clientCount' | 'topology'> {
  /** The time that a packet needs between two datacenters. Default: 2, 10, 30 or 80 ms. */
  readonly delayMs?: number;
  /** Default: all kinds for which the federation is large enough. */
  readonly kinds?: readonly IncidentKind[];
  /** A script has at least one incident, and at most so many. Default 5. */
  readonly incidentCountMax?: number;
  /** Incidents begin within this time from the start of the work. Default 5000. */
  readonly spanMs?: number;
}

const KINDS = Object.keys(INCIDENTS) as IncidentKind[];
/**
 * Each script draws from a few kinds only, because faults that are always on hide each other's
 * effects. Source: Groce and others, "Swarm Testing", ISSTA 2012.
 */
const KIND_COUNT = 3;
const SEED_MAX = 2 ** 31 - 1;

const { datacenters, serverCount, clientCount, topology } = FEDERATION_RULES.optional;
const RULES: OptionRules<FaultScriptOptions> = {
  required: {},
  optional: {
    datacenters,
    serverCount,
    clientCount,
    topology,
    delayMs: option.integer(0, 1000),
    kinds: option.rule(
      `a list of one or more of ${KINDS.join(', ')}`,
      (kinds) =>
        Array.isArray(kinds) && kinds.length > 0 && kinds.every((kind) => KINDS.includes(kind)),
    ),
    incidentCountMax: option.integer(1, 1000),
    spanMs: option.integer(0, 86_400_000),
  },
};
const FAST_CHECK = option.rule(
  'the module fast-check, version 3 or later',
  (fc) => typeof (fc as Partial<typeof FastCheck> | undefined)?.Value === 'function',
);

/**
 * An arbitrary of scripts for `runWithFaults`. A failing script shrinks to fewer and shorter faults,
 * and fast-check prints it as a text that `runWithFaults` repeats.
 *
 * @example
 * ```js
 * await fc.assert(fc.property(faultScripts(fc), (script) => runWithFaults(script, work)));
 * ```
 *
 * @param fc - the module `fast-check`, which the agent does not load itself.
 * @throws AgentError `INVALID_CONFIG` for a wrong option, or a kind that needs a larger federation.
 */
export function faultScripts(
  // Only versions before 5 have `Stream`.
  fc: Pick<
    typeof FastCheck,
    'Arbitrary' | ('Stream' & keyof typeof FastCheck) | 'Value' | 'toStringMethod'
  >,
  options: FaultScriptOptions = {},
): FastCheck.Arbitrary<FaultScript> {
  requireArgument('the first argument of faultScripts', fc, FAST_CHECK);
  checkOptions(options, RULES, (problem) => {
    throw new AgentError('INVALID_CONFIG', problem);
  });
  const generate = generatorOf(options);
  type Shrinks = ReturnType<FastCheck.Arbitrary<FaultScript>['shrink']>;
  // Version 5 has no `Stream`, and takes an iterator.
  const { Stream } = fc as { Stream?: new (values: IterableIterator<unknown>) => unknown };

  /** The context holds the texts that were offered for one failure; a second run would tell nothing new. */
  const wrap = (script: FaultScript, offered: Set<string>): FastCheck.Value<FaultScript> => {
    const text = formatFaultScript(script);
    const printable = Object.defineProperties(script, {
      toString: { value: () => text },
      [fc.toStringMethod]: { value: () => `\`\n${text}\`` },
    });
    return new fc.Value(printable, offered);
  };
  function* shrunk(script: FaultScript, offered: Set<string>) {
    for (const faults of smallerPlans(script.faults)) {
      const value = wrap({ ...script, faults }, offered);
      if (offered.has(String(value.value))) continue;
      offered.add(String(value.value));
      yield value;
    }
  }
  return new (class extends fc.Arbitrary<FaultScript> {
    generate(random: FastCheck.Random): FastCheck.Value<FaultScript> {
      return wrap(generate(random.nextInt(0, SEED_MAX)), new Set());
    }
    canShrinkWithoutContext(value: unknown): value is FaultScript {
      return Array.isArray((value as Partial<FaultScript> | undefined)?.faults);
    }
    shrink(script: FaultScript, offered: unknown): Shrinks {
      const values = shrunk(script, offered instanceof Set ? offered : new Set());
      return (Stream === undefined ? values : new Stream(values)) as Shrinks;
    }
  })();
}

function generatorOf(options: FaultScriptOptions): (seed: number) => FaultScript {
  const { datacenters = DEFAULT_DATACENTERS, serverCount = 1, clientCount = 0 } = options;
  const { topology = 'wan', incidentCountMax = 5, spanMs = 5000 } = options;
  const targets = { datacenters, serverCount, clientCount };
  const kinds = options.kinds ?? KINDS.filter((kind) => lackOf(kind, targets) === undefined);
  for (const kind of kinds) {
    const lack = lackOf(kind, targets);
    if (lack !== undefined) throw new AgentError('INVALID_CONFIG', `kinds: ${kind} needs ${lack}`);
  }
  return (seed) => {
    const draft = new FaultDraft(seededRng(seed), targets);
    const delayMs = options.delayMs ?? draft.oneOf(DELAYS_MS);
    const chosen = draft.someOf(kinds, KIND_COUNT);
    const faults = Array.from({ length: draft.between(1, incidentCountMax) }, () =>
      INCIDENTS[draft.oneOf(chosen)](draft, draft.between(0, spanMs)),
    )
      .flat()
      .sort((left, right) => left.atMs - right.atMs);
    return { seed, shape: { topology, serverCount, clientCount, delayMs }, datacenters, faults };
  };
}

function lackOf(kind: IncidentKind, targets: FaultTargets): string | undefined {
  if (targets.datacenters.length > 1) return undefined;
  if (BETWEEN_DATACENTERS.includes(kind)) return 'two datacenters';
  const isAlone = targets.serverCount + targets.clientCount === 1;
  return isAlone && BETWEEN_AGENTS.includes(kind) ? 'two agents' : undefined;
}
