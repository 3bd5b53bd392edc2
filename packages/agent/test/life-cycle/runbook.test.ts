import { readFileSync } from 'node:fs';
import type * as api from '@konsul/client/api';
import { expect, onTestFinished, test } from 'vitest';
import { FakeHost } from '../../src/cli/testing/fake-host.js';
import {
  type DatacenterCalls,
  type Scenario,
  startScenario,
} from '../federation/simulated-calls.js';
import { withBackup } from '../promotion/backup-commands.js';
import { electedOf, VOTER } from '../promotion/elected-federation.js';
import { destroy } from '../promotion/emptied-datacenters.js';
import { spareServer } from './spare-servers.js';

const page = readFileSync(
  new URL('../../../../docs/guides/life-cycle.md', import.meta.url),
  'utf8',
);

/** The blocks below a heading. `at` is the last word of the line above a block. */
function blocksOf(heading: string): { at: string; lines: string[] }[] {
  const section = page.split(/^## /m).find((text) => text.startsWith(`${heading}\n`)) ?? '';
  return [...section.matchAll(/(\w+):\n\n```sh\n([^`]+)\n```/g)].map(([, at = '', text = '']) => ({
    at,
    lines: text.split('\n').map((line) => line.replace(/^konsul /, '')),
  }));
}

/** Returns a function that types the next block for an agent, and returns its output. */
function reader({ federation }: Scenario, ...headings: string[]): () => Promise<string> {
  const blocks = headings.flatMap(blocksOf).filter(({ at }) => at !== 'files');
  const files = {};
  onTestFinished(() => expect(blocks).toEqual([]));
  return async () => {
    const { at, lines } = blocks.shift() ?? expect.fail('the page has no further block');
    let output = '';
    for (const line of lines) {
      const typed = { at, line, bytes: new Uint8Array() };
      const { code, stdout, stderr } = await withBackup(federation, typed, () => ({ files }));
      expect(code, `${line}\n${stdout}${stderr}`).toBe(0);
      output += stdout;
    }
    return output;
  };
}

async function findingsAt(site: DatacenterCalls): Promise<string[]> {
  const { Causes, Notes = [] } = await site.ok<api.Explanation>(
    `GET internal/explain/${site.name}`,
  );
  return [...Causes, ...Notes].map(({ Cause, Subject }) => `${Cause} ${Subject}`);
}

async function untilFailed(
  { until }: Scenario,
  site: DatacenterCalls,
  count: number,
): Promise<void> {
  const members = () => site.ok<{ Status: number }[]>('GET agent/members?wan=1');
  await until(async () => (await members()).filter(({ Status }) => Status === 4).length === count);
}

const QUICK_GOSSIP = 'gossip_wan { probe_interval = "500ms", probe_timeout = "200ms" }';

test('a backup is tested, and cloned into staging', async () => {
  const scenario = await startScenario({ topology: 'areas' });
  const { federation, dc2 } = scenario;
  const hcl = 'primary_datacenter = "dc1"';
  const starts = [
    await spareServer(scenario, { name: 'server', datacenter: 'dc2', address: '10.9.0.1', hcl }),
    await spareServer(scenario, { name: 'staging', datacenter: 'staging', address: '10.9.0.2' }),
  ];
  const next = reader(scenario, 'Test a backup', 'Clone production into staging');
  await federation.run(async () => {
    await dc2.ok('PUT kv/global/app/mode', 'live');
    const [copy, staging] = await Promise.all(starts.map((start) => start()));
    await next();
    expect(await next()).toMatch(/dc2 is an isolated copy.*^live$/ms);
    await next();
    const keys = await Promise.all(
      [copy, staging, dc2].map((site) => site?.key('global/app/mode')),
    );
    expect(keys.map((key) => key?.value)).toEqual(['drill', 'live', 'live']);
  });
});

test('the first primary is retired, and its name is reused with its old files', async () => {
  const config = (): string => `${VOTER}\n${QUICK_GOSSIP}`;
  const scenario = electedOf(await startScenario({ datacenters: ['dc1', 'dc2', 'dc3'], config }));
  const { federation, dc1, dc2, until, status } = scenario;
  const next = reader(scenario, 'Retire a datacenter', 'Reuse a retired name');
  await federation.run(async () => {
    await scenario.untilVoters('dc1', 'dc2', 'dc3');
    await dc1.ok('PUT kv/global/a', 'kept');
    await next();
    expect(await next()).toMatch(/turns automatic failover off.*must name dc2/s);
    await until(async () => (await status('dc2'))?.Election === undefined);
    expect(await findingsAt(dc2)).toEqual([
      'removed-still-linked dc1',
      'configured-primary-removed dc1',
    ]);
    const start = await destroy(scenario, 'dc1');
    await untilFailed(scenario, dc2, 1);
    await next();
    expect(await dc2.ok('GET operator/reach')).toMatchObject([{ Datacenter: 'dc3' }]);

    await start();
    await until(async () => (await status('dc1'))?.Role === 'primary');
    for (const site of [dc1, dc2])
      expect(await findingsAt(site)).toContain('second-federation dc1');
    await next();
    await until(async () => (await status('dc1'))?.State === 'level');
    expect((await dc1.key('global/a'))?.value).toBe('kept');
    await scenario.untilVoters('dc1', 'dc2', 'dc3');
    expect(await findingsAt(dc2)).toEqual([]);
  });
});

test('the security files get another primary, and keep their tokens', async () => {
  const host = new FakeHost();
  await host.run('secure', 'init', '-datacenter=dc1,dc2,dc3,dc4', '-primary=dc1');
  const files = (): object[] =>
    [1, 2, 3, 4].map((at) => JSON.parse(String(host.files[`konsul-dc${at}-server.json`])));
  const before = files();
  const [line = ''] = blocksOf('Retire a datacenter').find(({ at }) => at === 'files')?.lines ?? [];
  expect(await host.run(...line.split(' '))).toMatchObject({ code: 0 });
  expect(files()).toEqual(before.map((file) => ({ ...file, primary_datacenter: 'dc2' })));
});

test('a federation is split', async () => {
  const datacenters = ['dc2', 'dc1', 'dc3', 'dc4'];
  const scenario = electedOf(await startScenario({ datacenters, config: () => QUICK_GOSSIP }));
  const { federation, dc1, dc2, dc3, at } = scenario;
  const next = reader(scenario, 'Split a federation');
  await federation.run(async () => {
    await dc2.ok('PUT kv/global/a', 'kept');
    expect(await next()).toContain('global tokens, the trust domain');
    // The page says to wait for this.
    for (const site of [dc3, at('dc4')]) {
      const roleOf = async () => (await site.ok<{ Role: string }>('GET operator/federation')).Role;
      await scenario.until(async () => (await roleOf()) === 'none');
    }
    await next();
    await next();
    expect(await findingsAt(dc2)).toEqual(['removed-still-linked dc3', 'removed-still-linked dc4']);
    expect(await findingsAt(dc3)).toEqual(['removed-still-linked dc1', 'removed-still-linked dc2']);
    scenario.cutOff('dc3', 'dc4');
    for (const site of [dc2, dc3]) await untilFailed(scenario, site, 2);
    await next();
    await next();
    for (const site of [dc1, at('dc4')]) await site.ok('PUT kv/global/b', site.name);
    for (const [site, partner] of [
      [dc2, 'dc1'],
      [dc3, 'dc4'],
    ] as const) {
      expect((await site.key('global/a'))?.value).toBe('kept');
      expect((await site.key('global/b'))?.value).toBe(partner);
      expect(await site.ok('GET operator/reach')).toMatchObject([{ Datacenter: partner }]);
      expect(await findingsAt(site)).toEqual([]);
    }
  });
});

test('a removed datacenter without global data does not follow its files back in', async () => {
  const { federation, dc1, status } = electedOf(await startScenario({ acl: false }));
  await federation.run(async () => {
    await dc1.ok(`PUT operator/federation/remove?name=dc2&epoch=${(await status('dc1'))?.Epoch}`);
    await federation.sleep(15_000);
    expect((await status('dc1'))?.Members).toEqual(['dc1']);
  });
});
