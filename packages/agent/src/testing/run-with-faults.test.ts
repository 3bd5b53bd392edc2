import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { checkProperty } from '../../../../test/support/check-property.js';
import { parseFaultScript } from './fault-script.js';
import { INCIDENTS } from './incidents.js';
import {
  type FederationUnderFaults,
  faultScripts,
  type IncidentKind,
  runWithFaults,
} from './index.js';

const TWO = 'seed 1\nshape wan servers=1 clients=0 delay=30ms datacenters=east,west\n';

describe('a run', () => {
  test('is prepared before the faults, whose times count from the start of the work', async () => {
    const script = `${TWO}at 0ms for 1s links west > east latency=fixed:400\nat 2s for 1s crash west-server1 power`;
    await runWithFaults(
      script,
      async ({ agent, sleep, world, isOver, recovered }) => {
        const { kv } = agent('west').createClient();
        const startMs = world.clock.nowMs();
        expect((await kv.get('a', { dc: 'east' }))?.text).toBe('b');
        expect(world.clock.nowMs() - startMs).toBeGreaterThan(400);
        await sleep(startMs + 2500 - world.clock.nowMs());
        expect([world.isRunning('west-server1'), isOver()]).toEqual([false, false]);
        await recovered();
        expect([await kv.put('global/a', 'c'), isOver()]).toEqual([true, true]);
      },
      {
        setUp: ({ agent, sleep }) =>
          agent('east')
            .createClient()
            .kv.put('a', 'b')
            .then(() => sleep(5000)),
      },
    );
  });

  test('fails if the work does not end', async () => {
    const forever = ({ sleep }: FederationUnderFaults) => sleep(60_000);
    await expect(runWithFaults(TWO, forever, { graceMs: 1000 })).rejects.toThrow('PROMISE_STUCK');
  });

  test('explains a failure', async () => {
    const script =
      'seed 4\nshape wan servers=1 clients=0 delay=2ms datacenters=east\nat 0ms for 5ms pause east-server1';
    const fail = async ({ sleep }: FederationUnderFaults) => {
      await sleep(10);
      throw new Error('wrong');
    };
    const { message } = await runWithFaults(script, fail).catch((error) => error);
    expect(message).toMatch(/^wrong\n\nseed 4 at .*\nlast events:\n.*east-server1: resume\n/s);
    expect(message).toContain(`fault plan:\n${script}\n`);
  });

  test.each([
    ['at 0ms for 1s pause east-server1', 'expected "seed NUMBER"'],
    ['seed 1\nshape ring servers=1 clients=0 delay=2ms', 'expected "shape wan|areas|hub'],
    [`${TWO}at 0ms for 1s flood east`, 'there is no fault flood'],
    [`${TWO}at 1h for 1s partition east | north`, 'north'],
  ])('names the wrong part of %j', async (script, message) => {
    await expect(runWithFaults(script, async () => undefined)).rejects.toThrow(message);
  });
});

describe('the arbitrary', () => {
  test.each(Object.keys(INCIDENTS) as IncidentKind[])(
    '%s is read back from its text',
    async (kind) => {
      const options = { datacenters: ['a', 'b'], serverCount: 3, clientCount: 2, kinds: [kind] };
      for (const script of await fc.sample(faultScripts(fc, options), { numRuns: 20 })) {
        expect(script.faults.length).toBeGreaterThan(0);
        expect(String(script)).not.toContain('dc1');
        const read = parseFaultScript(String(script).replaceAll('\n', '\r\n'));
        expect({ ...read, faults: read.faults.length }).toEqual({
          ...script,
          faults: script.faults.length,
        });
      }
    },
  );

  test('shrinks to the faults that a failure needs, and runs no script twice', async () => {
    const seen: string[] = [];
    const scripts = faultScripts(fc, {
      kinds: ['crash', 'pause', 'cutLink'],
      incidentCountMax: 30,
    });
    const { counterexample } = await checkProperty(
      fc.property(scripts, (script) => {
        seen.push(String(script));
        return !/crash.*pause/s.test(String(script));
      }),
    );
    const faults = counterexample?.[0].faults ?? [];
    expect(faults.map(({ fault }) => fault.type)).toEqual(['crash', 'pause']);
    expect(Math.max(...faults.map(({ durationMs }) => durationMs))).toBeLessThan(400);
    expect(new Set(seen).size).toBe(seen.length);
  });

  test('leaves the network of a single agent alone', async () => {
    const scripts = await fc.sample(faultScripts(fc, { datacenters: ['only'] }), { numRuns: 100 });
    expect(scripts.flatMap(({ faults }) => faults).every(({ fault }) => 'node' in fault)).toBe(
      true,
    );
  });

  test.each([
    [{ datacenters: ['only'], kinds: ['cutLink'] }, 'cutLink needs two datacenters'],
    [{ kinds: ['flood'] }, 'one or more of crash, powerFailure'],
    [{ servers: 3 }, 'servers'],
  ])('refuses %j', (options, message) => {
    expect(() => faultScripts(fc, options as never)).toThrow(message);
    expect(() => faultScripts(options as never)).toThrow('the module fast-check');
  });
});
