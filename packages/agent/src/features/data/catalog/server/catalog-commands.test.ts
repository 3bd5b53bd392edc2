import { expect, test } from 'vitest';
import { LocalRig } from '../../../../../test/local/local-rig.js';
import { clientMember } from '../../../../../test/support/pool-members.js';
import type { RegisterCommand } from '../commands.js';
import { catalogRegister } from '../endpoints.js';
import type { CatalogNode } from '../model.js';
import { commandFor } from './catalog-commands.js';

function aliveAt(host: string, known: CatalogNode | undefined): RegisterCommand {
  const given = clientMember('n1', { endpoint: { host, port: 8301 } });
  const member = { ...given, tags: { ...given.tags, id: 'id-1' } };
  const action = { type: 'register-alive', member, serverPort: undefined } as const;
  return commandFor(action, { datacenter: 'dc1', known }) as RegisterCommand;
}

test("the leader's command for a new member keeps the metadata that its agent registered meanwhile", async () => {
  const rig = new LocalRig();
  const command = aliveAt('10.0.0.1', undefined);
  await rig.start();
  rig.requester.apply(catalogRegister, command);
  expect(rig.requester.node('n1')).toMatchObject({
    node: { meta: { rack: 'r1' } },
    checks: [{ checkId: 'serfHealth', status: 'passing' }],
  });
});

test("the leader's command for a member that has moved changes its address", async () => {
  const rig = new LocalRig();
  await rig.start();
  rig.requester.apply(catalogRegister, aliveAt('10.0.0.2', rig.requester.node('n1')?.node));
  expect(rig.requester.node('n1')?.node).toMatchObject({
    address: '10.0.0.2',
    meta: { rack: 'r1' },
  });
});
