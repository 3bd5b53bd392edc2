import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { World, writePage } from '@konsul/simulation';
import { expect, onTestFinished, test } from 'vitest';
import { silentLogger, startCluster } from '../src/index.js';

const HOSTS = ['10.0.0.1', '10.0.0.2', '10.0.0.3'];

test("the simulator's page hides the periodic calls, but not their failures", async () => {
  const world = new World({ seed: 1 });
  const folder = mkdtempSync(join(tmpdir(), 'konsul-page-'));
  onTestFinished(() => world.close().finally(() => rmSync(folder, { recursive: true })));
  const submits: (() => Promise<number>)[] = [];
  for (const host of HOSTS) {
    const boot = async ({ network, clock, rng, disk }) => {
      const parts = { network, clock, rng, disk, logger: silentLogger };
      const cluster = await startCluster({ name: 'page', host, peers: HOSTS, ...parts });
      const machine = { apply: () => 1, snapshot: () => null, restore() {} };
      const group = await cluster.replicate({ directory: '/data', expect: 3, machine });
      submits.push(() => group.submit(null));
    };
    world.addNode(host, boot, { address: host });
  }
  await world.runForAsync(4_000);
  await world.complete(Promise.all(submits.map((submit) => submit())));
  await world.runForAsync(2_000);
  world.partition(HOSTS.map((host) => [host]));
  await world.runForAsync(3_000);

  const html = readFileSync(writePage(world, join(folder, 'run.html')), 'utf8');
  const text = /id="text">(.*)<\/noscript>/s.exec(html)?.[1];
  for (const method of ['$report', '$checkpoint', '$finding']) {
    expect(html).toContain(`sends call ${method}`);
    expect(text).not.toContain(`sends call ${method}`);
  }
  expect(text).toContain('sends call $submit');
  expect(text).toContain('call $report fails with');
});
