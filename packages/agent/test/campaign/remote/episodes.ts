import { seededRng } from '@konsul/runtime';
import { latencyOf } from '../../../src/testing/fault-script.js';
import { simulateFederation } from '../../../src/testing/index.js';
import type { RunResult } from '../run-script.js';
import { chooser } from '../story-run.js';
import { drawBurst, drawFallingRate } from './busy-link.js';
import { type Episode, EpisodeRun, type OneOf, type Setting } from './episode-run.js';
import { drawOutage } from './outage.js';
import { drawRemoteReads, playRemoteReads } from './remote-reads.js';
import { drawRevocations } from './revocations.js';

type OnLine = ((line: string) => void) | undefined;

/** Seeds take these in turn, so any four in a row play all. */
const EPISODES = [
  ['outage', drawOutage],
  ['burst', drawBurst],
  ['falling rate', drawFallingRate],
  ['revocations', drawRevocations],
] as const;
const ROUTE_LOST = /the way to a datacenter changed.*route=none/;

/** Plays the reads of a seed, and then its episode. */
export async function playRemote(seed: number, onLine?: OnLine): Promise<RunResult> {
  const reads = await playRemoteReads(drawRemoteReads(seed), onLine);
  const episode = await playEpisode(seed, onLine);
  return {
    violations: [...reads.violations, ...episode.violations],
    counts: { ...reads.counts, ...episode.counts },
    traceHash: `${reads.traceHash}+${episode.traceHash}`,
    virtualMs: reads.virtualMs + episode.virtualMs,
  };
}

export async function playEpisode(seed: number, onLine?: OnLine): Promise<RunResult> {
  const [kind, draw] = EPISODES[seed % EPISODES.length] as [string, (oneOf: OneOf) => Episode];
  // The reads of this seed draw from the seed itself.
  const oneOf = chooser(seededRng(-seed));
  const setting: Setting = {
    seed,
    topology: oneOf('hub', 'hub', 'areas', 'wan'),
    source: oneOf('dc1', 'dc1', 'dc3'),
    serverCount: oneOf(1, 1, 1, 1, 1, 1, 1, 3),
    delayMs: oneOf(10, 40, 100),
  };
  const { choices, clientCount = 1, config, play } = draw(oneOf);
  const lostRoutes: string[] = [];
  const federation = await simulateFederation({
    seed,
    topology: setting.topology,
    serverCount: setting.serverCount,
    clientCount,
    datacenters: setting.source === 'dc3' ? ['dc1', 'dc2', 'dc3'] : ['dc1', 'dc2'],
    latency: latencyOf(setting),
    world: { tracesNetwork: false },
    config: ({ name }) => config?.(name),
    onLog({ name }, line) {
      onLine?.(`${name} ${line}`);
      if (ROUTE_LOST.test(line)) lostRoutes.push(`${name} ${line}`);
    },
  });
  const run = new EpisodeRun(federation, setting, lostRoutes);
  run.count(`episode: ${kind}`);
  return await run.play({ episode: kind, ...setting, ...choices }, () => play(run));
}
