import { seededRng } from '@konsul/runtime';
import type { Fault } from '@konsul/simulation';
import { Draft, faultStep } from '../generate-script.js';
import {
  datacentersOf,
  type Operation,
  type Part,
  type Script,
  type Step,
  type Trigger,
} from '../script.js';
import type { Workload } from '../workload.js';
import { RATE_ERROR_MAX } from './observer.js';
import { FAILOVER_MS, FILLING_MS } from './times.js';

const WORK_MS = 12_000;
/** Most runs are small, because a run's cost grows with the square of its servers. */
const THREE: readonly Part[] = ['voter', 'voter', 'voter'];
const WITNESSED: readonly Part[] = ['voter', 'voter', 'witness'];
const LAYOUTS: readonly (readonly [parts: readonly Part[], serverCount: number])[] = [
  ...Array.from({ length: 9 }, () => [THREE, 1] as const),
  ...Array.from({ length: 4 }, () => [WITNESSED, 1] as const),
  [['voter', 'voter', 'voter', 'member'], 1],
  [['voter', 'member', 'witness', 'voter'], 1],
  [['voter', 'voter', 'voter', 'voter'], 1],
  [['voter', 'voter', 'voter', 'voter', 'voter'], 1],
  [['voter', 'voter', 'witness', 'voter', 'voter'], 1],
  [THREE, 3],
  [WITNESSED, 3],
];
/** Three datacenters survive no loss once a link is missing, so most of these have more. */
const SPARSE_LAYOUTS: typeof LAYOUTS = [
  [WITNESSED, 1],
  ...LAYOUTS.filter(([parts]) => parts.length > 3),
];

/** The choices of one incident, which begins at `atMs`. */
interface Choices {
  readonly draft: Draft;
  readonly atMs: number;
  readonly all: readonly string[];
  /** A random datacenter, which is the primary every second time. */
  readonly victim: string;
  readonly secondary: string;
  /** Half of these times outlast a lease and an election. */
  readonly durationMs: number;
}

type Incident = (choices: Choices) => readonly Step[];

const faultsOf =
  (make: (choices: Choices) => Fault | readonly Fault[]): Incident =>
  (choices) =>
    [make(choices)].flat().map((fault) => faultStep(choices.atMs, choices.durationMs, fault));

const isolation = (name: string, all: readonly string[]): Fault => ({
  type: 'partition',
  groups: [[name], all],
});

const loss = (node: string): Fault => ({ type: 'crash', node, how: 'power' });

const fullDisk = (node: string): Fault => ({
  type: 'disk-error',
  node,
  operation: 'grow',
  code: 'ENOSPC',
});

const at = (trigger: Trigger, step: Step): Step => ({ ...step, trigger });

const operation = (type: Operation, datacenter: string, atMs: number, durationMs = 0): Step => ({
  atMs,
  durationMs,
  action: { type, datacenter },
});

const faults: Readonly<Record<string, Incident>> = {
  lost: faultsOf(({ victim }) => loss(victim)),
  cutOff: faultsOf(({ victim, all }) => isolation(victim, all)),
  paused: faultsOf(({ victim }) => ({ type: 'pause', node: victim })),
  cutLink: faultsOf(({ secondary }) => ({ type: 'partition', groups: [['primary'], [secondary]] })),
  split: faultsOf(({ secondary, all }) => ({
    type: 'partition',
    groups: [['primary', secondary], all],
  })),
  oneWay: faultsOf(({ draft, secondary }) => {
    const [from = [], to = []] = draft.someOf(
      [['primary'], [draft.oneOf([secondary, 'secondaries'])]],
      2,
    );
    return { type: 'block', from, to };
  }),
  lossyLinks: faultsOf(({ draft }) => ({
    type: 'links',
    from: 'primary',
    to: 'secondaries',
    link: { lossRatio: draft.oneOf([0.1, 0.3]) },
  })),
  farSecondary: faultsOf(({ secondary }) => ({
    type: 'links',
    from: 'primary',
    to: secondary,
    link: { latency: { type: 'fixed', ms: 400 } },
  })),
  leader: faultsOf(({ draft, victim, all }) => {
    const node = `${victim}-leader`;
    return draft.oneOf<Fault>([
      { type: 'crash', node, how: 'process' },
      { type: 'pause', node },
      isolation(node, all),
      { type: 'partition', groups: [[node], [victim]] },
    ]);
  }),
  slowDisk: faultsOf(({ victim }) => ({ type: 'slow-disk', node: victim })),
  fullDisk: faultsOf(({ victim }) => fullDisk(victim)),
  powerCut: ({ draft, atMs, all }) =>
    all.map((name) => faultStep(atMs, draft.between(200, 5000), loss(name))),
  /** The primary's lease lasts as long as it can, and that of the voters as short. */
  clockRates: faultsOf(({ all }) => [
    { type: 'clock-rate', node: 'primary', rate: 1 - RATE_ERROR_MAX },
    { type: 'clock-rate', node: 'secondaries', rate: 1 + RATE_ERROR_MAX },
    isolation('primary', all),
  ]),
  /** The primary is cut off, or its machine suspended, while its clock almost stands still. */
  stoppedClock({ draft, atMs, all }) {
    const durationMs = draft.between(6000, 9000);
    const pause: Fault = { type: 'pause', node: 'primary' };
    return [
      faultStep(atMs, durationMs, { type: 'clock-rate', node: 'primary', rate: 0.01 }),
      faultStep(atMs, durationMs + 1500, isolation('primary', all)),
      ...(draft.between(0, 1) === 0 ? [] : [faultStep(atMs, durationMs, pause)]),
    ];
  },
  /** One voter misses much data, and is needed for an election as soon as it is back. */
  largeCatchUp: ({ draft, atMs, secondary, all }) => [
    faultStep(atMs, 2500, isolation(secondary, all)),
    { atMs: atMs + 100, durationMs: 0, action: { type: 'workload', name: 'bulk' } },
    faultStep(atMs + draft.between(2000, 3200), 8000, loss('primary')),
  ],
};

const operations: Readonly<Record<string, Incident>> = {
  switch: ({ atMs, secondary }) => [operation('switch', secondary, atMs)],
  promote: ({ atMs, secondary }) => [operation('promote', secondary, atMs)],
  restore: ({ atMs, victim, durationMs }) => [operation('restore', victim, atMs, durationMs >> 1)],
  remove: ({ atMs, secondary, durationMs }) => [
    operation('remove', secondary, atMs, durationMs >> 1),
  ],
  disable: ({ atMs, victim, durationMs }) => [operation('disable', victim, atMs, durationMs)],
  /** Only the WAN pool finds a datacenter that has lost its areas. */
  empty: ({ draft, atMs, victim, durationMs }) => [
    operation(draft.shape.topology === 'wan' ? 'empty' : 'restore', victim, atMs, durationMs >> 1),
  ],
};

/** The primary is lost at the instant of an answer, and for longer than an election takes. */
const atAnswers: readonly Incident[] = [
  ...(['durable', 'durable', 'write', 'revocation'] as const).map(
    (trigger): Incident =>
      ({ draft, atMs, all }) => {
        const fault = draft.oneOf([loss('primary'), isolation('primary', all)]);
        return [at(trigger, faultStep(atMs, draft.between(6000, 9000), fault))];
      },
  ),
  ({ draft, atMs, secondary }) => [
    at(
      'operation',
      faultStep(atMs, draft.between(6000, 9000), loss(draft.oneOf(['primary', secondary]))),
    ),
    operation(draft.oneOf(['switch', 'remove']), secondary, atMs + 1),
  ],
  ({ draft, atMs }) => [
    at(
      'durable',
      operation(
        draft.shape.topology === 'wan' ? 'empty' : 'restore',
        'primary',
        atMs,
        draft.between(0, 7000),
      ),
    ),
  ],
];

/** The guide's time for a failover is judged only while nothing else goes wrong. */
const longLoss: Incident = ({ draft, atMs, all }) => {
  const pause: Fault = { type: 'pause', node: 'primary' };
  const fault = draft.oneOf([
    loss('primary'),
    isolation('primary', all),
    pause,
    fullDisk('primary'),
  ]);
  return [faultStep(atMs, FILLING_MS + FAILOVER_MS, fault)];
};

/** The links last until a loss has been promised, and has had the time to be survived. */
const TOPOLOGY_MS = 46_000;

/** Any pairs of datacenters lack an area, or have a firewall between them, and any may relay. */
const anyTopology: Incident = ({ draft, atMs, all }) => {
  const pairs = all.flatMap((one, place) => all.slice(place + 1).map((other) => [one, other]));
  const missing = draft.someOf(pairs, draft.between(1, Math.ceil(pairs.length / 3)));
  const hasAreas = draft.shape.topology === 'areas';
  const walled = missing.filter(() => !hasAreas || draft.between(0, 2) === 0);
  const areas = pairs.filter((pair) => walled.includes(pair) || !missing.includes(pair));
  const relays = draft.someOf(all, draft.between(0, 2)).map((name) => `${name}*`);
  const layout = [...areas.map((pair) => pair.join('-')), ...relays].join() || 'none';
  const topology: Step = { atMs, durationMs: TOPOLOGY_MS, action: { type: 'topology', layout } };
  const firewalls = walled.map((pair) =>
    faultStep(atMs, TOPOLOGY_MS, { type: 'partition', groups: pair.map((name) => [name]) }),
  );
  const lose = operation('lose', 'primary', atMs + 100, 15_000);
  return [...(hasAreas ? [topology] : []), ...firewalls, lose];
};

/** The primary is lost as soon as it counts a voter that has just joined. */
const newVoter: Incident = ({ draft, atMs, secondary }) => [
  operation('remove', secondary, atMs, draft.between(1000, 9000)),
  operation('lose', 'primary', atMs + 500, 30_000),
];

const force: Incident = ({ atMs, all }) => [
  faultStep(atMs, 22_000, isolation('secondary1', all)),
  operation('force', 'secondary1', atMs + 500),
];

/** The script of a seed, for datacenters that elect their primary. Like `generateScript`, a swarm. */
export function generateElections(
  seed: number,
  workloads: readonly Pick<Workload, 'name'>[],
): Script {
  const draft = new Draft(seededRng(seed), 'small');
  // These are judged only while nothing else goes wrong.
  const single = [longLoss, anyTopology, anyTopology, newVoter][draft.between(0, 10)];
  const [parts, serverCount] = draft.oneOf(single === anyTopology ? SPARSE_LAYOUTS : LAYOUTS);
  const all = datacentersOf({ parts });
  const kinds = [
    ...draft.someOf(Object.values(faults), 3),
    ...draft.someOf(Object.values(operations), 2),
    ...draft.someOf(atAnswers, 2),
  ];
  const incidents =
    single !== undefined
      ? [single]
      : Array.from({ length: draft.between(2, 5) }, () => draft.oneOf(kinds));
  // A promotion without a majority voids most promises, so few runs have one.
  if (draft.between(0, 29) === 0) incidents.push(force);
  const trouble = incidents.flatMap((incident) => {
    const secondary = `secondary${draft.between(1, all.length - 1)}`;
    const victim = draft.oneOf(['primary', secondary]);
    const [atMs, durationMs] = [draft.between(300, WORK_MS - 4000), draft.between(1000, 9000)];
    return incident({ draft, atMs, all, victim, secondary, durationMs });
  });
  // Consecutive seeds take turns with the second workload, so that a few seeds cover all of them.
  const second = workloads.filter((_, place) => place === seed % workloads.length);
  const chosen = [...second, ...draft.someOf(workloads, draft.between(0, 1))];
  const work = [...new Set(['writes', ...chosen.map(({ name }) => name)])].map(
    (name): Step => ({ atMs: 0, durationMs: WORK_MS, action: { type: 'workload', name } }),
  );
  // Only asynchronous writes can be lost, so every second run keeps the judges of such losses busy.
  const writes = draft.between(0, 1) === 0 ? ({ isAsynchronous: true } as const) : {};
  return {
    seed,
    shape: { ...draft.shape, serverCount, isFallback: false, parts, ...writes },
    steps: [...work, ...trouble.sort((left, right) => left.atMs - right.atMs)],
  };
}
