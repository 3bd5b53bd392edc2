import { seededRng } from '@konsul/runtime';
import { randomRatio } from '@konsul/runtime/core';
import type { Topology } from '../../../src/testing/federation-options.js';
import { chooser } from '../story-run.js';

/** The procedures in which servers start without data have the most variants, and get more turns. */
const TURNS = [
  'primary-with-unchanged-files',
  'most-servers',
  'all-servers',
  'lost-primary',
  'primary-with-unchanged-files',
  'returning-primary',
  'all-servers',
  'two-primaries',
  'primary-with-unchanged-files',
  'another-name',
  'cut-off',
] as const;

const PAUSE_COUNT = 8;
/** Most of the agent's timers end within a minute, so short pauses differ more than long ones. */
const PAUSE_BOUNDS_MS = [2000, 2000, 20_000, 20_000, 40_000, 100_000, 600_000];

/** All choices of a seed. As in the runbooks, dc1 is the primary, and dc2 takes its place. */
export interface Disaster {
  readonly seed: number;
  readonly procedure: (typeof TURNS)[number];
  readonly topology: Topology;
  readonly datacenters: readonly string[];
  /** The datacenter that the disaster hits; never dc2. */
  readonly datacenter: string;
  readonly serverCount: number;
  readonly clientCount: number;
  readonly hasElections: boolean;
  readonly hasBackup: boolean;
  /** Whether dc2 is promoted before a primary with unchanged files starts. */
  readonly promotes: boolean;
  /** Whether new servers have the addresses of the lost ones. */
  readonly keepsAddresses: boolean;
  readonly keepsNodeNames: boolean;
  /** The operator's pauses between steps, which repeat if there are more steps. */
  readonly pausesMs: readonly number[];
}

export function drawDisaster(seed: number): Disaster {
  const rng = seededRng(seed);
  const oneOf = chooser(rng);
  const procedure = TURNS[seed % TURNS.length] ?? 'all-servers';
  // Without its hub a site reaches nobody, so a hub must come back.
  const isGoneForGood = procedure === 'lost-primary' || procedure === 'another-name';
  const topology = isGoneForGood ? oneOf('wan', 'areas') : oneOf('wan', 'areas', 'hub');
  const mayHitSecondary = procedure === 'most-servers' || procedure === 'all-servers';
  const hitsSecondary = procedure === 'cut-off' || (mayHitSecondary && oneOf(false, true));
  const serverCount = procedure === 'most-servers' ? 3 : oneOf(1, 1, 1, 1, 3);
  const hasThird = hitsSecondary || serverCount === 1;
  return {
    seed,
    procedure,
    topology,
    datacenters: hasThird ? ['dc1', 'dc2', 'dc3'] : ['dc1', 'dc2'],
    datacenter: hitsSecondary ? 'dc3' : 'dc1',
    serverCount,
    clientCount: procedure === 'all-servers' ? oneOf(0, 1) : 0,
    hasElections: hasThird && topology !== 'hub' && oneOf(false, false, true),
    hasBackup: oneOf(true, true, true, false),
    promotes: oneOf(false, true),
    keepsAddresses: oneOf(true, true, false),
    keepsNodeNames: oneOf(true, false),
    pausesMs: Array.from({ length: PAUSE_COUNT }, () =>
      Math.round(randomRatio(rng) * oneOf(...PAUSE_BOUNDS_MS)),
    ),
  };
}
