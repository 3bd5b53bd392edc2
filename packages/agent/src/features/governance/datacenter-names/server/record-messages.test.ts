import { VirtualClock } from '@konsul/simulation';
import { expect, test } from 'vitest';
import { encodeCommand } from '../../../../../test/support/commands.js';
import { Network } from '../../../../../test/support/name-cores.js';
import type { ServerParts } from '../../../../cluster/server-module.js';
import { StateHolder } from '../../../../store/state-holder.js';
import { StateTransaction } from '../../../../store/state-transaction.js';
import { federationRoleTable, roleOf } from '../../../global/federation/table.js';
import { stateSchema } from '../../../state-machine.js';
import { emptyRecord } from '../record.js';
import type { Names } from './names.js';
import { RecordMessages } from './record-messages.js';

const ALL = ['own', 'peer', 'third'];
const USUAL = { members: ALL, secret: 'present', hasAcl: true, isTenant: false, isDialled: false };

function messagesAt(datacenter: string, { members, secret, hasAcl, isTenant }: typeof USUAL) {
  const holder = new StateHolder(stateSchema);
  const id = 'aaaaaaaa-0000-4000-8000-000000000000';
  const area = { id, peerDatacenter: 'peer', datacenter, retryJoin: [], useTls: true, isTenant };
  holder.apply(encodeCommand({ type: 'area-create-with-trust', ...area }), 1);
  const transaction = new StateTransaction(holder.state, 2);
  const claim = { primary: 'own', epoch: 1, cuts: 0 };
  const record = { id: 'federation', secrets: [secret], members, gone: [], ...claim };
  transaction.table(federationRoleTable).put({ ...roleOf(holder.state), record });
  const server = {
    holder: { state: transaction.commit().state },
    context: {
      nodeId: datacenter,
      clock: new VirtualClock(),
      config: { datacenter, acl: { isEnabled: hasAcl } },
    },
    clusterId: () => datacenter,
    group: { contact: {} },
    consensus: { isLeaderKnown: true },
  } as unknown as ServerParts;
  const network = new Network();
  const site = network.add(datacenter, datacenter);
  site.sees(network.add('own', 'own'));
  const names = { core: site.core, facts: { federation: () => undefined } } as unknown as Names;
  return new RecordMessages(server, names);
}

test.each<[string, Partial<typeof USUAL>, string[], boolean]>([
  ['a member', {}, ALL, true],
  ["a caller with a member's name but without the secret", { secret: 'other' }, [], false],
  ['a dialled member with another secret', { secret: 'other', isDialled: true }, [], true],
  [
    'a datacenter outside of our federation',
    { secret: 'other', members: ['own'] },
    ['peer'],
    false,
  ],
  ['any caller without access control', { secret: 'other', hasAcl: false }, ALL, true],
  ['a tenant', { isTenant: true, hasAcl: false, isDialled: true }, [], false],
])('the records and the view of %s', (_, differences, names, isViewBelieved) => {
  const receiver = { ...USUAL, ...differences };
  const wants = { wantsAll: false, isQuestion: false };
  const to = { datacenter: 'own', nodeId: 'own' };
  const bytes = messagesAt('peer', USUAL).write(to, ALL.map(emptyRecord), wants);
  const from = { datacenter: 'peer', nodeId: 'peer' };
  const received = messagesAt('own', receiver).read(from, bytes, receiver.isDialled);
  expect(received.believed.map(({ datacenter }) => datacenter)).toEqual(names);
  expect(received.isReportBelieved && received.report.view !== undefined).toBe(isViewBelieved);
});
