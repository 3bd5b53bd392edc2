import { demandAll } from '../../../kit/access-rules.js';
import {
  type NameRequest,
  type NoRequest,
  nameRequestCodec,
  noRequestCodec,
  outcomeCodec,
  textCodec,
  textsCodec,
} from '../../../kit/plain-codecs.js';
import { type AccessRule, openRule } from '../../../request/access-rule.js';
import type { ReadEndpoint, ServerEndpoint } from '../../../request/endpoint.js';
import { tableKey } from '../../../store/byte-string.js';
import { tablesIndex, treeOf } from '../../../store/state.js';
import { tokensOf } from '../../access/acl/lookup.js';
import { tokenTable } from '../../access/acl/table.js';
import { type AgentFinding, agentFindingsCodec } from '../../agent-findings.js';
import { type ListingChange, listServices } from './commands.js';
import {
  type EnrolmentAnswer,
  type EnrolmentRequest,
  enrolmentAnswerCodec,
  enrolmentRequestCodec,
  type ListedMachine,
  type MachineStatus,
  machineListCodec,
  machineStatusCodec,
  type SecretRotation,
  secretRotationCodec,
} from './messages.js';
import { listingTable, machineTable } from './table.js';

/** The protocol of the server port on which machines enrol. It needs no certificate. */
export const ENROLMENT_PROTOCOL = 'enrolment';

const reading: AccessRule<unknown, never> = demandAll(() => [
  { resource: 'operator', name: '', access: 'read' },
]);
/** These changes give and take rights, as changes of tokens do. */
const managing: AccessRule<unknown, never> = demandAll(() => [
  { resource: 'acl', name: '', access: 'write' },
]);

/**
 * Enrols a machine, or renews its certificate. The request itself holds the token or the enrolment
 * secret. Without a leader, any server renews a certificate.
 */
export const machineEnrol: ServerEndpoint<EnrolmentRequest, EnrolmentAnswer> = {
  name: 'Machine.Enrol',
  kind: 'server',
  rule: openRule,
  request: enrolmentRequestCodec,
  response: enrolmentAnswerCodec,
  isLeaderOnly: true,
  standsIn: 'no-leader',
  isRepeatable: true,
};

/** The status of the machine whose token is in the request. */
export const machineStatus: ReadEndpoint<string, MachineStatus> = {
  name: 'Machine.Status',
  // A machine that misses the leader's question loses its name.
  isUrgent: true,
  kind: 'read',
  rule: demandAll(() => []),
  request: textCodec,
  response: machineStatusCodec,
  read(state, secretId, watch) {
    watch.addPrefix(listingTable.name, '');
    const listingIndex = tablesIndex(state, listingTable);
    const token = tokensOf(state, watch).bySecret(secretId);
    const machine =
      token &&
      treeOf(state, machineTable, 'accessor').getWatched(tableKey(token.accessorId), watch);
    const index = machine?.modifyIndex ?? tablesIndex(state, machineTable, tokenTable);
    const value = { mustRenew: machine?.askedAtMs !== 0, listingIndex };
    return { index: Math.max(index, listingIndex), value };
  },
};

export const machineList: ServerEndpoint<NoRequest, readonly ListedMachine[]> = {
  name: 'Machine.List',
  kind: 'server',
  rule: reading,
  request: noRequestCodec,
  response: machineListCodec,
  isLeaderOnly: true,
  isRepeatable: true,
};

/** Revokes a machine and bars its name. Answers whether a machine was enrolled under it. */
export const machineRevoke: ServerEndpoint<NameRequest, boolean> = {
  name: 'Machine.Revoke',
  kind: 'server',
  rule: managing,
  request: nameRequestCodec,
  response: outcomeCodec,
  isLeaderOnly: true,
  isWrite: true,
  isRepeatable: false,
};

/** Lifts the bar of a name. Answers whether there was one. */
export const machineAllow: ServerEndpoint<NameRequest, boolean> = {
  name: 'Machine.Allow',
  kind: 'server',
  rule: managing,
  request: nameRequestCodec,
  response: outcomeCodec,
  isLeaderOnly: true,
  isWrite: true,
  isRepeatable: false,
};

export const machineReplaceSecret: ServerEndpoint<string, NoRequest> = {
  name: 'Machine.ReplaceSecret',
  kind: 'server',
  rule: managing,
  request: textCodec,
  response: noRequestCodec,
  isLeaderOnly: true,
  isWrite: true,
  isRepeatable: false,
};

/** Replaces the secret, and keeps the former one valid for a time. */
export const machineRotateSecret: ServerEndpoint<SecretRotation, NoRequest> = {
  name: 'Machine.RotateSecret',
  kind: 'server',
  rule: managing,
  request: secretRotationCodec,
  response: noRequestCodec,
  isLeaderOnly: true,
  isWrite: true,
  isRepeatable: false,
};

/** Which agents would be cut off if only the given roots, in PEM, were trusted. */
export const machineCheckRoots: ServerEndpoint<readonly string[], readonly AgentFinding[]> = {
  name: 'Machine.CheckRoots',
  kind: 'server',
  rule: reading,
  request: textsCodec,
  response: agentFindingsCodec,
  isLeaderOnly: false,
  isRepeatable: true,
};

/** The services that machines may register. */
export const machineServices: ServerEndpoint<NoRequest, readonly string[]> = {
  name: 'Machine.Services',
  kind: 'server',
  rule: reading,
  request: noRequestCodec,
  response: textsCodec,
  isLeaderOnly: true,
  isRepeatable: true,
};

export const machineListServices: ServerEndpoint<ListingChange, NoRequest> = {
  name: 'Machine.ListServices',
  kind: 'server',
  rule: managing,
  request: listServices.body,
  response: noRequestCodec,
  isLeaderOnly: true,
  isWrite: true,
  isRepeatable: false,
};
