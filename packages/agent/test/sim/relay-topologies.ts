import { readFileSync } from 'node:fs';
import { randomBetween } from '@konsul/runtime/core';
import { type Rng, randomBelow } from '@konsul/runtime/internal';
import type { Link } from './relay-network.js';
import type { RelayPolicy } from './relay-oracle.js';

/** Datacenters, the links between them, and the calls that each one relays. */
export interface Topology {
  readonly names: readonly string[];
  readonly links: readonly Link[];
  readonly mayRelay: RelayPolicy;
}

const ROUND_TRIPS = new URL(
  '../../../../bench/experiments/data/rtt-ibm-inter-region-ms.csv',
  import.meta.url,
);

/** Links between cloud regions. `a-b-c` stands for a link from a to b and one from b to c. */
const MEASURED_LINKS = {
  chain: ['sydney-tokyo-dallas-washington-london-frankfurt-mumbai'],
  tree: [
    'washington-london-frankfurt-mumbai-chennai',
    'washington-dallas-tokyo-sydney',
    'washington-toronto-montreal',
    'london-madrid',
  ],
  thirteen: [
    'dallas-washington-london-frankfurt-mumbai-chennai-tokyo-dallas',
    'dallas-toronto-montreal-washington',
    'montreal-london-madrid-frankfurt',
    'dallas-sao-madrid',
    'tokyo-osaka-sydney-chennai',
  ],
} as const;

export type MeasuredShape = keyof typeof MEASURED_LINKS;

/**
 * Datacenters in cloud regions, with the round trips that were measured between these regions. Each
 * is named by the first word of its city. Relays pass on every call, except calls to Mumbai that
 * come from London.
 */
export function measuredTopology(shape: MeasuredShape): Topology {
  const rows = readFileSync(ROUND_TRIPS, 'utf8').trim().toLowerCase().split('\n');
  const [head = [], ...cells] = rows.map((row) => row.split(','));
  const regions = head.slice(1).map((city) => city.split(' ')[0]);
  const roundTripMs = (from: string, to: string): number =>
    Number(cells[regions.indexOf(from)]?.[regions.indexOf(to) + 1]);
  const links = MEASURED_LINKS[shape].flatMap((line): Link[] => {
    const names = line.split('-');
    return names.slice(1).map((to, at) => {
      const from = names[at] as string;
      return { ends: [from, to], latencyMs: roundTripMs(from, to) / 2, cut: undefined };
    });
  });
  return {
    names: [...new Set(links.flatMap(({ ends }) => ends))],
    links,
    mayRelay: (_relay, neighbour, target) => neighbour !== 'london' || target !== 'mumbai',
  };
}

/** Draws 4 to 13 datacenters with random links and policies. */
export function drawTopology(rng: Rng): Topology {
  const names = Array.from({ length: 4 + randomBelow(rng, 10) }, (_, at) => `d${at}`);
  return { names, links: drawLinks(rng, names), mayRelay: drawPolicy(rng, names) };
}

/** A chain or another tree, which connects all datacenters, and some further links. */
function drawLinks(rng: Rng, names: readonly string[]): readonly Link[] {
  const links = new Map<string, Link>();
  const add = (one: string, other: string): void => {
    const ends = [one, other].sort() as [string, string];
    if (one === other || links.has(ends.join())) return;
    links.set(ends.join(), { ends, latencyMs: randomBetween(rng, 1, 60), cut: undefined });
  };
  const isChain = randomBelow(rng, 4) === 0;
  for (const [at, name] of names.entries()) {
    if (at > 0) add(name, names[isChain ? at - 1 : randomBelow(rng, at)] as string);
  }
  const moreCount = randomBelow(rng, isChain ? 2 : names.length);
  for (let count = 0; count < moreCount; count += 1) {
    const [one, other] = [0, 0].map(() => names[randomBelow(rng, names.length)] as string);
    add(one as string, other as string);
  }
  return [...links.values()];
}

/** Draws a relay policy. In some runs it allows all calls, in others only some of them. */
function drawPolicy(rng: Rng, names: readonly string[]): RelayPolicy {
  const percent = [100, 100, 70, 40][randomBelow(rng, 4)] as number;
  const forbidden = new Set<string>();
  for (const relay of names) {
    for (const neighbour of names) {
      for (const target of names) {
        if (randomBelow(rng, 100) >= percent) forbidden.add(`${relay} ${neighbour} ${target}`);
      }
    }
  }
  return (relay, neighbour, target) => !forbidden.has(`${relay} ${neighbour} ${target}`);
}
