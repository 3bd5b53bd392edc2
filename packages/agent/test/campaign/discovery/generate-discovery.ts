import { seededRng } from '@konsul/runtime';
import { Draft, faultStep } from '../generate-script.js';
import type { Script, Step } from '../script.js';
import { datacenterOf } from './fleet.js';
import { TOKEN_LIFE_MS } from './instance-events.js';
import { CLIENT_COUNT, type Event, INSTANCES, NODES, TARGETS } from './layout.js';
import { BOUNDS_MS } from './promises.js';

const WORK_MS = 8000;

/**
 * Makes the steps of one incident at a client agent, or in its datacenter. A script has at most one
 * incident for each client agent, so that two repairs never work against each other.
 */
type Incident = (draft: Draft, node: string, atMs: number) => readonly Step[];

function eventStep(atMs: number, durationMs: number, event: Event, target: string): Step {
  return { atMs, durationMs, action: { type: 'event', event, target } };
}

/** A target of the event that is the node or instance `place`, or runs on it. */
function targetAt(draft: Draft, event: Event, place: string): string {
  return draft.oneOf(TARGETS[event].filter((target) => target.startsWith(place)));
}

/** An instance dies around the time of a fault, which is when a lost update shows. */
function outage(draft: Draft, place: string, aroundMs: number): Step {
  const event = draft.oneOf(['fail', 'hang'] as const);
  const atMs = Math.max(0, aroundMs + draft.between(-6000, 8000));
  return eventStep(atMs, draft.between(5000, 12_000), event, targetAt(draft, event, place));
}

function crash(draft: Draft, node: string, atMs: number, longestMs: number): Step {
  const how = draft.oneOf(['process', 'power'] as const);
  return faultStep(atMs, draft.between(100, longestMs), { type: 'crash', node, how });
}

function fullDisk(draft: Draft, node: string, atMs: number): Step {
  return faultStep(atMs, draft.between(5000, 15_000), {
    type: 'disk-error',
    node,
    operation: 'grow',
    code: 'ENOSPC',
  });
}

/** One of the events with an outage beside it, and in `restartPercent` of the cases a restart. */
function oneOf(events: readonly Event[], restartPercent = 0): Incident {
  return (draft, node, atMs) => {
    const event = draft.oneOf(events);
    const target = targetAt(draft, event, node);
    const isRestarted = draft.between(1, 100) <= restartPercent;
    return [
      eventStep(atMs, draft.between(12_000, 22_000), event, target),
      outage(draft, target, atMs + (isRestarted ? 8000 : 0)),
      ...(isRestarted ? [crash(draft, node, atMs + draft.between(1000, 6000), 2000)] : []),
    ];
  };
}

/** Adds a failure after the bound of the incident's restart, and lets its event outlast that. */
function withLateFailure(incident: Incident): Incident {
  return (draft, node, atMs) => {
    const [event, ...others] = incident(draft, node, atMs);
    const failure = eventStep(atMs + 13_000, 8000, 'fail', `${node}-http`);
    return [{ ...(event as Step), durationMs: 22_000 }, ...others, failure];
  };
}

/** One step with an outage beside it. */
function single(make: (...given: Parameters<Incident>) => Step): Incident {
  return (draft, node, atMs) => [make(draft, node, atMs), outage(draft, node, atMs)];
}

function serverNear(draft: Draft, node: string): string {
  return draft.oneOf(draft.serversOf(datacenterOf(node)));
}

const COMMON: readonly Incident[] = [
  oneOf(['delete-token'], 30),
  oneOf(['revoke-rights'], 30),
  oneOf(['damage-service', 'damage-check', 'forbid-check'], 20),
  withLateFailure(oneOf(['negative-timeout'], 100)),
  oneOf(['clone', 'clone-with-name']),
  oneOf(['stop'], 30),
  oneOf(['reload', 'leave']),
  single((draft, node, atMs) => crash(draft, node, atMs, 30_000)),
  single(fullDisk),
  single((draft, node, atMs) => ({
    atMs,
    durationMs: draft.between(2000, 20_000),
    action: { type: 'restore', datacenter: datacenterOf(node) },
  })),
];

/** These have long bounds, so their runs cost more. */
const RARE: readonly Incident[] = [
  oneOf(['cut-port', 'delete-all-tokens'], 20),
  (draft, node, atMs) => [
    eventStep(
      atMs,
      BOUNDS_MS.report + 3000,
      draft.oneOf(['cut-port', 'delete-all-tokens'] as const),
      node,
    ),
    eventStep(atMs + 2000, BOUNDS_MS.report + 8000, 'fail', targetAt(draft, 'fail', node)),
  ],
  (draft, node) => {
    const target = targetAt(draft, 'expire-token', node);
    return [eventStep(0, 20_000, 'expire-token', target), outage(draft, target, TOKEN_LIFE_MS)];
  },
  single((draft, node, atMs) => crash(draft, serverNear(draft, node), atMs, 10_000)),
  single((draft, node, atMs) => fullDisk(draft, serverNear(draft, node), atMs)),
  single((draft, _, atMs) =>
    faultStep(atMs, draft.between(2000, 12_000), { type: 'partition', groups: [['dc1'], ['dc2']] }),
  ),
];

/**
 * Limits of the servers. They refuse the repairs of other incidents, and the writes and reads of each
 * other, so a script that has them has one in each datacenter and no other incident.
 */
const LIMITS: readonly Incident[] = [
  oneOf(['full-heap']),
  oneOf(['rate-limit']),
  (draft, node, atMs) => [
    eventStep(0, atMs + 25_000, 'long-list', node),
    ...oneOf(['stop', 'leave'])(draft, node, atMs + 3000),
  ],
];

function hasLimits(seed: number): boolean {
  return seed % 6 === 0;
}

/** A fault that only callers notice. It has a service of its own, so it runs beside the incidents. */
function callerFault(draft: Draft): Step {
  const event = draft.oneOf(['redirect', 'loopback', 'no-dns-token'] as const);
  return eventStep(
    draft.between(0, WORK_MS),
    draft.between(5000, 12_000),
    event,
    draft.oneOf(NODES),
  );
}

function incidentsOf(draft: Draft, seed: number): readonly Step[] {
  if (hasLimits(seed)) {
    return ['dc1', 'dc2'].flatMap((datacenter) => {
      const node = targetAt(draft, 'reload', datacenter);
      return draft.oneOf(LIMITS)(draft, node, draft.between(0, WORK_MS));
    });
  }
  return draft.someOf(NODES, draft.between(2, NODES.length)).flatMap((node) => {
    const incident = draft.oneOf(draft.between(1, 4) === 1 ? RARE : COMMON);
    return incident(draft, node, draft.between(0, WORK_MS));
  });
}

export function generateDiscovery(seed: number): Script {
  const draft = new Draft(seededRng(seed), seed % 8 === 0 ? 'large' : 'small');
  const incidents = incidentsOf(draft, seed);
  const outages = draft
    .someOf(INSTANCES, 3)
    .map(({ id }) => outage(draft, id, draft.between(0, WORK_MS)));
  const ofCallers = hasLimits(seed) ? [] : [callerFault(draft)];
  return {
    seed,
    shape: { ...draft.shape, clientCount: CLIENT_COUNT, isFallback: false, isDiscovery: true },
    steps: [...incidents, ...outages, ...ofCallers].sort((one, other) => one.atMs - other.atMs),
  };
}
