import { randomBelow, seededRng } from '@konsul/runtime/internal';
import { chooser } from '../story-run.js';

export type ServerFault = 'cut follower' | 'cut leader' | 'rolling restart' | 'removed server';
export type FleetFault = 'dead fleet' | 'dead service' | 'failed balancer' | 'cut-off service';
/** The registration that arrives while the ingress is down. */
export type Arrival = 'repetition' | 'new id' | 'new service';

/** Three faults that overlap. Each begins after its delay. */
export interface Round {
  readonly servers: { readonly fault: ServerFault; readonly delayMs: number };
  readonly fleet: { readonly fault: FleetFault; readonly delayMs: number };
  readonly ingress: {
    readonly arrival: Arrival;
    readonly downMs: number;
    readonly delayMs: number;
  };
}

/** All choices of a seed. */
export interface SafeguardsStory {
  readonly seed: number;
  readonly acl: boolean;
  /** In TCP mode, the load balancer chooses a server only for a new connection. */
  readonly mode: 'tcp' | 'http';
  readonly limit: 'instances' | 'probes';
  readonly crashLoopCount: number;
  readonly ingressCheck: 'http' | 'tcp';
  readonly rounds: readonly Round[];
}

export function drawSafeguards(seed: number): SafeguardsStory {
  const rng = seededRng(seed);
  const oneOf = chooser(rng);
  const round = (servers: ServerFault, fleet: FleetFault): Round => ({
    servers: { fault: servers, delayMs: randomBelow(rng, 30_000) },
    fleet: { fault: fleet, delayMs: randomBelow(rng, 15_000) },
    ingress: {
      arrival: oneOf('repetition', 'new id', 'new service'),
      downMs: oneOf(25_000, 45_000, 90_000),
      delayMs: randomBelow(rng, 10_000),
    },
  });
  // An election or a held expiry in the first round would keep the first crashes from being hidden.
  const first = round('cut follower', oneOf('cut-off service', 'dead service'));
  const second = round(
    oneOf('cut follower', 'cut leader', 'rolling restart', 'rolling restart', 'removed server'),
    oneOf('dead fleet', 'dead fleet', 'dead fleet', 'failed balancer'),
  );
  return {
    seed,
    acl: oneOf(true, false),
    mode: oneOf('tcp', 'tcp', 'http'),
    limit: oneOf('instances', 'instances', 'probes'),
    crashLoopCount: oneOf(1, 1, 3),
    ingressCheck: oneOf('http', 'http', 'tcp'),
    rounds: [first, second],
  };
}
