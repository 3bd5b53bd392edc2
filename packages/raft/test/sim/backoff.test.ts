import { describe, expect, it } from 'vitest';
import { resolveConfig } from '../../src/config.js';
import { type Conditions, calm } from './conditions.js';
import { numberFrom } from './environment.js';
import { SimulatedGroup } from './simulated-group.js';

const SEEDS = Array.from(
  { length: numberFrom(process.env, 'SIM_SEEDS', 1) ?? 2 },
  (_, at) => at + 1,
);
/** The longest configured election timeout, and the time of an election on a healthy machine. */
const FAILOVER_MS = 550;
const MINUTE_MS = 60_000;

function start(seed: number, conditions: Partial<Conditions> = {}, serverCount = 3) {
  const group = new SimulatedGroup({
    seed,
    conditions: { ...calm, backoffLimitMs: 10_000, ...conditions },
    plantedBug: undefined,
  });
  group.bootstrap(serverCount);
  const pass = (ms: number) => group.runUntil(group.queue.nowMs + ms);
  const all = () => [...group.servers.values()];
  const term = () => Math.max(...all().map(({ core }) => core.status().term));
  const leader = () => group.leaders().find(({ core }) => core.status().term === term())!;
  /** @returns the time until a leader of a later term is elected. */
  const election = (afterTerm = term()) => {
    const startMs = group.queue.nowMs;
    while (!(term() > afterTerm && leader()) && group.queue.nowMs < startMs + MINUTE_MS) pass(5);
    return group.queue.nowMs - startMs;
  };
  const firstMs = election();
  pass(5_000);
  return {
    group,
    pass,
    term,
    leader,
    election,
    firstMs,
    followers: () => all().filter((one) => one !== leader()),
    timeouts: () => all().map(({ core }) => core.status().electionTimeoutMs),
    freeze: (ms: number) => leader().pause(group.queue.nowMs + ms),
    isolate(id: string, ms: number) {
      // Every third pair would report a lost connection.
      const pairs = all().flatMap((other) => ['>', `${id}>${other.id}`, `${other.id}>${id}`]);
      group.perform({ type: 'cut', pairs }, ms);
    },
    write(count: number, gapMs: number) {
      for (let done = 0; done < count; done += 1) {
        leader().propose(Uint8Array.of(1));
        pass(gapMs);
      }
    },
  };
}

/** A group in which one silent leader has raised the timeouts of all. */
function afterSilence(seed: number, conditions: Partial<Conditions> = {}) {
  const rig = start(seed, conditions);
  rig.freeze(700);
  rig.pass(3_000);
  expect(rig.timeouts()).toEqual([2_000, 2_000, 2_000]);
  return rig;
}

const syncsOf = (ms: number) => ({ syncMinMs: ms, syncMaxMs: ms });

describe.each(SEEDS)('R72, seed %i: timeouts', (seed) => {
  it.each([
    [300, 3],
    [1_500, 3],
    [1_500, 5],
  ])('grow until syncs of %i ms let %i voters elect a leader, also after a kill', (ms, count) => {
    const rig = start(seed, syncsOf(ms), count);
    expect(rig.firstMs).toBeLessThan(20 * ms);
    rig.write(5, 2_000);
    rig.group.perform({ type: 'crash', server: rig.leader().id }, MINUTE_MS);
    // After a split vote, a candidate with a shorter log can cost another timeout.
    expect(rig.election()).toBeLessThan(20 * ms);
  });

  it('stay fixed without the option, so that slow disks elect nobody', () => {
    const rig = start(seed, { ...syncsOf(300), backoffLimitMs: 0 });
    expect(rig.group.leaders()).toEqual([]);
    expect(rig.timeouts()).toEqual([500, 500, 500]);
  });

  it('double after failed elections, when only the network is slow', () => {
    const rig = start(seed, { delayMinMs: 300, delayMaxMs: 350 });
    const firstTerm = rig.term();
    // Each voter may lead once and give way, which takes a timeout of up to 10 s and an election.
    rig.pass(3 * 12_000);
    const term = rig.term();
    expect(term).toBeLessThanOrEqual(firstTerm + 3);
    rig.pass(MINUTE_MS);
    expect(rig.leader().core.status().term).toBe(term);
  });

  it('never pass the limit', () => {
    const rig = start(seed, syncsOf(6_000));
    rig.pass(2 * MINUTE_MS);
    expect(Math.max(...rig.timeouts().map(Number))).toBe(10_000);
  });

  it('wait out further pauses after one has cost an election', () => {
    const rig = afterSilence(seed);
    const term = rig.term();
    for (let count = 0; count < 30; count += 1) {
      rig.freeze(700);
      rig.pass(6_000);
    }
    expect(rig.term()).toBe(term);
  });

  it('rise no further for longer silences', () => {
    const rig = afterSilence(seed);
    for (let count = 0; count < 4; count += 1) {
      rig.freeze(5_000);
      expect(rig.election()).toBeLessThan(2_050);
      rig.pass(6_000);
    }
    expect(rig.timeouts()).toEqual([2_000, 2_000, 2_000]);
  });

  it('stay as configured after a kill and a hand-over', () => {
    const rig = start(seed);
    rig.group.perform({ type: 'crash', server: rig.leader().id }, 2_000);
    rig.pass(5_000);
    rig.group.perform({ type: 'transfer', server: rig.leader().id, to: undefined });
    expect(rig.election()).toBeLessThan(50);
    expect(rig.timeouts()).toEqual([500, 500, 500]);
  });
});

describe('R72: timeouts', () => {
  it('halve after each two calm minutes', () => {
    const rig = afterSilence(1);
    const steps = [110_000, 10_000, 2 * MINUTE_MS].map((ms) => {
      rig.pass(ms);
      return rig.timeouts();
    });
    expect(steps).toEqual([2_000, 1_000, 500].map((ms) => [ms, ms, ms]));
  });

  it('rise for a silent leader only after the election, so that a split vote is repeated soon', () => {
    const rig = start(1, syncsOf(50));
    const [term, followers] = [rig.term(), rig.followers()];
    const timeouts = () => followers.map(({ core }) => core.status().electionTimeoutMs);
    rig.freeze(MINUTE_MS);
    while (followers.some(({ core }) => core.status().term === term)) rig.pass(5);
    expect(timeouts()).toEqual([500, 500]);
    rig.pass(200);
    expect(timeouts()).toEqual([2_000, 2_000]);
  });

  it('rise for a slow disk under a sitting leader, and stay while it is slow', () => {
    const rig = start(1);
    const term = rig.term();
    for (const server of rig.group.servers.values()) server.syncMs = 600;
    rig.write(30, 5_000);
    expect(rig.timeouts()).toEqual([2_000, 2_000, 2_000]);
    expect(rig.term()).toBe(term);
    expect(rig.group.trace.join()).not.toContain('doubt');
  });

  it('are never lowered by a limit below them', () => {
    const rig = start(1, { backoffLimitMs: 100 });
    rig.freeze(700);
    rig.pass(3_000);
    expect(rig.timeouts()).toEqual([500, 500, 500]);
  });

  it('cannot back off beside a lease', () => {
    expect(() => resolveConfig({ backoffLimitMs: 10_000, leaseClockRatioMax: 1.1 })).toThrow(
      'backoffLimitMs must be 0 with leaseClockRatioMax',
    );
  });

  it('let a learner on a disk as slow as the others earn its vote under load', () => {
    const rig = start(1, syncsOf(240));
    rig.group.perform({ type: 'join', server: 'new' });
    rig.leader().input({
      type: 'change-membership',
      id: 0,
      changes: [{ type: 'add-voter', id: 'new', address: 'new' }],
    });
    rig.write(400, 25);
    expect(rig.leader().core.status().configuration.voters).toHaveLength(4);
  });

  it('let a leader hand over on slow disks', () => {
    const rig = start(1, syncsOf(400));
    const successor = rig.followers()[0]!;
    rig.write(1, 0);
    rig.group.perform({ type: 'transfer', server: rig.leader().id, to: successor.id });
    rig.election();
    expect(rig.leader()).toBe(successor);
  });

  it('keep a leader whose disk stalls as long as those of its followers', () => {
    const rig = start(1, syncsOf(3_000));
    rig.pass(20_000);
    const term = rig.term();
    rig.write(10, 2_000);
    expect(rig.leader().core.status().term).toBe(term);
  });

  it('keep a leader whose followers, on disks as slow, begin their writes at other times', () => {
    const rig = start(1, syncsOf(3_000));
    rig.pass(20_000);
    const [term, leader] = [rig.term(), rig.leader()];
    for (const one of rig.followers()) one.syncMs = 3_100;
    // The third entry misses the leader's second write, and is in that of the followers.
    for (const gapMs of [1_000, 2_050, 15_000]) rig.write(1, gapMs);
    expect(leader.core.status()).toMatchObject({ role: 'leader', term });
  });

  it('replace a leader whose disk stays slow when those of its followers recover', () => {
    const rig = start(1, syncsOf(3_000));
    rig.pass(20_000);
    const leader = rig.leader();
    rig.write(8, 500);
    for (const one of rig.followers()) one.syncMs = 1;
    for (let count = 0; count < 12; count += 1) {
      leader.propose(Uint8Array.of(1));
      rig.pass(500);
    }
    expect(rig.group.trace.join()).toContain('storage-stalled');
  });

  it('keep a leader whose slow disk ends each write a little after those of its followers', () => {
    const rig = start(1, syncsOf(3_000));
    rig.pass(20_000);
    const term = rig.term();
    rig.leader().syncMs = 3_500;
    rig.write(3, 8_000);
    expect(rig.term()).toBe(term);
  });
});

describe.each(SEEDS)('R73, seed %i', (seed) => {
  it('a killed leader is replaced after the configured timeout, and never sooner', () => {
    const rig = afterSilence(seed);
    rig.group.perform({ type: 'crash', server: rig.leader().id }, MINUTE_MS);
    const tookMs = rig.election();
    expect(tookMs).toBeGreaterThanOrEqual(200);
    expect(tookMs).toBeLessThan(FAILOVER_MS);
  });

  it('a heartbeat after a reset connection restores the longer timeout', () => {
    const rig = afterSilence(seed);
    const term = rig.term();
    for (const one of rig.followers())
      one.input({ type: 'peer-unreachable', peer: rig.leader().id });
    rig.pass(100);
    rig.freeze(700);
    rig.pass(3_000);
    expect(rig.term()).toBe(term);
  });

  it('a follower that was cut off keeps the configured timeouts', () => {
    const rig = start(seed);
    rig.isolate(rig.followers()[0]!.id, 20_000);
    rig.pass(21_000);
    expect(rig.timeouts()).toEqual([500, 500, 500]);
  });

  it('the pre-votes of a follower that is cut off from the leader depose none that pauses briefly', () => {
    const rig = afterSilence(seed);
    const [leader, cutOff] = [rig.leader().id, rig.followers()[0]!.id];
    const pairs = ['>', `${leader}>${cutOff}`, `${cutOff}>${leader}`];
    rig.group.perform({ type: 'cut', pairs }, MINUTE_MS);
    const term = rig.term();
    for (let count = 0; count < 30; count += 1) {
      rig.write(1, 700);
      rig.freeze(250);
      rig.pass(300);
    }
    expect(rig.term()).toBe(term);
  });

  it.each(['as long as', 'longer than'])(
    'a follower whose disk was slow delays no failover with a log %s the healthy one’s',
    (length) => {
      const rig = start(seed);
      const [slow, healthy] = rig.followers();
      slow!.syncMs = 6_000;
      rig.write(6, 13_000);
      slow!.syncMs = undefined;
      expect(slow!.core.status().electionTimeoutMs).toBe(10_000);
      if (length === 'longer than')
        rig.group.perform({ type: 'cut', pairs: ['>', `${rig.leader().id}>${healthy!.id}`] }, 500);
      rig.write(1, 10);
      rig.freeze(MINUTE_MS);
      // The slow one has heard the leader later, so it may still ignore the healthy one's first pre-vote.
      const ignoredMs = length === 'longer than' ? 250 : 100;
      expect(rig.election()).toBeLessThan(FAILOVER_MS + ignoredMs);
    },
  );

  it('a leader that has stepped down with the only complete log campaigns after the configured timeout', () => {
    const rig = afterSilence(seed);
    const leader = rig.leader();
    rig.group.perform({ type: 'crash', server: rig.followers()[0]!.id }, MINUTE_MS);
    rig.isolate(leader.id, 2_100);
    rig.write(1, 2_100);
    expect(leader.core.leader).toBeUndefined();
    const { term } = leader.core.status();
    rig.pass(FAILOVER_MS);
    expect(leader.core.status()).toMatchObject({ role: 'leader', term: term + 1 });
  });

  it('a leader whose disk alone hangs steps down after the configured timeout', () => {
    const rig = afterSilence(seed);
    rig.leader().syncMs = MINUTE_MS;
    rig.write(1, 0);
    expect(rig.election()).toBeLessThan(2_200);
  });
});

describe.each(SEEDS)('R74, seed %i: a leader', (seed) => {
  it('that is cut off doubts after the configured timeout, and steps down after the longer one', () => {
    const rig = afterSilence(seed);
    const { id, core } = rig.leader();
    rig.isolate(id, MINUTE_MS);
    const steps = [440, 110, 1_300, 250].map((ms) => {
      rig.pass(ms);
      return [core.status().role, core.status().isInDoubt];
    });
    expect(steps).toEqual([
      ['leader', false],
      ['leader', true],
      ['leader', true],
      ['follower', false],
    ]);
  });

  it('doubts after a pause before it takes any step, until a quorum answers a new round', () => {
    const rig = afterSilence(seed);
    const { core } = rig.leader();
    const [term, pausedAtMs] = [rig.term(), rig.group.queue.nowMs];
    rig.freeze(700);
    rig.pass(699);
    expect(core.isInDoubt(rig.group.queue.nowMs)).toBe(true);
    expect(core.status(rig.group.queue.nowMs).leaderContactAtMs).toBeLessThanOrEqual(pausedAtMs);
    rig.pass(10);
    expect(core.status()).toMatchObject({ term, isInDoubt: false, leaderContactAtMs: undefined });
    expect(rig.group.trace.join('\n').match(/"isInDoubt":\w+/g)).toEqual([
      '"isInDoubt":true',
      '"isInDoubt":false',
    ]);
  });

  it('in doubt answers a read once a quorum is back', () => {
    const rig = afterSilence(seed);
    const leader = rig.leader();
    for (const one of rig.followers()) one.pause(rig.group.queue.nowMs + 1_800);
    rig.pass(600);
    leader.read();
    rig.pass(1_100);
    expect(leader.readCount).toBe(0);
    rig.pass(200);
    expect(leader.readCount).toBe(1);
  });
});

it('R74: the only voter never doubts', () => {
  const rig = start(1, syncsOf(600), 1);
  const { core } = rig.leader();
  expect(core.status().electionTimeoutMs).toBeGreaterThan(500);
  expect(core.isInDoubt(rig.group.queue.nowMs + MINUTE_MS)).toBe(false);
});

it('R74: a leader with fixed timeouts never doubts', () => {
  const rig = start(1, { backoffLimitMs: 0 });
  expect(rig.leader().core.isInDoubt(rig.group.queue.nowMs + MINUTE_MS)).toBe(false);
});

it('R74: the agreed pauses of a quiet group cause no doubt, and keep no backoff', () => {
  const rig = start(1, { quietIntervalMs: 2_500 });
  rig.write(1, 100);
  rig.freeze(700);
  rig.pass(20_000);
  expect(rig.leader().core.status()).toMatchObject({ isQuiet: true, electionTimeoutMs: 2_000 });
  expect(rig.group.trace.join()).not.toContain('doubt');
  rig.pass(4 * MINUTE_MS);
  expect(rig.timeouts()).toEqual([500, 500, 500]);
});

it('R74: answers to rounds from before a doubt do not end it', () => {
  const rig = start(1, { delayMinMs: 100, delayMaxMs: 100 });
  rig.freeze(3_000);
  rig.pass(10_000);
  const { core } = rig.leader();
  rig.freeze(650);
  const doubts = [700, 200].map((ms) => {
    rig.pass(ms);
    return core.status().isInDoubt;
  });
  expect(doubts).toEqual([true, false]);
});

describe.each(SEEDS)('R74, seed %i', (seed) => {
  it('answers that come after the configured timeout end a doubt, but confirm no leadership', () => {
    const rig = start(seed, { delayMinMs: 300, delayMaxMs: 350 });
    rig.pass(30_000);
    const { core } = rig.leader();
    const { nowMs } = rig.group.queue;
    expect([core.isInDoubt(nowMs), core.isQuorumLate(nowMs)]).toEqual([false, true]);
    expect(core.status(nowMs).leaderContactAtMs).toBeLessThanOrEqual(nowMs - 600);
  });

  it('the time in doubt counts from the timeout, also if the process is paused then', () => {
    const rig = afterSilence(seed);
    const { core } = rig.leader();
    const doubtMs = () => core.timeInDoubtMs(rig.group.queue.nowMs);
    expect(doubtMs()).toBe(0);
    rig.freeze(900);
    rig.pass(899);
    const beforeStepMs = doubtMs();
    expect(beforeStepMs).toBeGreaterThanOrEqual(399);
    expect(beforeStepMs).toBeLessThanOrEqual(450);
    rig.pass(20);
    const endedMs = doubtMs();
    expect(endedMs - beforeStepMs).toBeGreaterThan(1);
    expect(endedMs - beforeStepMs).toBeLessThan(20);
    rig.pass(5_000);
    expect(doubtMs()).toBe(endedMs);
  });

  it('the time in doubt stays when the leader steps down', () => {
    const rig = afterSilence(seed);
    const { id, core } = rig.leader();
    rig.isolate(id, MINUTE_MS);
    rig.pass(10_000);
    expect(Math.round(core.timeInDoubtMs(rig.group.queue.nowMs) / 500)).toBe(3);
  });
});

describe.each(SEEDS)('R75, seed %i: a leader whose quorum answers late', (seed) => {
  it('gives way after the longer timeout, and its successor stays', () => {
    const rig = afterSilence(seed);
    const [slow, term] = [rig.leader(), rig.term()];
    slow.linkDelayMs = 300;
    const tookMs = rig.election();
    expect(tookMs).toBeGreaterThan(2_000);
    expect(tookMs).toBeLessThan(3_000);
    rig.pass(MINUTE_MS);
    expect(rig.leader()).not.toBe(slow);
    expect(rig.term()).toBe(term + 1);
  });

  it('stays if the delay is over before the longer timeout', () => {
    const rig = afterSilence(seed);
    const [slow, term] = [rig.leader(), rig.term()];
    for (let count = 0; count < 10; count += 1) {
      slow.linkDelayMs = 300;
      rig.pass(1_500);
      slow.linkDelayMs = 0;
      rig.pass(1_000);
    }
    expect(rig.term()).toBe(term);
  });

  it('stays if only one follower is slow', () => {
    const rig = afterSilence(seed);
    const term = rig.term();
    rig.followers()[0]!.linkDelayMs = 300;
    rig.pass(MINUTE_MS);
    expect(rig.term()).toBe(term);
  });

  it('gives way only once, so that a group with slow links keeps a leader that commits', () => {
    const rig = afterSilence(seed);
    for (const server of rig.group.servers.values()) server.linkDelayMs = 300;
    rig.pass(30_000);
    const [term, { commitIndex }] = [rig.term(), rig.leader().core.status()];
    rig.write(60, 1_000);
    expect(rig.term()).toBe(term);
    expect(rig.leader().core.status().commitIndex).toBe(commitIndex + 60);
  });

  it('gives way again after its timeouts have fallen', () => {
    const rig = afterSilence(seed);
    const slow = rig.leader();
    for (const _ of [1, 2]) {
      slow.linkDelayMs = 300;
      rig.pass(5_000);
      expect(rig.leader()).not.toBe(slow);
      expect(rig.group.trace.join()).toContain('quorum-late');
      slow.linkDelayMs = 0;
      rig.group.perform({ type: 'transfer', server: rig.leader().id, to: slow.id });
      rig.pass(1_000);
      rig.group.perform({ type: 'transfer', server: rig.leader().id, to: slow.id });
      rig.pass(2.5 * MINUTE_MS);
      expect(rig.leader()).toBe(slow);
      rig.group.trace.length = 0;
    }
  });

  it('can hand over and remove a server', () => {
    const rig = afterSilence(seed);
    for (const server of rig.group.servers.values()) server.linkDelayMs = 300;
    rig.pass(30_000);
    const [removed, successor] = rig.followers();
    const change = { type: 'remove', id: removed!.id } as const;
    rig.group.perform({ type: 'change', server: rig.leader().id, change });
    rig.pass(5_000);
    expect(rig.leader().core.status().configuration.voters).toHaveLength(2);
    rig.group.perform({ type: 'transfer', server: rig.leader().id, to: successor!.id });
    rig.election();
    expect(rig.leader()).toBe(successor);
  });
});

it('R75: a leader with the configured timeouts hands over to no follower that would lose its quorum', () => {
  const rig = start(1);
  const [leader, far] = [rig.leader(), rig.followers()[0]!];
  far.linkDelayMs = 300;
  rig.pass(5_000);
  rig.group.perform({ type: 'transfer', server: leader.id, to: far.id });
  rig.pass(5_000);
  expect(rig.leader()).toBe(leader);
});

it('R75: a follower that answers in time is the better successor', () => {
  const rig = afterSilence(1);
  const [far, near] = rig.followers();
  far!.linkDelayMs = 300;
  rig.pass(5_000);
  rig.group.perform({ type: 'transfer', server: rig.leader().id, to: undefined });
  rig.election();
  expect(rig.leader()).toBe(near);
});

it('R74: a follower whose answers are late gets the snapshot that it needs', () => {
  const rig = start(1, { snapshotEvery: 10, trailingEntries: 2 });
  const far = rig.followers()[0]!;
  far.linkDelayMs = 300;
  rig.group.perform({ type: 'crash', server: far.id }, 10_000);
  rig.write(100, 50);
  expect(rig.leader().core.status().baseIndex).toBeGreaterThan(50);
  rig.pass(20_000);
  expect(far.core.status().appliedIndex).toBe(rig.leader().core.status().commitIndex);
});
