import { seededRng } from '@konsul/runtime';
import type { Topology } from '../../../src/testing/federation-options.js';
import { chooser } from '../story-run.js';

const KINDS = [
  'duplicate',
  'isolated',
  'recovery',
  'return',
  'cut-off-drill',
  'old-server',
  'lab',
  'staging',
  'two-restores',
  'late-recovery',
  'rebuilt-hub',
  'failover',
] as const;

/** All choices of a seed. Scripts cannot express them, since they add no machines. */
export interface Story {
  readonly seed: number;
  readonly kind: (typeof KINDS)[number];
  readonly topology: Topology;
  /** The datacenter whose backup is restored. dc1 is the primary, and the hub. */
  readonly datacenter: string;
  readonly datacenters: readonly string[];
  readonly serverCount: number;
  readonly hasElections: boolean;
  readonly hasAcl: boolean;
  readonly isNamesake: boolean;
  /** All servers restart during a cut, or the original's restart one by one beside a drill. */
  readonly restartsDuringCut: boolean;
  /** The length of the original's outage, or the time from its loss to the restore. */
  readonly outageMs: number;
  /** Whether a drill or an old server is erased before the others can meet it. */
  readonly isErasedEarly: boolean;
  readonly winner: 'original' | 'copy';
  readonly choosesAt: 'winner' | 'other';
}

export function drawStory(seed: number): Story {
  const oneOf = chooser(seededRng(seed));
  // The drill at a cut-off site has the most variants, and gets two turns.
  const kind = KINDS[seed % (KINDS.length + 1)] ?? 'cut-off-drill';
  const topology =
    kind === 'failover' ? oneOf('wan', 'areas') : oneOf('wan', 'wan', 'areas', 'areas', 'hub');
  const size = oneOf('small', 'small', 'small', 'third', 'elections', 'servers');
  const hasElections = (size === 'elections' || kind === 'failover') && topology !== 'hub';
  const isSplit = kind === 'cut-off-drill' || kind === 'two-restores';
  const hasThird = topology === 'hub' || size === 'third' || hasElections || isSplit;
  const hasServers = kind === 'old-server' || (size === 'servers' && (!hasThird || isSplit));
  const drawn = oneOf('dc1', 'dc2');
  const needsPrimary = kind === 'failover' || (isSplit && topology === 'hub');
  return {
    seed,
    kind,
    topology,
    datacenters: hasThird ? ['dc1', 'dc2', 'dc3'] : ['dc1', 'dc2'],
    datacenter: kind === 'rebuilt-hub' ? 'dc2' : needsPrimary ? 'dc1' : drawn,
    serverCount: hasServers ? 3 : 1,
    hasElections,
    hasAcl: oneOf(true, true, false),
    isNamesake: oneOf(false, true),
    restartsDuringCut: oneOf(false, true),
    outageMs: oneOf(2000, 8000, 8000, 60_000),
    isErasedEarly: oneOf(false, true),
    winner: oneOf('original', 'copy'),
    choosesAt: oneOf('winner', 'other'),
  };
}
