import { seededRng } from '@konsul/runtime';
import { describe, expect, it } from 'vitest';
import { applyFaultPlan, type FaultPlan, type FaultType, planEndMs } from './fault-plan.js';
import { generateFaultPlan } from './fault-plan-generator.js';
import { formatFaultPlan, parseFaultPlan } from './fault-plan-text.js';
import { shrinkPlan } from './shrink-plan.js';
import { World } from './world.js';

const NODES = ['a', 'b', 'c', 'd', 'e'];
const ALL_TYPES: FaultType[] = [
  'partition',
  'cut',
  'block',
  'links',
  'pause',
  'crash',
  'clock-rate',
  'wall-jump',
  'slow-disk',
  'disk-error',
];

function plansOf(count: number, types?: FaultType[], nodes = NODES): FaultPlan[] {
  return Array.from({ length: count }, (_, seed) =>
    generateFaultPlan(seededRng(seed), {
      nodes,
      durationMs: 10_000,
      ...(types === undefined ? {} : { types }),
    }),
  );
}

describe('generated plans', () => {
  it('depend only on the seed', () => {
    expect(plansOf(20)).toEqual(plansOf(20));
  });

  it.each([1, 2, 3, 4, 5])('of %i nodes have at least one fault', (nodeCount) => {
    for (const plan of plansOf(300, undefined, NODES.slice(0, nodeCount))) {
      expect(plan.length).toBeGreaterThan(0);
    }
  });

  it('are empty if no fault is allowed', () => {
    const options = { nodes: NODES, durationMs: 10_000, faultCountMax: 0 };
    expect(generateFaultPlan(seededRng(1), options)).toEqual([]);
  });

  it('contain every kind of fault, and leave out excluded kinds', () => {
    const plans = plansOf(100, ALL_TYPES);
    const seen = new Set(plans.flatMap((plan) => plan.map(({ fault }) => fault.type)));
    expect([...seen].sort()).toEqual([...ALL_TYPES].sort());
    const kindCounts = plans.map((plan) => new Set(plan.map(({ fault }) => fault.type)).size);
    expect(Math.max(...kindCounts)).toBeLessThan(ALL_TYPES.length);
  });

  it.each([1, 2])('of %i nodes crash only one node at a time', (nodeCount) => {
    const nodes = NODES.slice(0, nodeCount);
    const crashes = plansOf(100, undefined, nodes).flatMap((plan) =>
      plan.flatMap(({ fault }) => (fault.type === 'crash' ? [fault.node] : [])),
    );
    expect([...new Set(crashes)].sort()).toEqual(nodes);
  });

  it('end in time and never stop a majority', () => {
    for (const plan of plansOf(200)) {
      expect(planEndMs(plan)).toBeLessThanOrEqual(10_000);
      for (let atMs = 0; atMs < 10_000; atMs += 50) {
        const down = plan
          .filter((planned) => planned.atMs <= atMs && atMs < planned.atMs + planned.durationMs)
          .map(({ fault }) => fault)
          .filter(({ type }) => type === 'crash' || type === 'pause' || type === 'slow-disk')
          .map((fault) => ('node' in fault ? fault.node : ''));
        expect(new Set(down).size).toBeLessThanOrEqual(2);
      }
    }
  });

  it.each([1, 2, 3, 4, 5])('of %i nodes are the same after printing and parsing', (nodeCount) => {
    for (const plan of plansOf(200, ALL_TYPES, NODES.slice(0, nodeCount))) {
      expect(parseFaultPlan(formatFaultPlan(plan))).toEqual(plan);
    }
  });

  it('can be applied to a world, which is undisturbed at the end', () => {
    for (const plan of plansOf(50, ALL_TYPES)) {
      const world = new World({ seed: 1 });
      for (const name of NODES) world.addNode(name, () => undefined);
      applyFaultPlan(world, plan);
      world.run(10_000);
      expect(NODES.filter((name) => world.isRunning(name))).toEqual(NODES);
      const ends = world.trace.lines().filter((line) => line.includes('world: end of'));
      const begins = world.trace
        .lines()
        .filter((line) => line.includes('world: ') && !line.includes('world: end of'));
      expect(ends).toHaveLength(begins.length);
    }
  });
});

describe('the text form of a plan', () => {
  it('is readable as sentences', () => {
    const plan: FaultPlan = [
      { atMs: 100, durationMs: 50, fault: { type: 'partition', groups: [['a'], ['b', 'c']] } },
      {
        atMs: 120,
        durationMs: 5,
        fault: {
          type: 'links',
          to: 'b',
          link: { lossRatio: 0.5, latency: { type: 'uniform', minMs: 1, maxMs: 2 } },
        },
      },
    ];
    expect(formatFaultPlan(plan)).toBe(
      'at 100ms for 50ms partition a | b c\n' +
        'at 120ms for 5ms links * > b lossRatio=0.5 latency=uniform:1:2\n',
    );
  });

  it('is refused with the line number if it cannot be parsed', () => {
    for (const text of [
      'partition a',
      'at 1ms for 1ms explode a',
      'at 1ms for 1ms crash a softly',
      'at -1ms for 1ms pause a',
      'at 1ms for xms pause a',
      'at 1ms for 1ms links a lossRatio=1',
      'at 1ms for 1ms links a > b colour=1',
      'at 1ms for 1ms links a > b lossRatio=',
      'at 1ms for 1ms disk-error a explode EIO',
      'at 1ms for 1ms cut a',
    ]) {
      expect(() => parseFaultPlan(text), text).toThrow('[PLAN_SYNTAX]');
    }
    expect(parseFaultPlan('# nothing\n\n')).toEqual([]);
  });

  it('is not applied if it names an unknown node', () => {
    const world = new World({ seed: 1 });
    const plan = parseFaultPlan('at 1ms for 1ms pause nobody');
    expect(() => applyFaultPlan(world, plan)).toThrow('[NODE_UNKNOWN]');
  });

  it('gives the instant at which it ends, whenever it is applied', () => {
    const world = new World({ seed: 1 });
    world.addNode('a', () => undefined);
    world.run(2_000);
    world.run(applyFaultPlan(world, parseFaultPlan('at 1000ms for 500ms crash a process')));
    expect(world.clock.nowMs()).toBe(3_500);
    expect(world.isRunning('a')).toBe(true);
  });
});

describe('shrinking a plan', () => {
  const has = (plan: FaultPlan, type: FaultType, node: string): boolean =>
    plan.some(({ fault }) => fault.type === type && 'node' in fault && fault.node === node);

  it('finds the few faults that cause the failure, and shortens them', async () => {
    const noise = plansOf(1, ['links', 'partition'])[0] ?? [];
    const plan: FaultPlan = [
      ...noise,
      { atMs: 1, durationMs: 1000, fault: { type: 'pause', node: 'a' } },
      ...(plansOf(5, ['links', 'partition'])[4] ?? []),
      { atMs: 2, durationMs: 800, fault: { type: 'crash', node: 'b', how: 'power' } },
    ];
    const isLong = (candidate: FaultPlan): boolean =>
      candidate.some(({ fault, durationMs }) => fault.type === 'pause' && durationMs >= 200);
    const smallest = await shrinkPlan(
      plan,
      (candidate) =>
        has(candidate, 'pause', 'a') && has(candidate, 'crash', 'b') && isLong(candidate),
    );
    expect(formatFaultPlan(smallest)).toBe(
      'at 1ms for 250ms pause a\nat 2ms for 1ms crash b power\n',
    );
  });

  it('removes faults that only made the run longer, if each part runs as long as the whole plan', async () => {
    const plan = parseFaultPlan(
      'at 100ms for 50ms pause b\nat 200ms for 50ms crash a process\nat 3000ms for 500ms pause b\n',
    );
    const endMs = planEndMs(plan);
    const fails = (part: FaultPlan): boolean => {
      const world = new World({ seed: 1 });
      let startCount = 0;
      let isLost = false;
      world.addNode('b', () => undefined);
      world.addNode('a', ({ clock }) => {
        startCount += 1;
        // The injected bug: data is lost two seconds after the node's second start.
        if (startCount === 2) clock.schedule(clock.nowMs() + 2000, () => (isLost = true));
      });
      applyFaultPlan(world, part);
      world.run(endMs);
      return isLost;
    };
    expect(formatFaultPlan(await shrinkPlan(plan, fails))).toMatch(
      /^at 200ms for \d+ms crash a.*\n$/,
    );
  });

  it('returns a plan that does not fail unchanged, and an empty plan if every plan fails', async () => {
    const plan = parseFaultPlan('at 1ms for 1ms pause a\nat 1ms for 1ms pause b');
    expect(await shrinkPlan(plan, () => false)).toBe(plan);
    expect(await shrinkPlan(plan, () => Promise.resolve(true))).toEqual([]);
  });

  it('stops after the allowed number of tries', async () => {
    let tries = 0;
    const plan = plansOf(10)[9] ?? [];
    await shrinkPlan(
      plan,
      () => {
        tries += 1;
        return true;
      },
      { tryCountMax: 2 },
    );
    expect(tries).toBe(2);
  });
});
