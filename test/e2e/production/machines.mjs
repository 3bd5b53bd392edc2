// The commands for enrolled machines, typed at a client agent of a secondary datacenter.
import assert from 'node:assert/strict';
import { eventually } from '../../support/processes/agent-process.mjs';

export async function machineCases(fleet, check) {
  if (fleet.hasSharedFiles) return;
  const { dc2 } = fleet;
  const { client } = dc2;
  const machine = dc2.newAgent('client', 11, { services: [{ name: 'unlisted-web', port: 80 }] });
  const instances = () => client.get('health/service/unlisted-web');
  const statusOf = async ({ name }) =>
    (await client.get('operator/machines')).find(({ Name }) => Name === name)?.Status;

  await check('a machine enrols, and registers a listed service without a token', async () => {
    await client.konsul('machine services add unlisted-web');
    assert.match(await client.konsul('machine services list'), /^unlisted-web$/m);
    await machine.start();
    await eventually('it is registered', async () => assert.equal((await instances()).length, 1));
    assert.match(await client.konsul('machine list'), /dc2-client-11 +enrolled/);
  });
  await check('a revoked machine loses its node, and the others outlast a new secret', async () => {
    const files = ['server', 'client'].map((role) => fleet.securityFile(dc2.name, role));
    const old = fleet.readJson(files[1]).enrolment_secret;
    await client.konsul(`machine revoke ${machine.name}`);
    await client.konsul('machine replace-secret', ...files);
    assert.notEqual(fleet.readJson(files[1]).enrolment_secret, old);
    assert.deepEqual(await instances(), []);
    assert.deepEqual(await Promise.all([machine, dc2.clientAgent].map(statusOf)), [
      'revoked',
      'enrolled',
    ]);
    await machine.stop('SIGKILL');
    await client.konsul(`machine allow ${machine.name}`);
    // If the machine tried to enrol again before it was killed, it is listed as refused for 30 s.
    assert.match((await statusOf(machine)) ?? 'unlisted', /^(unlisted|refused)$/);
    await eventually('it is not listed', async () => {
      assert.equal(await statusOf(machine), undefined);
    });
    await client.konsul('machine services remove unlisted-web');
    assert.deepEqual(await client.get('operator/machines/services'), []);
    await eventually('the pool forgets it', async () => {
      // An earlier attempt may have pruned it since, and the command fails for an unknown node.
      if ((await client.konsul('members')).includes(machine.name))
        await client.konsul(`force-leave -prune ${machine.name}`);
      assert.doesNotMatch(await client.konsul('members'), /client-11/);
    });
  });
}
