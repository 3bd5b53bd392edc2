import { beforeEach, describe, expect, test } from 'vitest';
import { sentRequest } from '../../../../../test/support/global-requests.js';
import { StateLog } from '../../../../../test/support/state-log.js';
import { entryOf, formatOfEntry } from '../../../../store/command-set.js';
import { treeOf } from '../../../../store/state.js';
import { StateTransaction } from '../../../../store/state-transaction.js';
import { policyCreate } from '../../../access/acl/write-endpoints.js';
import { kvApply } from '../../../data/kv/endpoints.js';
import { globalValue } from '../../../data/kv/global-keys.js';
import { kvTable } from '../../../data/kv/table.js';
import { globalEndpoints, globalKinds } from '../../../registry.js';
import { stageItem } from '../staged-items.js';
import { roleOf, stagedTable } from '../table.js';
import { requestCommand } from './command.js';
import { federationExecute } from './endpoint.js';
import { globalRequestCodec } from './messages.js';
import { planInputOf } from './plan.js';
import {
  ANSWER_BYTES_MAX,
  ANSWERS_BYTES_MAX,
  forgetWrite,
  storedResult,
  storeResult,
} from './stored-results.js';

const set = (key: string) =>
  ({ type: 'kv-set', key, value: new Uint8Array(1), flags: 0n }) as const;

let log: StateLog;

beforeEach(() => {
  log = new StateLog();
  log.act({ type: 'found', secret: 'f' });
});

test('the kinds of global data keep the order on which the results of log entries depend', () => {
  expect(globalKinds.map(({ number }) => number)).toEqual([
    0, 6, 1, 5, 2, 4, 3, 70, 71, 7, 8, 72, 80, 81,
  ]);
});

test('the primary knows every request that a log can name', () => {
  expect([...globalEndpoints.keys()].sort()).toMatchInlineSnapshot(`
    [
      "ACL.Logout",
      "ACL.PolicyCreate",
      "ACL.PolicyDelete",
      "ACL.PolicyImport",
      "ACL.PolicyUpdate",
      "ACL.RoleCreate",
      "ACL.RoleDelete",
      "ACL.RoleImport",
      "ACL.RoleUpdate",
      "ACL.TokenCreate",
      "ACL.TokenDelete",
      "ACL.TokenImport",
      "ACL.TokenUpdate",
      "ConfigEntry.Apply",
      "ConfigEntry.Delete",
      "GlobalHistory.Undo",
      "Intention.Apply",
      "Intention.Edit",
      "KVS.Apply",
      "PreparedQuery.Apply",
      "Region.Apply",
      "Txn.Apply",
      "acl-bootstrap",
      "acl-built-ins",
      "acl-login",
      "acl-token-reap",
      "authority-activate",
      "authority-forget",
      "config-set",
    ]
  `);
});

test('a request that changes nothing makes no version', () => {
  log.execute(kvApply, set('global/a'));
  const role = roleOf(log.state);
  expect(log.execute(kvApply, set('global/a'))).toBe(true);
  expect(log.execute(kvApply, { type: 'kv-delete-tree', prefix: 'global/none/' })).toBe(true);
  expect(roleOf(log.state)).toBe(role);
});

test('a request that is twice in the log runs once', () => {
  const creation = { ...set('global/a'), type: 'kv-cas', expectedIndex: 0 } as const;
  expect(log.execute(kvApply, creation, 'twice')).toBe(true);
  log.execute(kvApply, { type: 'kv-delete', key: 'global/a' });
  expect(log.execute(kvApply, creation, 'twice')).toBe(true);
  expect(treeOf(log.state, kvTable).get('global/a')).toBeUndefined();
});

test('a request about local data is refused', () => {
  expect(log.execute(kvApply, set('local'))).toMatch(/names no global data/);
  expect(treeOf(log.state, kvTable).size).toBe(0);
});

test("the log entry of a request needs the format of the request's own command", () => {
  const sent = sentRequest(kvApply, set('global/a'), { state: log.state, id: 'a' });
  const logged = { sent, datacenter: 'dc1', accessorId: '', nowMs: 0, added: [] };
  const formats = [1, 5].map((format) =>
    formatOfEntry(entryOf(requestCommand, { ...logged, format })),
  );
  expect(formats).toEqual([4, 5]);
});

test('a primary without access control takes requests about access control', () => {
  const policy = { id: '', name: 'p', description: '', rules: '', datacenters: [] };
  const command = globalRequestCodec.encode(
    sentRequest(policyCreate, policy, { state: log.state, id: 'a' }),
  );
  const call = { from: 'dc2', command, seals: [] };
  expect(federationExecute.rule.authorise(call, log.state, () => true)).toBeUndefined();
});

test('a request about a key does not pay for the staged values of other keys', () => {
  const transaction = new StateTransaction(log.state, 9);
  for (const key of ['global/a', 'global/b']) {
    stageItem(transaction, globalKinds, {
      key,
      value: globalValue(0n, new Uint8Array(1)),
      owner: 'r',
    });
  }
  const { state } = transaction.commit();
  expect(planInputOf(kvApply.global, set('global/c'), state).state).toBe(state);
  const staged = treeOf(planInputOf(kvApply.global, set('global/a'), state).state, stagedTable);
  expect(Array.from(staged.entries(), ({ key }) => key)).toEqual(['global/b']);
});

describe('stored results', () => {
  const resultOf = (bytes: number) => ({
    refusal: '',
    run: 'r',
    index: 1,
    outcome: new Uint8Array(bytes),
  });

  test('have a total limit, which never costs a short answer, and old ones make room', () => {
    const transaction = new StateTransaction(log.state, 9);
    const count = ANSWERS_BYTES_MAX / ANSWER_BYTES_MAX;
    for (let at = 0; at < count; at += 1)
      storeResult(transaction, `${at}`, resultOf(ANSWER_BYTES_MAX));
    storeResult(transaction, 'short', resultOf(4));
    forgetWrite(transaction, '0');
    storeResult(transaction, 'late', resultOf(ANSWER_BYTES_MAX));
    const { state } = transaction.commit();
    const lengths = ['1', `${count - 1}`, 'short', 'late'].map(
      (id) => storedResult(state, id)?.outcome?.length,
    );
    expect(lengths).toEqual([ANSWER_BYTES_MAX, undefined, 4, ANSWER_BYTES_MAX]);
  });
});
