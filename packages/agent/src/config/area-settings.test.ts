import { expect, test } from 'vitest';
import type { AgentConfig } from './agent-config.js';
import { declaredAreas } from './area-settings.js';
import { loadConfig } from './load-config.js';
import { FakeConfigHost } from './testing/fake-config-host.js';

const SERVER = 'data_dir = "/d", server = true, insecure = true';

function load(...files: readonly string[]): Promise<AgentConfig> {
  const hcl = [SERVER, ...files];
  return loadConfig({ hcl }, { host: new FakeConfigHost({}) });
}

test('the blocks of all files add up, and declare one area for each peer', async () => {
  const config = await load(
    'area { peer_datacenter = ["East", "west"], relay_to = ["*", "North"] }',
    `area { peer_datacenter = "shop", retry_join = ["shop.example.com"], tenant = true }
     area { peer_datacenter = "lab", token_in_overviews = false }`,
  );
  const plain = { retryJoin: [], relayTo: [], isTenant: false, hasTokenInOverviews: undefined };
  expect(declaredAreas(config)).toEqual([
    { ...plain, peerDatacenter: 'east', relayTo: ['*', 'north'] },
    { ...plain, peerDatacenter: 'west', relayTo: ['*', 'north'] },
    { ...plain, peerDatacenter: 'shop', retryJoin: ['shop.example.com'], isTenant: true },
    { ...plain, peerDatacenter: 'lab', hasTokenInOverviews: false },
  ]);
});

test.each([
  ['a.json', '{"area": {"peer_datacenter": "east", "relay_to": ["*"]}}'],
  ['a.json', '{"area": [{"peer_datacenter": ["east"], "relay_to": ["*"]}]}'],
  ['a.yaml', 'area:\n  - peer_datacenter: east\n    relay_to: ["*"]'],
])('%s declares an area by %j', async (name, text) => {
  const host = new FakeConfigHost({ [`/${name}`]: text });
  const config = await loadConfig({ paths: [`/${name}`], hcl: [SERVER] }, { host });
  expect(declaredAreas(config)).toMatchObject([{ peerDatacenter: 'east', relayTo: ['*'] }]);
});

test.each([
  ['relay_to = ["*"]', 'area[0].peer_datacenter: must be given'],
  ['peer_datacenter = "a b"', 'area[0].peer_datacenter: must be'],
  ['peer_datacenter = "DC1"', "must differ from this agent's datacenter"],
  ['peer_datacenter = "a" }\narea { peer_datacenter = "A"', '"a" is repeated'],
  ['peer_datacenter = ["a", "b"], retry_join = ["h"]', 'needs a block with one peer_datacenter'],
  ['peer_datacenter = "a", retry_join = ["h:port"]', 'must hold addresses such as'],
  ['peer_datacenter = "a", retry_join = ["provider=aws secret_access_key=x"]', 'retry_join'],
  ['peer_datacenter = "a", relay_to = ["b c"]', 'must hold * or names'],
  ['peer_datacenter = "a", tenant = true, relay_to = ["*"]', 'cannot be set for a tenant'],
  ['peer_datacenter = "a", tenant = true, token_in_overviews = true', 'cannot be true for a'],
  [
    'peer_datacenter = "a", tenant = true }\narea { peer_datacenter = "b", relay_to = ["A"]',
    'no calls are relayed to a tenant',
  ],
])('area { %s } is refused', async (keys, problem) => {
  await expect(load(`area { ${keys} }`)).rejects.toThrow(problem);
});

test('a client agent warns that a block has no effect', async () => {
  const { warnings } = await load('server = false\narea { peer_datacenter = "hub" }');
  expect(warnings.join()).toContain('only servers are in areas');
});
