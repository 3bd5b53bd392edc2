import { type Rng, seededRng } from '@konsul/runtime';
import type { Fault } from '@konsul/simulation';
import { FaultDraft } from '../../src/testing/fault-draft.js';
import { DELAYS_MS } from '../../src/testing/fault-script.js';
import { TOPOLOGIES } from '../../src/testing/federation-options.js';
import {
  INCIDENTS,
  type IncidentKind,
  isolation,
  powerFailures,
} from '../../src/testing/incidents.js';
import { DATACENTERS, LOSSES_OF_ONE, type Script, type Shape, type Step } from './script.js';
import type { Workload } from './workload.js';

export const SIZES = {
  small: { serverCount: 1, clientCount: 0 },
  large: { serverCount: 3, clientCount: 1 },
} as const;

export type Size = keyof typeof SIZES;

const WORK_MS = 10_000;
const FURTHER_WORKLOAD_COUNTS = [0, 1, 1, 2];

/** The choices that one script is made from. */
export class Draft extends FaultDraft {
  readonly shape: Omit<Shape, 'isFallback'>;

  constructor(rng: Rng, size: Size) {
    super(rng, { datacenters: DATACENTERS, ...SIZES[size] });
    this.shape = {
      topology: this.oneOf(TOPOLOGIES),
      ...SIZES[size],
      delayMs: this.oneOf(DELAYS_MS),
    };
  }

  /** A secondary, which counts as the primary from then on. */
  nextPrimary(): string {
    this.primary = this.oneOf(this.othersThan(this.primary));
    return this.primary;
  }
}

/** Makes the steps of one incident that begins at `atMs`. */
type Incident = (draft: Draft, atMs: number) => readonly Step[];

export function faultStep(atMs: number, durationMs: number, fault: Fault): Step {
  return { atMs, durationMs, action: { type: 'fault', fault } };
}

/** A seed chooses by position, so a change of this list changes the scripts of all seeds. */
const KINDS: readonly IncidentKind[] = [
  'crash',
  'powerFailure',
  'pause',
  'slowDisk',
  'fullDisk',
  'isolation',
  'longIsolation',
  'cutLink',
  'oneWayCut',
  'lostAnswers',
  'mutedServer',
  'blackout',
];

function stepsOf(kind: IncidentKind): Incident {
  return (draft, atMs) =>
    INCIDENTS[kind](draft, atMs).map((one) => faultStep(one.atMs, one.durationMs, one.fault));
}

const incidents: Readonly<Record<string, Incident>> = {
  ...Object.fromEntries(KINDS.map((kind) => [kind, stepsOf(kind)])),
  switch: (draft, atMs) => [
    { atMs, durationMs: 0, action: { type: 'switch', datacenter: draft.nextPrimary() } },
  ],
  restore(draft, atMs) {
    const action = { type: 'restore', datacenter: draft.oneOf(DATACENTERS) } as const;
    return [{ atMs, durationMs: draft.between(500, 3000), action }];
  },
  /** The primary is cut off, dies, or both in turn. It returns after another was promoted. */
  promotion(draft, atMs) {
    const old = draft.primary;
    const promoteAtMs = atMs + draft.between(300, 2000);
    const untilMs = promoteAtMs + draft.between(2500, 6000);
    const how = draft.oneOf(['cut', 'cut', 'dead', 'both']);
    const diesAtMs = how === 'dead' ? atMs : promoteAtMs;
    const deaths = how === 'cut' ? [] : powerFailures(draft, old);
    const action = { type: 'promote', datacenter: draft.nextPrimary() } as const;
    return [
      ...(how === 'dead' ? [] : [faultStep(atMs, untilMs - atMs, isolation(draft, old))]),
      ...deaths.map((fault) => faultStep(diesAtMs, untilMs - diesAtMs, fault)),
      { atMs: promoteAtMs, durationMs: 0, action },
    ];
  },
};

/** One server of three is out of service for twice the time within which its callers must move. */
function lossOfOne(draft: Draft): Step {
  const loss = draft.oneOf(LOSSES_OF_ONE);
  const follower = `follower${draft.between(1, 2)}`;
  const role = loss === 'cut-from-leader' ? follower : draft.oneOf(['leader', follower]);
  const server = `${draft.oneOf([draft.datacenters[0], draft.oneOf(DATACENTERS)])}-${role}`;
  const action = { type: 'minority', loss, server } as const;
  return { atMs: draft.between(0, 3000), durationMs: draft.between(9000, 12_000), action };
}

/** Incidents that move or replace global data. They are few among all, but hide the most bugs. */
const OPERATIONS = ['switch', 'restore', 'promotion', 'promotion'];

/**
 * The script of a seed. Each seed uses only a few workloads and kinds of incidents, and some use no
 * incident at all, because features that are always on hide each other's bugs.
 *
 * Source: Groce and others, "Swarm Testing", ISSTA 2012.
 */
export function generateScript(
  seed: number,
  size: Size,
  workloads: readonly Pick<Workload, 'name' | 'allowsFallback'>[],
): Script {
  const draft = new Draft(seededRng(seed), size);
  // Consecutive seeds take turns with the first workload, so that a few seeds cover all of them.
  const first = workloads.filter((_, at) => at === seed % workloads.length);
  const more = draft.someOf(workloads, draft.oneOf(FURTHER_WORKLOAD_COUNTS));
  const chosen = [...new Set([...first, ...more])];
  const work = chosen.map(
    ({ name }): Step => ({ atMs: 0, durationMs: WORK_MS, action: { type: 'workload', name } }),
  );
  const kinds = [...draft.someOf(Object.keys(incidents), 3), ...draft.someOf(OPERATIONS, 1)];
  const trouble = Array.from({ length: draft.between(0, 5) }, () =>
    draft.between(300, WORK_MS - 3000),
  )
    .sort((left, right) => left - right)
    .flatMap((atMs) => incidents[draft.oneOf(kinds)]?.(draft, atMs) ?? [])
    .sort((left, right) => left.atMs - right.atMs);
  const isFallback =
    chosen.every(({ allowsFallback }) => allowsFallback) && draft.between(0, 2) === 0;
  const shape = { ...draft.shape, isFallback };
  const kind = size === 'large' ? draft.oneOf(['alone', 'mixed', 'none', 'links']) : 'none';
  if (kind === 'none') return { seed, shape, steps: [...work, ...trouble] };
  if (kind === 'links') {
    const action = { type: 'cut-and-kill', datacenter: draft.oneOf(DATACENTERS) } as const;
    return { seed, shape, steps: [...work, { atMs: 0, durationMs: 0, action }] };
  }
  // The bounds for the loss of a minority are judged only while nothing else goes wrong.
  const all = [lossOfOne(draft), ...(kind === 'alone' ? [] : trouble)];
  return { seed, shape, steps: [...work, ...all.sort((left, right) => left.atMs - right.atMs)] };
}
