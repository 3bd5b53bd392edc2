// A hub of three servers loses its disks, and is restored after it has bootstrapped a federation of
// its own. With TLS, access control and unchanged files, over areas and over the WAN pool:
//   npm run e2e -- lost-hub
import assert from 'node:assert/strict';
import { eventually } from '../support/processes/agent-process.mjs';
import { isInOwnNetwork } from '../support/processes/separate-network.mjs';
import { playInOwnNetwork } from './production/own-fleet.mjs';

async function loseAndRestore(fleet, link) {
  const primary = 'dc1';
  await fleet.secure([primary, 'dc2']);
  const hub = fleet.datacenter(1, { primary, serverCount: 3 });
  const serverConfig =
    link === 'wan' ? { retry_join_wan: hub.serverHosts, retry_interval_wan: '1s' } : {};
  const site = fleet.datacenter(2, { primary, serverConfig });
  await Promise.all([hub.startServers(), site.servers[0].start()]);
  await eventually('the hub has tokens', () => hub.server.get('acl/token/self'));
  if (link === 'areas') {
    const { server } = site;
    site.server = server.withToken(
      fleet.readJson(fleet.securityFile(site.name, 'server')).management_token,
    );
    await hub.server.konsul(`operator area create -peer-datacenter=${site.name}`);
    await eventually('the site creates its area', () =>
      site.server.konsul(
        `operator area create -peer-datacenter=${primary} -retry-join=${hub.hostOf(1)}`,
      ),
    );
    site.server = server;
  }
  await eventually('the site writes global data', () => site.server.ok('PUT kv/global/a', 'old'));

  const token = await hub.server.ok('PUT acl/token', { Policies: [{ Name: 'global-management' }] });
  await hub.server.konsul(`snapshot save ${link}.snap`);
  await hub.server.ok(`DELETE acl/token/${token.AccessorID}`);
  await hub.server.ok('PUT kv/global/a?durable', 'new');
  await hub.destroyServers();

  // The site waits, so that the hub's bootstrap is sure to come first.
  process.kill(site.servers[0].pid, 'SIGSTOP');
  await hub.startServers();
  const status = () => hub.server.get('operator/federation');
  await eventually('the hub bootstraps', async () =>
    assert.equal((await status()).Role, 'primary'),
  );
  process.kill(site.servers[0].pid, 'SIGCONT');
  await eventually('the site calls', async () =>
    assert.ok((await status()).LastError.includes(site.name)),
  );
  console.log(await hub.server.konsul(`backup restore -recover -yes ${link}.snap`));
  console.log(await eventually('all agree', () => hub.server.konsul('cluster reconcile -yes')));

  assert.equal((await hub.server.ask('GET kv/global/a?raw')).text, 'new');
  for (const agent of [...hub.servers, ...site.servers]) {
    const caller = fleet.callerAt(agent);
    await caller.ok('PUT kv/global/b', 'x');
    assert.equal(await caller.withToken(token.SecretID).statusOf('acl/tokens'), 403);
  }
  console.log(`${link}: the hub has the newer key, and refuses the deleted token`);
}

if (isInOwnNetwork()) {
  for (const link of ['areas', 'wan']) {
    await playInOwnNetwork('lost-hub', {}, (fleet) => loseAndRestore(fleet, link));
  }
}
