import { randomBelow, seededRng } from '@konsul/runtime/internal';
import { simulateFederation } from '../../../src/testing/index.js';
import type { RunResult } from '../run-script.js';
import { chooser } from '../story-run.js';
import { Fleet, HIDE_MS, type Kind } from './fleet.js';
import { type Event, type Fault, STEADY_KINDS, Steps } from './steps.js';

interface Episode {
  readonly fault: Fault;
  readonly event: Event;
  readonly kind: Kind;
  /** The time from the event's start to the fault's. Negative if the fault comes first. */
  readonly leadMs: number;
}

/** All choices of a seed. */
export interface AgentlessStory {
  readonly seed: number;
  readonly serverCount: number;
  readonly acl: boolean;
  /** The kind of the instance that is silent from the start, and comes back at the end. */
  readonly absentKind: Kind;
  readonly episodes: readonly Episode[];
}

const KINDS = ['bound', 'unbound', 'http', 'tcp'] as const;
const LOOK_MS = 4000;
/** Idle traffic is most of a run's CPU time, so gossip is slow. */
const CONFIG = `
  agentless { callers = ["10.0.0.1/32"], check_targets = ["10.7.0.0/16"] }
  gossip_lan { probe_interval = "5s", gossip_interval = "2s" }`;

export function drawAgentless(seed: number): AgentlessStory {
  const rng = seededRng(seed);
  const oneOf = chooser(rng);
  const serverCount = oneOf(1, 3, 3);
  const ofAny = ['crash', 'pause', 'balancer', 'restore'] as const;
  const ofThree = serverCount > 1 ? (['cut leader', 'cut follower', 'blind'] as const) : [];
  const episodes = Array.from({ length: 4 }, () => ({
    fault: oneOf<Fault>(...ofAny, ...ofThree),
    event: oneOf('join', 'leave', 'die', 'reuse'),
    kind: oneOf(...KINDS),
    leadMs: oneOf(randomBelow(rng, 10), -randomBelow(rng, 5000)),
  }));
  return { seed, serverCount, acl: oneOf(true, false), absentKind: oneOf(...KINDS), episodes };
}

export async function playAgentless(
  story: AgentlessStory,
  onLine?: (line: string) => void,
): Promise<RunResult> {
  const { seed, serverCount, acl } = story;
  const federation = await simulateFederation({
    seed,
    serverCount,
    acl,
    datacenters: ['dc1'],
    world: { tracesNetwork: false },
    topology: 'areas',
    config: () => CONFIG,
    onLog: ({ name }, line) => onLine?.(`${name} ${line}`),
  });
  const fleet = new Fleet(federation);
  const watch = async (): Promise<void> => {
    while (!fleet.isOver) await Promise.all([fleet.look(), federation.sleep(LOOK_MS)]);
  };
  return await fleet.play(story, async () => {
    await Promise.all([watch(), tell(story, fleet, onLine).finally(() => fleet.stop())]);
  });
}

async function tell(
  story: AgentlessStory,
  fleet: Fleet,
  onLine?: (line: string) => void,
): Promise<void> {
  const { sleep } = fleet.federation;
  const steps = new Steps(fleet);
  const kinds = [...STEADY_KINDS, story.absentKind, 'http', 'tcp', 'bound'] as const;
  await Promise.all(kinds.map((kind) => fleet.start(kind)));
  await steps.expectQuiet();
  await steps.save();
  const absent = fleet.apps[STEADY_KINDS.length];
  if (absent !== undefined) fleet.silence(absent);
  for (const episode of story.episodes) {
    const { fault, event, kind, leadMs } = episode;
    onLine?.(`--- ${JSON.stringify(episode)}, at ${Math.round(fleet.nowMs)} ms`);
    const happen = () => sleep(Math.max(0, -leadMs)).then(() => steps.happen(event, kind));
    // A restore may undo a deregistration that it overlaps, so the truth would be open.
    const isApart = fault === 'restore' && event === 'leave';
    if (isApart) await happen();
    const inflicted = sleep(Math.max(0, leadMs)).then(() => steps.inflict(fault));
    await Promise.all([inflicted, isApart || happen()]);
  }
  const lastMs = Math.max(fleet.calmSinceMs, ...fleet.apps.map(({ sinceMs }) => sinceMs));
  await sleep(Math.max(0, lastMs + HIDE_MS + 1 - fleet.nowMs));
  await fleet.look();
  if (absent !== undefined) await fleet.resume(absent);
}
