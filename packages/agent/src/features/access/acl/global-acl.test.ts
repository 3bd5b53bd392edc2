import type { Message } from '@konsul/replicator/core/internal';
import { messageCodec, sealedCodec } from '@konsul/replicator/wire/internal';
import { beforeEach, describe, expect, test } from 'vitest';
import { StateLog } from '../../../../test/support/state-log.js';
import { treeOf } from '../../../store/state.js';
import { federationCall } from '../../global/federation/endpoints.js';
import { GlobalItems, stateReader } from '../../global/federation/global-items.js';
import type { FederationCall } from '../../global/federation/messages.js';
import { ownItemCount } from '../../global/federation/server/federation-report.js';
import { versionTable } from '../../global/federation/table.js';
import type { GlobalEndpoint } from '../../global-rule.js';
import { globalKinds } from '../../registry.js';
import { anonymousToken, builtInPolicies, emptyToken, managementPolicy } from './built-in.js';
import { globalTokens } from './global-acl.js';
import { policiesOf, tokensOf } from './lookup.js';
import type { TokenDefinition } from './model.js';
import { bootstrapTable, tokenDefinitionCodec } from './table.js';
import {
  policyCreate,
  policyDelete,
  policyImport,
  tokenCreate,
  tokenDelete,
  tokenImport,
  tokenUpdate,
} from './write-endpoints.js';

const policy = {
  id: '33333333-3333-4333-8333-333333333333',
  name: 'kv',
  description: '',
  rules: '',
  datacenters: [],
};
const token: TokenDefinition = {
  ...emptyToken,
  accessorId: '11111111-1111-4111-8111-111111111111',
  secretId: '22222222-2222-4222-8222-222222222222',
};

let log: StateLog;

/**
 * Handles a write as the request path of the primary does.
 * @returns the answer, or undefined if the write is not global and so belongs in the datacenter's
 * own log.
 */
function ask<Request, Response>(
  endpoint: GlobalEndpoint<Request, Response>,
  request: Request,
): unknown {
  const isGlobal = endpoint.global.isGlobal?.(request, log.state) ?? true;
  return isGlobal ? log.execute(endpoint, request) : undefined;
}

const keys = (): readonly string[] =>
  Array.from(new GlobalItems(globalKinds, stateReader(log.state)).items(), ({ key }) => key);

beforeEach(() => {
  log = new StateLog();
  log.apply({ type: 'acl-built-ins', policies: builtInPolicies, tokens: [anonymousToken] });
});

test('built-in tokens and policies do not count as data that a datacenter loses when it joins a federation', () => {
  expect(keys()).toHaveLength(3);
  expect(ownItemCount(log.state)).toBe(0);
  log.apply({ type: 'acl-policy-create', ...policy });
  expect(ownItemCount(log.state)).toBe(1);
});

describe('in a federation', () => {
  beforeEach(() => {
    log.act({ type: 'found', secret: 'f' });
  });

  test('policies and tokens are written as global data, after the same checks as without a federation', () => {
    expect(ask(policyCreate, policy)).toMatchObject(policy);
    expect(policiesOf(log.state).byName('KV')).toMatchObject({ id: policy.id });
    const other = { ...policy, id: '44444444-4444-4444-8444-444444444444' };
    expect(ask(policyCreate, other)).toMatch(/already exists/);
    const policies = [{ id: '', name: 'kv' }];
    expect(ask(tokenCreate, { ...token, policies })).toMatchObject({
      policies: [{ id: policy.id }],
    });
    const changed = { ...token, secretId: '', description: 'x' };
    expect(ask(tokenUpdate, { token: changed, nowMs: 0 })).toMatchObject({ description: 'x' });
    expect(tokensOf(log.state).bySecret(token.secretId)).toMatchObject({ description: 'x' });
    expect(ask(tokenDelete, { accessorId: token.accessorId })).toBe(true);
    expect(ask(policyDelete, { id: policy.id })).toBe(true);
    expect(ask(policyDelete, { id: policy.id })).toBe(false);
    expect(tokensOf(log.state).bySecret(token.secretId)).toBeUndefined();
  });

  test('policies and tokens from another cluster are imported as global data, once', () => {
    const old = { ...token, secretId: 'old', authMethod: 'ci', createTimeMs: 5 };
    const policies = [{ id: policy.id, name: '' }];
    expect(ask(policyImport, policy)).toMatchObject({ id: policy.id });
    expect(ask(tokenImport, { ...old, policies })).toMatchObject({ secretId: 'old' });
    expect(tokensOf(log.state).bySecret('old')).toMatchObject({ ...old, policies });
    const versions = treeOf(log.state, versionTable);
    expect(ask(policyImport, policy)).toMatchObject({ id: policy.id });
    expect(ask(tokenImport, { ...old, policies })).toMatchObject({ secretId: 'old' });
    expect(treeOf(log.state, versionTable)).toBe(versions);
    expect(ask(tokenImport, { ...old, isLocal: true })).toBeUndefined();
  });

  test("the datacenter's own log accepts local tokens and refuses global ones", () => {
    const local = { ...token, isLocal: true };
    expect(ask(tokenCreate, local)).toBeUndefined();
    const before = keys();
    expect(log.apply({ type: 'acl-token-create', ...local })).toMatchObject({ type: 'value' });
    expect(keys()).toEqual(before);
    for (const command of [
      { type: 'acl-policy-create', ...policy },
      { type: 'acl-token-create', ...token, accessorId: policy.id, secretId: policy.id },
    ] as const) {
      expect(log.apply(command)).toMatchObject({ type: 'failure' });
    }
  });

  test('a token that may do everything counts as the first token, also if another datacenter created it', () => {
    expect(treeOf(log.state, bootstrapTable).size).toBe(0);
    ask(tokenCreate, { ...token, policies: [{ id: managementPolicy.id, name: '' }] });
    expect(treeOf(log.state, bootstrapTable).size).toBe(1);
  });
});

test('a datacenter that joins needs the right to write tokens; members need no right', () => {
  const callOf = (message: Message): FederationCall => ({
    from: 'dc9',
    message: sealedCodec.encode({ content: messageCodec.encode(message), seals: [] }),
  });
  const nobody = (): boolean => false;
  for (const join of [{ type: 'join' }, { type: 'join', isPreview: true }] as const) {
    expect(federationCall.rule.authorise(callOf(join), log.state, nobody)).toMatch(/'acl:write'/);
  }
  const pull = {
    type: 'pull',
    federation: 'f',
    claim: { cuts: 0, epoch: 1, primary: 'dc1' },
    number: 1,
    isRecovery: false,
    position: undefined,
    by: undefined,
    last: undefined,
    seen: [],
    revision: undefined,
    wish: { type: 'changes', nodes: undefined },
    waitMs: 0,
  } as const;
  expect(federationCall.rule.authorise(callOf(pull), log.state, nobody)).toBeUndefined();
  const look = callOf({ ...pull, isPreview: true });
  expect(federationCall.rule.authorise(look, log.state, nobody)).toMatch(/'acl:write'/);
});

test('a token without its secret is not accepted from another datacenter, and no secret is shown', () => {
  const bytes = (one: TokenDefinition): Uint8Array => tokenDefinitionCodec.encode(one);
  const key = `acl-token/${token.accessorId}\0`;
  expect(globalTokens.problemOf(key, bytes(token))).toBeUndefined();
  expect(globalTokens.problemOf(key, bytes({ ...token, secretId: '<hidden>' }))).toBeDefined();
  expect(globalTokens.problemOf(key, bytes({ ...token, isLocal: true }))).toBeDefined();
  const shown = new TextDecoder().decode(globalTokens.contentOf(bytes(token)).value);
  expect(shown).not.toContain(token.secretId);
});
