import { expect, test } from 'vitest';
import { lanTags, SETTINGS_TAG, tagBytes } from '../../../cluster/gossip/agent-tags.js';
import { decodeSettingsTag, settingValues } from '../../../config/agreed-settings.js';
import { loadConfig } from '../../../config/load-config.js';
import { FakeConfigHost } from '../../../config/testing/fake-config-host.js';
import { compareVoters, differencesIn } from './compare-settings.js';

const load = (hcl: string) =>
  loadConfig({ hcl: [`data_dir = "/d"\n${hcl}`] }, { host: new FakeConfigHost() });
const server = async (name: string, hcl: string) => ({
  names: [name],
  count: 1,
  settings: settingValues(await load(`server = true\n${hcl}`)),
});
const tagOf = async (hcl: string) =>
  lanTags({ config: await load(hcl), nodeId: 'a' }, undefined, undefined)[SETTINGS_TAG] ?? '';
const clients = (tag: string, count: number, ...names: string[]) => ({
  names,
  count,
  settings: decodeSettingsTag(tag),
});

test('the rarest value comes first, and hidden names are only counted', async () => {
  const usual = clients(await tagOf('domain = "Consul."'), 9999, 'c1');
  const other = clients(await tagOf('domain = "corp"'), 2);
  expect(differencesIn([await server('s1', ''), usual, other])).toEqual([
    {
      key: 'domain',
      evidence: ['domain is corp at 2 agents', 'domain is consul at c1, s1 and 9,998 others'],
    },
  ]);
});

test('missing values, those of newer releases, and those that may be left out, are no difference', async () => {
  const reports = [
    await server('s1', 'bootstrap_expect = 3'),
    await server('s2', 'acl { default_policy = "deny", enabled = false }'),
    { names: ['untold'], count: 1, settings: [] },
    clients('consul', 1),
    clients('consul/false//newer', 1),
  ];
  expect(differencesIn(reports)).toEqual([]);
});

test('long values stay distinct in a short tag, which gives way to the needed ones', async () => {
  const domain = (end: string) => `domain = "${'a'.repeat(60)}.${end}"`;
  const [one, other] = [await tagOf(domain('x')), await tagOf(domain('y'))];
  expect(one.length).toBeLessThan(40);
  expect(differencesIn([await server('s1', domain('x')), clients(one, 1)])).toEqual([]);
  expect(differencesIn([clients(other, 1), clients(one, 1)])).toHaveLength(1);
  const config = { ...(await load('')), segment: 's'.repeat(300) };
  expect(lanTags({ config, nodeId: 'a' }, undefined, undefined)).not.toHaveProperty(SETTINGS_TAG);
  const usual = await tagOf('acl { enabled = true, default_policy = "deny" }');
  expect(tagBytes({ [SETTINGS_TAG]: usual }) - tagBytes({})).toBe(21);
});

const ON = 'automatic_failover = true';

test.each([
  [['', ON, ON], false, ['failover-off-at-primary']],
  [[ON, ON, ''], false, ['failover-disabled']],
  [['', ON, 'witness = true'], false, ['failover-off-at-primary']],
  [['', ON], false, ['settings-differ']],
  [[ON, ON, ON, ''], false, ['settings-differ']],
  [[ON, ON, `${ON}, durable_writes = true`], true, ['settings-differ']],
  [[ON, ON, `${ON}, durable_writes = false`], true, ['settings-differ']],
  [[ON, ON, 'witness = true, durable_writes = true'], true, []],
  [['', '', 'durable_writes = true'], false, []],
])('voters with %j, elections %s', async (settings, hasElections, found) => {
  const reports = await Promise.all(
    settings.map((hcl, at) => server(`dc${at}`, `domain = "d${at}"\nglobal_data { ${hcl} }`)),
  );
  const facts = { primary: 'dc0', hasElections, askedCount: reports.length };
  const { causes, notes } = compareVoters(reports, facts);
  expect([...causes, ...notes].map(({ cause }) => cause)).toEqual(found);
});
