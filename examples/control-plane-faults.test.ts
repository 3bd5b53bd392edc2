// Runs nine copies of control-plane/server.js, unchanged, under random faults.
import { setTimeout } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { type AnyFaultPlan, applyFaultPlan, faultPlans, runWorld } from '@konsul/simulation';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';

const PROGRAM = fileURLToPath(new URL('control-plane/server.js', import.meta.url));
const REGIONS = ['eu', 'us', 'ap'];
const SERVERS = REGIONS.flatMap((region, at) =>
  [1, 2, 3].map((number) => ({ region, name: region + number, address: `10.0.${at}.${number}` })),
);
const NAMES = SERVERS.map(({ name }) => name);
/** The distance between the two regions other than the one at the same place in `REGIONS`. */
const ONE_WAY_MS = [70, 85, 40];
const FAULTS_MS = 20_000;

/** Repeats a request at the given servers, in turn, until one of them does not fail. */
async function ask(servers: string[], path: string, init: RequestInit = {}): Promise<unknown> {
  for (let attempt = 0; ; attempt += 1) {
    try {
      const url = `http://${servers[attempt % servers.length]}:8080${path}`;
      const response = await fetch(url, { ...init, signal: AbortSignal.timeout(3_000) });
      const body = await response.json();
      if (response.ok) return body;
      if (response.status === 404) return undefined;
    } catch {
      // The server is down or slow.
    }
    await setTimeout(200);
  }
}

/** All servers, beginning with another one for each `turn`. */
const serversFor = (turn: number): string[] => [...NAMES, ...NAMES].slice(turn % NAMES.length);

/** A deployment runs once, and every later read shows it at its acknowledged place. */
async function deployTo(region: string, isBusy: () => boolean): Promise<void> {
  const acknowledged: string[] = [];
  const path = `/deployments/${region}`;
  for (let turn = 1; isBusy(); turn += 1) {
    const version = `v${turn}`;
    const post = { method: 'POST', body: version, headers: { 'idempotency-key': version } };
    const place = await ask(serversFor(turn), path, post);
    acknowledged.push(version);
    expect(place, `the place of ${version} in ${region}`).toBe(acknowledged.length);
    const listed = await ask(serversFor(turn + 4), path);
    expect(listed, `the deployments of ${region}`).toEqual(acknowledged);
    await setTimeout(300);
  }
}

/** Every acknowledged flag reaches every server, and no server forgets a flag that it has shown. */
async function setFlags(isBusy: () => boolean): Promise<void> {
  const acknowledged: string[] = [];
  const write = async (): Promise<void> => {
    for (let turn = 1; isBusy(); turn += 1) {
      await ask(serversFor(turn), `/flags/f${turn}`, { method: 'PUT', body: 'on' });
      acknowledged.push(`/flags/f${turn}`);
      await setTimeout(200);
    }
  };
  const watch = async (server: string): Promise<void> => {
    for (let shown: string | undefined; isBusy(); await setTimeout(1_000)) {
      if (shown) expect(await ask([server], shown), `${shown}, which ${server} showed`).toBe('on');
      const newest = acknowledged.at(-1);
      if (newest && (await ask([server], newest)) === 'on') shown = newest;
    }
  };
  const awaitCopies = async (server: string): Promise<void> => {
    const untilMs = performance.now() + 20_000;
    for (const flag of acknowledged) {
      while ((await ask([server], flag)) !== 'on') {
        if (performance.now() > untilMs)
          throw new Error(`${server} lacks the acknowledged ${flag}`);
        await setTimeout(1_000);
      }
    }
  };
  await Promise.all([write(), ...NAMES.map(watch)]);
  await Promise.all(NAMES.map(awaitCopies));
}

async function keepsPromises(seed: number, plan: AnyFaultPlan): Promise<void> {
  const pageFile = process.env['PAGE_FILE'] ?? 'failure.html';
  // The page must reach back to the write that a client misses at the end.
  const trace = { linesMax: 100_000 };
  const options = { seed, interceptsNodeApis: true, pageFile, trace } as const;
  await runWorld(options, async (world) => {
    const addressesOf = (region: string) =>
      SERVERS.filter((server) => server.region === region).map(({ address }) => address);
    const regions = Object.fromEntries(REGIONS.map((region) => [region, addressesOf(region)]));
    for (const { region, name, address } of SERVERS) {
      world.addProgram(name, PROGRAM, {
        address,
        args: ['config.json', region, address, 'data'],
        env: { CLUSTER_SECRET: region.repeat(32) },
        cwd: '/srv',
        files: { 'config.json': JSON.stringify({ regions, tls: false }) },
      });
    }
    const namesOf = (region: string) => NAMES.filter((name) => name.startsWith(region));
    for (const [at, from] of REGIONS.entries()) {
      for (const to of REGIONS.filter((region) => region !== from)) {
        const minMs = ONE_WAY_MS[3 - at - REGIONS.indexOf(to)] ?? 0;
        const latency = { type: 'uniform', minMs, maxMs: minMs + 5 } as const;
        world.degrade({ latency }, { from: namesOf(from), to: namesOf(to) });
      }
    }
    world.addNode('client', () => {});
    const run = (work: () => Promise<unknown>) =>
      world.complete(world.runIn('client', work), 120_000);
    await run(() => Promise.all(NAMES.map((name) => ask([name], '/flags/none'))));

    const startMs = world.clock.nowMs();
    applyFaultPlan(world, plan);
    // The clients go on after the faults, since a server may show the damage only when it is back.
    const isBusy = () => world.clock.nowMs() < startMs + FAULTS_MS + 5_000;
    await run(() => Promise.all([setFlags(isBusy), ...REGIONS.map((to) => deployTo(to, isBusy))]));
  });
}

test('three regions lose no deployment and no flag', { timeout: 3_600_000 }, async () => {
  const plans = faultPlans(fc, { nodes: NAMES, durationMs: FAULTS_MS });
  const seeds = fc.noShrink(fc.nat());
  const numRuns = Number(process.env['SIM_SEEDS'] ?? 2);
  // A run takes about ten seconds. Without `endOnFailure`, fast-check spends minutes on a shorter plan.
  const options = { seed: 1, numRuns, endOnFailure: true };
  await fc.assert(fc.property(seeds, plans, keepsPromises), options);
});
