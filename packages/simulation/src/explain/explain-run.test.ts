import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, afterEach, describe, expect, test, vi } from 'vitest';
import { checkProperty } from '../../../../test/support/check-property.js';
import { applyFaultPlan } from '../fault-plan.js';
import { parseAnyFaultPlan } from '../fault-plan-text.js';
import { faultPlans } from '../fault-plans.js';
import { World } from '../world.js';
import { explainRun, runWorld } from './explain-run.js';

const folder = mkdtempSync(join(tmpdir(), 'konsul-explain-'));
afterAll(() => rmSync(folder, { recursive: true }));
afterEach(() => vi.unstubAllEnvs());

function failureOf(run: Promise<unknown>): Promise<Error> {
  return run.then(
    () => Promise.reject(new Error('the run has passed')),
    (error: Error) => error,
  );
}

function addIdleNodes(world: World): void {
  for (const name of ['a', 'b', 'c']) world.addNode(name, () => undefined);
}

describe('runWorld', () => {
  test('returns the result, and closes the world', async () => {
    const world = await runWorld({ seed: 1 }, (created) => {
      addIdleNodes(created);
      return created;
    });
    expect(world.isRunning('a')).toBe(false);
  });

  test('adds the seed, the trace and the plan to a failed expect, which keeps its diff', async () => {
    let world: World | undefined;
    const error = await failureOf(
      runWorld({ seed: 7 }, (created) => {
        world = created;
        world.addNode('a', () => undefined);
        world.run(applyFaultPlan(world, parseAnyFaultPlan('at 5ms for 10ms pause a')));
        expect(1).toBe(2);
      }),
    );
    const addition = `seed 7 at 15.000 ms
last events:
0.000 a: start 0
5.000 a: pause
15.000 a: resume
fault plan:
at 5ms for 10ms pause a
`;
    expect(error.message).toBe(`expected 1 to be 2 // Object.is equality\n\n${addition}`);
    expect(error.stack).toContain(`${addition}\n    at `);
    expect(error).toMatchObject({ name: 'AssertionError', actual: 1, expected: 2 });
    expect(world?.isRunning('a')).toBe(false);
  });

  test('fails if a node has thrown, though nothing ran afterwards, and lists the events once', async () => {
    const error = await failureOf(
      runWorld({ seed: 1 }, (world) => {
        world.addNode('a', () => {
          throw new Error('broken\b');
        });
      }),
    );
    expect(error).toMatchObject({ code: 'NODE_FAULT' });
    expect(error.message).toContain('node a threw: broken\\u0008\n');
    expect(error.message.match(/last events/g)).toHaveLength(1);
  });

  test('passes if the test has expected the failure of a node', async () => {
    const run = runWorld({ seed: 1 }, (world) => {
      world.addNode('a', () => assert.fail('broken'));
      expect(() => world.run(1)).toThrow('broken');
    });
    await expect(run).resolves.toBeUndefined();
  });

  test('names the requests of HTTP and the time of a late plan, also in an error of node:assert', async () => {
    const error = await failureOf(
      runWorld({ seed: 1 }, async (world) => {
        world.addNode('a', async (node) => {
          await node.stream(80).listen((stream) => stream.setHandlers({ data: () => undefined }));
          const to = { host: world.addressOf('a'), port: 80 };
          const stream = await node.stream(0).connect(to, { timeoutMs: 100 });
          stream.write(Buffer.from('GET /a?secret HTTP/1.1\r\n'));
        });
        await world.runAsync(50);
        applyFaultPlan(world, parseAnyFaultPlan('at 1ms for 1ms pause a'));
        assert.equal(1, 2);
      }),
    );
    expect(error.message).toContain('(GET /a?…)\nfault plan:\n# applied at 50 ms\nat 1ms');
    expect(error).toMatchObject({ generatedMessage: false });
  });

  test('prints the control characters of a given plan as escapes', async () => {
    const run = explainRun({}, async (watch) => {
      watch(new World({ seed: 1 }), 'a\bb');
      throw new Error('no');
    });
    await expect(run).rejects.toThrow('fault plan:\na\\u0008b\n');
  });

  test('explains a thrown string, a frozen error, and an error that is thrown again', async () => {
    const fail = (seed: number, thrown: unknown) =>
      failureOf(runWorld({ seed }, () => Promise.reject(thrown)));
    for (const thrown of ['no', Object.freeze(new Error('no'))]) {
      const error = await fail(1, thrown);
      expect([error.message.slice(0, 10), error.cause]).toEqual(['no\n\nseed 1', thrown]);
    }
    const { message, stack } = await fail(2, await fail(1, new Error('no')));
    expect(`${message}${stack}`.match(/seed \d/g)).toEqual(['seed 2', 'seed 2']);
  });

  test("prints a node's control characters as escapes, and an early loss of a file", async () => {
    const { message } = await failureOf(
      runWorld({ seed: 1 }, (world) => {
        world.note('a', 'file lost /data: 3 bytes');
        for (let count = 0; count < 100; count += 1) world.note('a', 'idle');
        world.note('a', '\x1b[31mred\x1b[2J\n1.000 b: crash power\u202e');
        throw new Error('no');
      }),
    );
    expect(message).toContain('last events:\n0.000 a: file lost /data: 3 bytes\n…\n');
    expect(message).toContain('\n0.000 a: red\\u001b[2J\\n1.000 b: crash power\\u202e\n');
  });

  test('lists the latest faults and split reads that came before the last events', async () => {
    const { message } = await failureOf(
      runWorld({ seed: 1 }, (world) => {
        addIdleNodes(world);
        world.note('a', 'reads 4 of 9 B, and the rest later');
        const plan = `at 1ms for 1ms pause c\nat 3ms for 1ms pause a\nat 5ms for 1ms crash b process
          at 7ms for 1ms block a > b\nat 9ms for 1s slow-disk c\nat 10ms for 1s pause b`;
        applyFaultPlan(world, parseAnyFaultPlan(plan));
        world.run(20);
        for (let count = 0; count < 100; count += 1) world.note('a', 'idle');
        throw new Error('no');
      }),
    );
    expect(message).toContain(`last events:
0.000 a: reads 4 of 9 B, and the rest later
3.000 a: pause
4.000 a: resume
5.000 b: crash process
6.000 b: start 1
7.000 world: block a > b
8.000 world: end of block a > b
9.000 c: syncs stall
10.000 b: pause
…
`);
  });

  test('prints a plan that can be replayed, and that has no line like a stack frame', async () => {
    const plan = parseAnyFaultPlan('at 1ms for 1ms links a > b latency=uniform:5:80');
    const { message } = await failureOf(
      runWorld({ seed: 1 }, (world) => {
        addIdleNodes(world);
        applyFaultPlan(world, plan);
        throw new Error('no');
      }),
    );
    expect(message).not.toMatch(/^at .*:\d*:\d*/m);
    expect(parseAnyFaultPlan(message.split('fault plan:')[1] ?? '')).toEqual(plan);
  });

  test('leaves the page of the shrunk plan under fast-check, whose skips are no failures', async () => {
    const pageFile = join(folder, 'new', 'shrunk.html');
    const plans = faultPlans(fc, { nodes: ['a', 'b', 'c'], durationMs: 1000, types: ['pause'] });
    const property = fc.property(plans, (plan) =>
      runWorld({ seed: 1, pageFile }, (world) => {
        fc.pre(plan.length > 0);
        addIdleNodes(world);
        world.run(applyFaultPlan(world, plan));
        expect(plan.some(({ atMs }) => atMs >= 100)).toBe(false);
      }),
    );
    const { errorInstance, numShrinks } = await checkProperty(property, { seed: 1 });
    const [, plan, file] = /fault plan:\n(.*)\npage: (.*)/s.exec(String(errorInstance)) ?? [];
    expect(numShrinks).toBeGreaterThan(1);
    expect(plan).toMatch(/^at 100ms for \d+ms pause \w$/);
    expect(readFileSync(file?.trim() ?? '', 'utf8')).toContain(`<pre>${plan}</pre>`);
  });

  test('keeps the failure if its page cannot be written', async () => {
    const run = runWorld({ seed: 1, pageFile: folder }, () => Promise.reject(new Error('no')));
    await expect(run).rejects.toThrow(/^no\n.*the page could not be written: /s);
  });

  test.each([
    [{ seed: 1, pageFile: '' }, 'pageFile'],
    [{ seed: 1, checksRepeat: 'yes' }, 'checksRepeat'],
    [{ seed: 1, page: 'a.html' }, 'page'],
  ])('refuses %j', async (options, name) => {
    const error = await failureOf(runWorld(options as never, () => undefined));
    expect(error).toMatchObject({ code: 'OPTION_INVALID', message: expect.stringContaining(name) });
  });
});

describe('checksRepeat', () => {
  test('passes a run that repeats, and is turned on by the environment', async () => {
    vi.stubEnv('KONSUL_SIM_CHECK_REPEAT', '1');
    const run = vi.fn(addIdleNodes);
    await runWorld({ seed: 1 }, run);
    expect(run).toHaveBeenCalledTimes(2);
    vi.stubEnv('KONSUL_SIM_CHECK_REPEAT', 'twice');
    await expect(runWorld({ seed: 1 }, run)).rejects.toThrow('must be 1 or 0');
  });

  test('names the first event that differs, though the trace has dropped it', async () => {
    let runCount = 0;
    const options = { seed: 3, checksRepeat: true, trace: { linesMax: 10 } };
    const error = await failureOf(
      runWorld(options, (world) => {
        runCount += 1;
        for (let step = 0; step < 100; step += 1) {
          world.note('a', step < 20 ? `step ${step}` : `step ${step} of run ${runCount}`);
        }
      }),
    );
    expect(error.message).toContain(
      '[INVARIANT_VIOLATED] seed 3 does not repeat: event 21 is the first',
    );
    expect(error.message).toContain(`both runs:  0.000 a: step 19
first run:  0.000 a: step 20 of run 1
second run: 0.000 a: step 20 of run 2`);
  });

  test.each([
    [1, 'second run: (no further event)'],
    [2, 'first run:  (no further event)'],
  ])('finds a further event in run %d', async (longer, line) => {
    let runCount = 0;
    const run = runWorld({ seed: 1, checksRepeat: true }, (world) => {
      runCount += 1;
      if (runCount === longer) world.note('a', 'more');
    });
    await expect(run).rejects.toThrow(line);
  });

  test('compares the events that came before the call of watch', async () => {
    let runCount = 0;
    const run = explainRun({ checksRepeat: true }, async (watch) => {
      const world = new World({ seed: 1 });
      runCount += 1;
      world.note('a', `run ${runCount}`);
      watch(world);
    });
    await expect(run).rejects.toThrow('event 1 is the first that differs');
  });

  test('finds a failure that does not repeat', async () => {
    const run = vi.fn().mockRejectedValueOnce(new Error('once'));
    const error = await failureOf(runWorld({ seed: 1, checksRepeat: true }, run));
    expect(error.message).toContain('only one run has failed');
    expect(error.cause).toMatchObject({ message: 'once' });
  });

  test('refuses a run without a world to compare', async () => {
    const run = explainRun({ checksRepeat: true }, async () => undefined);
    await expect(run).rejects.toThrow('calls watch(world)');
  });
});
