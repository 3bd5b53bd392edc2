import { describe, expect, it } from 'vitest';
import {
  applyFaultPlan,
  type FaultPlan,
  formatFaultPlan,
  generateFaultPlan,
  type Latency,
  parseFaultPlan,
  shrinkPlan,
  World,
} from './index.js';

// Passes a value that the type checker refuses but plain JavaScript does not.
const wrong = (value?: unknown): never => value as never;

function createWorld(): World {
  const world = new World({ seed: 1 });
  for (const name of ['a', 'b']) world.addNode(name, () => undefined);
  return world;
}

describe('a world', () => {
  it.each([Number.NaN, undefined, Number.POSITIVE_INFINITY])(
    'does not report success after a run until %s',
    async (untilMs) => {
      const run = (): void => createWorld().run(untilMs as number);
      expect(run).toThrow('must be an instant, not before 0 ms, which is now; it is');
      await expect(createWorld().runAsync(untilMs as number)).rejects.toThrow('OPTION_INVALID');
    },
  );

  it('waits without a limit as long as events are left, but refuses a time of zero', async () => {
    const world = createWorld();
    let isOver = false;
    world.clock.schedule(5000, () => {
      isOver = true;
    });
    expect(world.runUntil(() => isOver, Number.POSITIVE_INFINITY)).toBe(true);
    expect(world.runUntil(() => false, Number.POSITIVE_INFINITY)).toBe(false);
    expect(await world.runUntilAsync(() => false, Number.POSITIVE_INFINITY)).toBe(false);
    expect(world.clock.nowMs()).toBe(5000);
    const wait = (): boolean => world.runUntil(() => false, Number.NaN);
    expect(wait).toThrow('withinMs must be a number of ms from now on; it is NaN');
  });

  it('does not run to an instant in the past, but may stay at the present', async () => {
    const world = createWorld();
    world.run(2000);
    world.run(2000);
    const refusal = 'must be an instant, not before 2000 ms, which is now; it is';
    for (const atMs of [1000, -1]) {
      expect(() => world.run(atMs)).toThrow(`${refusal} ${atMs}`);
      await expect(world.runAsync(atMs)).rejects.toThrow(`${refusal} ${atMs}`);
    }
    expect(() => world.runUntil(() => false, -1)).toThrow('withinMs must be');
    expect(world.clock.nowMs()).toBe(2000);
  });

  it.each<[string, (world: World) => unknown, string]>([
    ['nothing to wait for', (world) => world.runUntil(wrong(), 5), 'predicate must be a function'],
    ['5 to complete', (world) => world.complete(wrong(5)), 'promise must be a promise; it is 5'],
    ['a name to part', (world) => world.partition(wrong('a')), 'lists of names such as'],
    ['a group to part', (world) => world.partition(wrong(['a'])), 'lists of names'],
    ['one group to part', (world) => world.partition([['a']]), 'groups must be two or more lists'],
    ['a node in two groups', (world) => world.partition([['a'], ['b', 'a']]), 'a is in two'],
    [
      'a name to block',
      (world) => world.block(wrong('a'), ['b']),
      'names must be a list of strings',
    ],
    ['an unknown crash', (world) => world.crash('a', wrong({ type: 'proces' })), 'power, process'],
    ['a misspelt crash', (world) => world.crash('a', wrong({ kind: 'process' })), 'no option kind'],
    ['a misspelt loss', (world) => world.degrade(wrong({ loss: 1 })), 'no option link.loss'],
    ['a misspelt side', (world) => world.degrade({}, wrong({ form: 'a' })), 'mean scope.from?'],
    ['a text to jump by', (world) => world.jumpWall('a', wrong('1s')), 'byMs must be a number'],
  ])('refuses %s', async (_, call, says) => {
    await expect(Promise.resolve(createWorld()).then(call)).rejects.toThrow(says);
  });

  it('refuses an asynchronous predicate', async () => {
    const late = wrong(() => Promise.reject(new Error('too late')));
    const refusal = 'a predicate must answer at once; this one gives a promise';
    expect(() => createWorld().runUntil(late, 1000)).toThrow(refusal);
    await expect(createWorld().runUntilAsync(late, 1000)).rejects.toThrow(refusal);
    expect(
      createWorld().runUntil(
        wrong(() => undefined),
        5,
      ),
    ).toBe(false);
    expect(
      await createWorld().runUntilAsync(
        wrong(() => 1),
        5,
      ),
    ).toBe(true);
  });

  it('refuses an asynchronous or invalid checker', () => {
    const world = createWorld();
    expect(() => world.check('x', undefined as never)).toThrow('checker x must be a function');
    const late = (): unknown => Promise.reject(new Error('too late'));
    world.check('late', late);
    world.clock.schedule(1, () => undefined);
    expect(() => world.run(10)).toThrow('checker late: a checker must throw at once');
    const other = createWorld();
    other.check('never', () => false);
    other.clock.schedule(1, () => undefined);
    expect(() => other.run(10)).toThrow('checker never: it answers false');
  });

  it.each(['', 'a b', 'a|b', 'a>b', 'a/b', '*'])(
    'refuses the name %j, which no plan can contain',
    (name) => {
      expect(() => createWorld().addNode(name, () => undefined)).toThrow('name must be a string');
    },
  );

  it("blocks the machine's clock at the first start of a node too", () => {
    const world = createWorld();
    const boot = (): void => void Date.now();
    world.addNode('c', boot);
    expect(() => world.run(1)).toThrow('Date.now belongs to the machine');
  });

  it('names the error in a latency', () => {
    const create = (latency: unknown) => () =>
      new World({ seed: 1, link: { latency: latency as Latency } });
    expect(create({ type: 'gauss' })).toThrow(
      'latency.type must be fixed, uniform or exponential; it is "gauss"',
    );
    expect(create({ type: 'uniform', minMs: 5, maxMs: 2 })).toThrow(
      'latency.maxMs must be a number of at least 5; it is 2',
    );
  });
});

describe('a fault plan', () => {
  it('is refused for invalid options', () => {
    const draw = (options: object) => () =>
      generateFaultPlan(createWorld().rng('plan'), {
        nodes: ['a', 'b'],
        durationMs: 1000,
        ...options,
      });
    expect(draw({ kinds: ['pause'] })).toThrow('there is no option kinds');
    expect(draw({ types: 'pause' })).toThrow('types must be a list of strings; it is "pause"');
    const misspelt = draw({ types: ['pause', 'crsh'] });
    expect(misspelt).toThrow(/types\[1] must be one of partition, .*disk-error; it is "crsh"/);
    const draws = (): unknown =>
      generateFaultPlan(
        wrong(() => 0.5),
        wrong({}),
      );
    expect(draws).toThrow('rng must be an object with the methods uint32; it is a function');
  });

  it('is not shrunk without a function that runs it', async () => {
    await expect(shrinkPlan([], wrong())).rejects.toThrow('fails must be a function; it is undef');
    await expect(shrinkPlan(wrong('at'), () => true)).rejects.toThrow('must be a list of faults');
  });

  it.each([
    ['partition a b', 'at least two groups, with | between them; there is only: a b'],
    ['partition a b | b', 'groups must not share a node; b is in two'],
    ['cut a/a', 'groups must not share a node; a is in two'],
    ['links a > b lossRatio=2', 'lossRatio must be a number of 0 to 1; it is 2'],
    ['links a > b latency=5', 'latency must be fixed:ms'],
    ['clock-rate a 0', 'rate must be a number of 0.01 to 100; it is 0'],
    ['pause a b', 'expected: pause <node>'],
    ['crash a b power', 'expected: crash <node> power|process'],
    ['puase a', 'there is no fault puase; did you mean pause?'],
    ['explode a', 'known: partition, cut, block,'],
    ['cut a > b', 'expected: cut <node>/<node>'],
    ['block a b', 'expected: block <nodes> > <nodes>'],
    ['block a > b > c', 'expected: block <nodes> > <nodes>'],
    ['partition a |', 'expected: partition <nodes> | <nodes>'],
    ['crash a off', 'expected: crash <node> power|process'],
    ['links a > b', 'expected: links <nodes> > <nodes> <key>=<value>'],
    ['wall-jump a soon', 'soon is not a time; write 250ms'],
  ])('that says %s is refused when it is read', (fault, says) => {
    expect(() => parseFaultPlan(`at 5ms for 5ms ${fault}`)).toThrow(says);
  });

  it('is refused if it is neither text nor a list of faults', () => {
    expect(() => parseFaultPlan(wrong(5))).toThrow('the plan must be a string; it is 5');
    const promise = Promise.resolve([]);
    expect(() => formatFaultPlan(wrong(promise))).toThrow('a list of faults; it is a Promise');
    const apply = (): unknown => applyFaultPlan(createWorld(), wrong('at 5ms for 5ms pause a'));
    expect(apply).toThrow('the plan must be a list of faults; it is "at 5ms for 5ms pause a"');
  });

  it('may have times in any unit', () => {
    const plan = parseFaultPlan('at 1.5s for 2m pause a');
    expect(plan).toEqual(parseFaultPlan('at 1500ms for 120000ms pause a'));
    expect(() => parseFaultPlan('at 5 for 5ms pause a')).toThrow('5 is not a time; write 250ms');
    const jump = parseFaultPlan('at 1ms for 1ms wall-jump a -5s');
    expect(jump).toEqual(parseFaultPlan('at 1ms for 1ms wall-jump a -5000'));
  });

  it('is refused as a whole before the run', () => {
    const plan: FaultPlan = [
      { atMs: 5, durationMs: 5, fault: { type: 'links', link: { lossRatio: 2 } } },
    ];
    expect(() => applyFaultPlan(createWorld(), plan)).toThrow('lossRatio must be');
  });
});
