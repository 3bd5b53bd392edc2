import { expect, test } from 'vitest';
import { eventually } from '../../../../test-support/eventually.js';
import { stopAgentsAfterEach } from '../federation/agents.js';
import { createRoot, konsul, link, startSite } from '../federation/tenant-hub.js';

stopAgentsAfterEach();

const FIND_VAULT = 'service "vault" { policy = "read" }\nnode_prefix "vault-" { policy = "read" }';

test('DNS of a tenant gets a token of the hub', { timeout: 60_000 }, async () => {
  let added = '';
  const root = await createRoot();
  const [hub, acme] = await Promise.all([
    startSite(root, 'hub'),
    startSite(root, 'acme', '', () => added),
  ]);
  await link(hub, acme, '-tenant');
  const Service = { Service: 'vault' };
  await hub.caller.ok('PUT catalog/register', { Node: 'vault-1', Address: '10.0.0.7', Service });
  const explain = () => konsul(acme.server, acme.token, 'explain vault.service.hub.consul');
  const fault = { cause: 'dns-token-missing', command: 'reload' };
  expect((await explain()).stdout).toMatch(
    new RegExp(`\\(${fault.cause}\\).\n  Cure: .*konsul ${fault.command}`),
  );

  const { SecretID } = await hub.caller.tokenWith('acme', FIND_VAULT);
  added = `acl { tokens { dns_by_datacenter { hub = "${SecretID}" } } }`;
  expect(await konsul(acme.server, acme.token, fault.command)).toMatchObject({ code: 0 });
  await eventually(async () => expect(await explain()).toMatchObject({ code: 0 }));
});
