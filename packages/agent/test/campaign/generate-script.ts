import { pick, type Rng, randomBelow, seededRng, shuffle } from '@konsul/runtime';
import type { Fault } from '@konsul/simulation';
import { DATACENTERS, type Script, type Shape, type Step, TOPOLOGIES } from './script.js';
import type { Workload } from './workload.js';

export const SIZES = {
  small: { serverCount: 1, clientCount: 0 },
  large: { serverCount: 3, clientCount: 1 },
} as const;

export type Size = keyof typeof SIZES;

const WORK_MS = 10_000;
const FURTHER_WORKLOAD_COUNTS = [0, 1, 1, 2];
const DELAYS_MS = [2, 10, 30, 80];

/** The choices that one script is made from. */
export class Draft {
  readonly shape: Omit<Shape, 'isFallback'>;
  /** The datacenter that is the primary if all actions so far succeed. */
  primary = 'dc1';
  readonly #rng: Rng;

  constructor(rng: Rng, size: Size) {
    this.#rng = rng;
    this.shape = {
      topology: this.oneOf(TOPOLOGIES),
      ...SIZES[size],
      delayMs: this.oneOf(DELAYS_MS),
    };
  }

  between(min: number, max: number): number {
    return min + randomBelow(this.#rng, max - min + 1);
  }

  oneOf<Item>(items: readonly Item[]): Item {
    return pick(this.#rng, items) as Item;
  }

  someOf<Item>(items: readonly Item[], count: number): Item[] {
    return shuffle(this.#rng, items).slice(0, count);
  }

  serversOf(datacenter: string): string[] {
    return Array.from(
      { length: this.shape.serverCount },
      (_, at) => `${datacenter}-server${at + 1}`,
    );
  }

  server(): string {
    return this.oneOf(DATACENTERS.flatMap((name) => this.serversOf(name)));
  }

  agent(): string {
    const isClient = this.shape.clientCount > 0 && this.between(0, 3) === 0;
    return isClient ? `${this.oneOf(DATACENTERS)}-client1` : this.server();
  }

  /** A secondary, which counts as the primary from then on. */
  nextPrimary(): string {
    this.primary = this.oneOf(othersThan(this.primary));
    return this.primary;
  }
}

/** Makes the steps of one incident that begins at `atMs`. */
type Incident = (draft: Draft, atMs: number) => readonly Step[];

function faultOf(make: (draft: Draft) => Fault): Incident {
  return (draft, atMs) => [faultStep(atMs, draft.between(200, 6000), make(draft))];
}

export function faultStep(atMs: number, durationMs: number, fault: Fault): Step {
  return { atMs, durationMs, action: { type: 'fault', fault } };
}

function othersThan(datacenter: string): string[] {
  return DATACENTERS.filter((name) => name !== datacenter);
}

function isolation(datacenter: string): Fault {
  return { type: 'partition', groups: [[datacenter], othersThan(datacenter)] };
}

function powerFailures(draft: Draft, datacenter: string): Fault[] {
  return draft.serversOf(datacenter).map((node) => ({ type: 'crash', node, how: 'power' }));
}

const incidents: Readonly<Record<string, Incident>> = {
  crash: faultOf((draft) => ({ type: 'crash', node: draft.agent(), how: 'process' })),
  powerFailure: faultOf((draft) => ({ type: 'crash', node: draft.agent(), how: 'power' })),
  pause: faultOf((draft) => ({ type: 'pause', node: draft.agent() })),
  slowDisk: faultOf((draft) => ({ type: 'slow-disk', node: draft.server() })),
  fullDisk: faultOf((draft) => ({
    type: 'disk-error',
    node: draft.server(),
    operation: 'grow',
    code: 'ENOSPC',
  })),
  isolation: faultOf((draft) => isolation(draft.oneOf(DATACENTERS))),
  /** Outlasts the ten seconds after which a rollout gives up on a datacenter. */
  longIsolation: (draft, atMs) => [
    faultStep(atMs, draft.between(13_000, 15_000), isolation(draft.oneOf(DATACENTERS))),
  ],
  cutLink: faultOf((draft) => ({
    type: 'partition',
    groups: draft.someOf(DATACENTERS, 2).map((name) => [name]),
  })),
  oneWayCut: faultOf((draft) => {
    const [from = '', to = ''] = draft.someOf(DATACENTERS, 2);
    return { type: 'block', from: [from], to: [to] };
  }),
  /** The primary writes requests to its log, and crashes before it has answered them. */
  lostAnswers(draft, atMs) {
    const downMs = draft.between(200, 1500);
    return draft
      .serversOf(draft.primary)
      .flatMap((node) => [
        faultStep(atMs, 500, { type: 'slow-disk', node }),
        faultStep(atMs + 400, downMs, { type: 'crash', node, how: 'process' }),
      ]);
  },
  mutedServer: faultOf((draft) => {
    const server = [draft.server()];
    const [from = [], to = []] = draft.someOf([server, DATACENTERS], 2);
    return { type: 'block', from, to };
  }),
  blackout(draft, atMs) {
    const durationMs = draft.between(200, 4000);
    const faults = powerFailures(draft, draft.oneOf(DATACENTERS));
    return faults.map((fault) => faultStep(atMs, durationMs, fault));
  },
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
      ...(how === 'dead' ? [] : [faultStep(atMs, untilMs - atMs, isolation(old))]),
      ...deaths.map((fault) => faultStep(diesAtMs, untilMs - diesAtMs, fault)),
      { atMs: promoteAtMs, durationMs: 0, action },
    ];
  },
};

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
  return { seed, shape: { ...draft.shape, isFallback }, steps: [...work, ...trouble] };
}
