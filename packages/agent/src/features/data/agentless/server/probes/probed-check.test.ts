import { expect, test } from 'vitest';
import { checkWith } from '../../../../../../test/support/definitions.js';
import { tableKey } from '../../../../../store/byte-string.js';
import { Hooks } from '../../../../../store/hooks.js';
import { emptyState } from '../../../../../store/state.js';
import { StateTransaction } from '../../../../../store/state-transaction.js';
import { emptyCheckProbe } from '../../../catalog/check-probe.js';
import { ensureCheck } from '../../../catalog/checks.js';
import { ensureNode } from '../../../catalog/nodes.js';
import { SERF_CHECK_ID } from '../../../catalog/reserved-names.js';
import { probedCheckAt } from './probed-check.js';

function isProbed(checkIds: readonly string[]): boolean {
  const transaction = new StateTransaction(emptyState({ hooks: new Hooks([]) }), 1);
  const meta = { 'external-node': 'true' };
  const node = { id: '', node: 'db', address: '10.7.0.1', datacenter: 'dc1', meta };
  ensureNode(transaction, { ...node, taggedAddresses: {} });
  const probe = { ...emptyCheckProbe, tcp: 'localhost:80' };
  for (const checkId of checkIds) ensureCheck(transaction, 'db', checkWith({ checkId, probe }));
  const name = { isExternal: true, key: tableKey('db', 'port') };
  return probedCheckAt(transaction.commit().state, name, 0) !== undefined;
}

test('servers leave the checks of an external node to its agent, if it has one', () => {
  expect([isProbed(['port']), isProbed(['port', SERF_CHECK_ID])]).toEqual([true, false]);
});
