import { seededRng } from '@konsul/runtime';
import { applyFaultPlan, formatFaultPlan, generateDeploymentPlan } from '@konsul/simulation';
import { describe, expect, test } from 'vitest';
import { DeployedPools, KINDS, type MemberOptions } from '../support/deployed-pools.js';

/** `SIM_SEEDS` sets the number of deployments that are simulated for each package. */
const SEEDS = Array.from({ length: Number(process.env['SIM_SEEDS'] ?? 4) }, (_, at) => at + 1);
const OURS = ['a', 'b', 'c', 'd'];
const THEIRS = ['x', 'y'];

/** The options that the guide recommends for several machines. */
function recipe(service: string): MemberOptions {
  return { seeds: [service], wire: { label: service } };
}

describe.each(KINDS)('two services with %s', (kind) => {
  test.each(SEEDS)('end as two whole pools after any deployment (seed %i)', async (seed) => {
    const pools = new DeployedPools(kind, seed);
    pools.world.dns.set('ours', OURS);
    pools.world.dns.set('theirs', THEIRS);
    pools.add(OURS, recipe('ours'));
    pools.add(THEIRS, recipe('theirs'));
    const plan = generateDeploymentPlan(seededRng(seed), {
      nodes: OURS,
      strangers: THEIRS,
      dnsNames: ['ours'],
      durationMs: 120_000,
    });
    await pools.world.runAsync(applyFaultPlan(pools.world, plan));
    const shown = `plan:\n${formatFaultPlan(plan)}`;
    // A reconnect to a reused address may come a minute after the last fault.
    await pools.run(60_000);
    expect(
      pools.seenBy(OURS).filter((name) => THEIRS.includes(name)),
      shown,
    ).toEqual([]);
    expect(
      pools.seenBy(THEIRS).filter((name) => OURS.includes(name)),
      shown,
    ).toEqual([]);
    expect(await pools.becomePool(OURS, 60_000), shown).toBe(true);
    expect(await pools.becomePool(THEIRS, 60_000), shown).toBe(true);
    expect(
      pools.lines.filter(({ level }) => level === 'error'),
      shown,
    ).toEqual([]);
  });
});
