import { expect, test } from 'vitest';
import { loadConfig } from '../../config/load-config.js';
import { FakeConfigHost } from '../../config/testing/fake-config-host.js';
import { lanTags, wideTags } from './agent-tags.js';

test.each([
  ['', '0'],
  ['acl { enabled = true }', '1'],
])('the tags say whether access is controlled: %s', async (acl, said) => {
  const load = (more: string) =>
    loadConfig({ hcl: [`data_dir = "/d" ${more} ${acl}`] }, { host: new FakeConfigHost() });
  const [server, client] = [await load('server = true'), await load('')];
  const tags = [
    lanTags({ config: server, nodeId: 'a' }, 8302, undefined),
    wideTags({ config: server, nodeId: 'a' }, undefined),
    lanTags({ config: client, nodeId: 'b' }, undefined, undefined),
  ];
  expect(tags.map(({ acls }) => acls)).toEqual([said, said, said]);
});

test('a server that probes announces its open ports, the default one of xDS included', async () => {
  const block = 'agentless { check_targets = ["10.7.0.0/16"] } xds { enabled = true }';
  const hcl = [`data_dir = "/d" server = true ${block}`];
  const config = await loadConfig({ hcl }, { host: new FakeConfigHost() });
  expect(lanTags({ config, nodeId: 'a' }, 8302, undefined)['api_ports']).toBe('8500,8600,8502');
});
