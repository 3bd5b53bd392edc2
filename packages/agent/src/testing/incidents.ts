import type { Fault, PlannedFault } from '@konsul/simulation';
import type { FaultDraft } from './fault-draft.js';

/** A kind of incident in a federation. The guide "Test an application" describes each. */
export type IncidentKind =
  | 'crash'
  | 'powerFailure'
  | 'pause'
  | 'slowDisk'
  | 'fullDisk'
  | 'isolation'
  | 'longIsolation'
  | 'cutLink'
  | 'oneWayCut'
  | 'lostAnswers'
  | 'mutedServer'
  | 'blackout'
  | 'isolatedServer'
  | 'slowLink';

/** Makes the faults of one incident that begins at `atMs`. A datacenter stands for its agents. */
export type Incident = (draft: FaultDraft, atMs: number) => readonly PlannedFault[];

function faultOf(make: (draft: FaultDraft) => Fault): Incident {
  return (draft, atMs) => [{ atMs, durationMs: draft.between(200, 6000), fault: make(draft) }];
}

/** Cuts a datacenter off from all others. */
export function isolation(draft: FaultDraft, datacenter: string): Fault {
  return { type: 'partition', groups: [[datacenter], draft.othersThan(datacenter)] };
}

/** Cuts the power of all servers of a datacenter. */
export function powerFailures(draft: FaultDraft, datacenter: string): Fault[] {
  return draft.serversOf(datacenter).map((node) => ({ type: 'crash', node, how: 'power' }));
}

/** The order of the choices in each incident is part of the meaning of a seed. */
export const INCIDENTS: Readonly<Record<IncidentKind, Incident>> = {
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
  isolation: faultOf((draft) => isolation(draft, draft.oneOf(draft.datacenters))),
  /** Outlasts the ten seconds after which a rollout gives up on a datacenter. */
  longIsolation: (draft, atMs) => [
    {
      atMs,
      durationMs: draft.between(13_000, 15_000),
      fault: isolation(draft, draft.oneOf(draft.datacenters)),
    },
  ],
  cutLink: faultOf((draft) => ({
    type: 'partition',
    groups: draft.someOf(draft.datacenters, 2).map((name) => [name]),
  })),
  oneWayCut: faultOf((draft) => {
    const [from = '', to = ''] = draft.someOf(draft.datacenters, 2);
    return { type: 'block', from: [from], to: [to] };
  }),
  /** The primary writes requests to its log, and crashes before it has answered them. */
  lostAnswers(draft, atMs) {
    const downMs = draft.between(200, 1500);
    return draft.serversOf(draft.primary).flatMap((node): PlannedFault[] => [
      { atMs, durationMs: 500, fault: { type: 'slow-disk', node } },
      { atMs: atMs + 400, durationMs: downMs, fault: { type: 'crash', node, how: 'process' } },
    ]);
  },
  mutedServer: faultOf((draft) => {
    const server = [draft.server()];
    const [from = [], to = []] = draft.someOf([server, draft.datacenters], 2);
    return { type: 'block', from, to };
  }),
  blackout(draft, atMs) {
    const durationMs = draft.between(200, 4000);
    const faults = powerFailures(draft, draft.oneOf(draft.datacenters));
    return faults.map((fault) => ({ atMs, durationMs, fault }));
  },
  isolatedServer: faultOf((draft) => {
    const datacenter = draft.oneOf(draft.datacenters);
    const server = draft.oneOf(draft.serversOf(datacenter));
    const neighbours = draft.agentsOf(datacenter).filter((name) => name !== server);
    const others = [...neighbours, ...draft.othersThan(datacenter)];
    return { type: 'partition', groups: [[server], others] };
  }),
  slowLink: faultOf((draft) => {
    const [from = '', to = ''] = draft.someOf(draft.datacenters, 2);
    const latency = { type: 'fixed', ms: draft.between(200, 2000) } as const;
    return { type: 'links', from, to, link: { latency } };
  }),
};

/** These kinds need two datacenters. */
export const BETWEEN_DATACENTERS: readonly IncidentKind[] = [
  'isolation',
  'longIsolation',
  'cutLink',
  'oneWayCut',
  'slowLink',
];

/** These kinds need two agents. */
export const BETWEEN_AGENTS: readonly IncidentKind[] = ['mutedServer', 'isolatedServer'];
