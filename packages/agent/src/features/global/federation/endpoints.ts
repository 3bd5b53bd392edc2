import {
  messageCodec as callCodec,
  isByGuest,
  isMalformed,
  sealedCodec,
} from '@konsul/replicator/wire/internal';
import { demandAll } from '../../../kit/access-rules.js';
import {
  type NoRequest,
  noRequestCodec,
  outcomeCodec,
  textCodec,
  textsCodec,
} from '../../../kit/plain-codecs.js';
import { outcomeOf } from '../../../kit/write-outcome.js';
import type { AclDemand } from '../../../request/access-rule.js';
import type { ReadEndpoint, ServerEndpoint, WriteEndpoint } from '../../../request/endpoint.js';
import type { Codec } from '../../../store/codec.js';
import type { Tagged } from '../../../store/command.js';
import { entryCodec } from '../../../store/command-set.js';
import { listCodec } from '../../../store/message.js';
import { ownBytesCodec } from '../../../store/own-bytes-codec.js';
import { readValues } from '../../../store/read-table.js';
import { forgetSetAsideCommand } from './commands.js';
import { demandGlobally } from './global-rights.js';
import {
  type FederationCall,
  type FederationReport,
  type FederationRequest,
  type FederationWriteCall,
  federationCallCodec,
  federationReportCodec,
  federationRequestCodec,
  federationWriteCallCodec,
  type GlobalWriteResult,
  globalWriteResultCodec,
  type JoinForecast,
  joinForecastCodec,
} from './messages.js';
import { type SetAsideItem, setAsideTable } from './table.js';
import { type WriteBackFate, type WriteBackRequest, writeBackRequestCodec } from './write-back.js';
import { actingRule, byRightsAtHome, decidingRule, globalWriteRule } from './write-rights.js';

const bytesCodec: Codec<Uint8Array> = ownBytesCodec;
const aclWrite: AclDemand = { resource: 'acl', name: '', access: 'write' };

/** Whether the message asks to join, and not only for a preview. */
export function isJoin(message: Uint8Array): boolean {
  const sealed = sealedCodec.decode(message);
  const read = isMalformed(sealed) ? sealed : callCodec.decode(sealed.content);
  return !isMalformed(read) && read?.type === 'join' && read.isPreview !== true;
}

/** Messages between the leaders of datacenters: heartbeats, and differences in global data. */
export const federationCall: ServerEndpoint<FederationCall, Uint8Array> = {
  name: 'Federation.Call',
  isUrgent: true,
  kind: 'server',
  // Members need no rights, because they prove that they know the federation's secret. A joining
  // datacenter needs `acl:write`, because it has no such proof and will receive the secret and all
  // tokens.
  rule: demandGlobally(({ message }) => (isByGuest(message) ? [aclWrite] : [])),
  request: federationCallCodec,
  response: bytesCodec,
  isLeaderOnly: true,
  isRepeatable: true,
};

/**
 * Forwards a write of global data to the primary. The write contains an id, so that a repeated one
 * changes nothing.
 */
export const federationWrite: ServerEndpoint<FederationWriteCall, GlobalWriteResult> = {
  name: 'Federation.Write',
  kind: 'server',
  // The call's `seals` (proofs made with the federation's secret) show that it comes from a member.
  rule: byRightsAtHome(globalWriteRule),
  request: federationWriteCallCodec,
  response: globalWriteResultCodec,
  isLeaderOnly: true,
  isRepeatable: true,
  // The primary looks for a known id before it checks the conditions, so `conflict` also means that
  // no earlier attempt has been applied so far.
  refusalIn: ({ refusal }) =>
    ['', 'repeated', 'conflict'].includes(refusal) ? undefined : refusal,
};

const forgetCodec: Codec<Tagged<typeof forgetSetAsideCommand>> = entryCodec(forgetSetAsideCommand);
const operatorRead: AclDemand = { resource: 'operator', name: '', access: 'read' };
const operatorWrite: AclDemand = { resource: 'operator', name: '', access: 'write' };

/**
 * The state of this datacenter in its federation. Without a leader, any server reports the last
 * state that it knows.
 */
export const federationStatus: ServerEndpoint<NoRequest, FederationReport> = {
  name: 'Federation.Status',
  kind: 'server',
  rule: demandAll(() => [operatorRead]),
  request: noRequestCodec,
  response: federationReportCodec,
  isLeaderOnly: true,
  standsIn: 'no-leader',
  isRepeatable: true,
};

/** Forecasts what joining the federation of a datacenter would do to the global data here. */
export const federationPreview: ServerEndpoint<string, JoinForecast> = {
  name: 'Federation.Preview',
  kind: 'server',
  // The forecast names keys, including those that the caller may have no right to read.
  rule: demandAll(() => [aclWrite]),
  request: textCodec,
  response: joinForecastCodec,
  isLeaderOnly: true,
  isRepeatable: true,
};

/**
 * Executes an operator's command on the federation: `found` (create it), `join`, `promote`,
 * `switch`, `remove` or `compare`.
 */
export const federationAct: ServerEndpoint<FederationRequest, FederationReport> = {
  name: 'Federation.Act',
  kind: 'server',
  rule: actingRule,
  request: federationRequestCodec,
  response: federationReportCodec,
  isLeaderOnly: true,
  // Repeating the request is harmless: `remove`, `switch` and `promote` name the federation's
  // epoch, which their first execution changes.
  isRepeatable: true,
};

/**
 * A dry run of {@link federationAct}. Answers with the reason why the request would be refused, or
 * with an empty text if it would be accepted. The caller needs the same rights.
 */
export const federationTrial: ServerEndpoint<FederationRequest, string> = {
  name: 'Federation.Trial',
  kind: 'server',
  rule: decidingRule,
  request: federationRequestCodec,
  response: textCodec,
  isLeaderOnly: true,
  isRepeatable: true,
};

/**
 * Lists the set-aside items: those that replication removed from this datacenter without any record
 * that somebody deleted them.
 */
export const federationSetAside: ReadEndpoint<NoRequest, readonly SetAsideItem[]> = {
  name: 'Federation.SetAside',
  kind: 'read',
  // The answer can contain any global value, and tokens that are valid in every datacenter.
  rule: demandGlobally(() => [aclWrite]),
  request: noRequestCodec,
  response: listCodec(setAsideTable.record),
  read: (state, _request, watch) => readValues(state, setAsideTable, watch),
};

const fatesCodec: Codec<readonly WriteBackFate[]> = textsCodec as Codec<readonly WriteBackFate[]>;

/** Restores items that this datacenter has set aside, by writing them again through the primary. */
export const federationWriteBack: ServerEndpoint<WriteBackRequest, readonly WriteBackFate[]> = {
  name: 'Federation.WriteBack',
  kind: 'server',
  // The items may be any global data, tokens included.
  rule: demandGlobally(() => [aclWrite]),
  request: writeBackRequestCodec,
  response: fatesCodec,
  isLeaderOnly: true,
  // A retry is harmless: after the first attempt, the items already have these values.
  isRepeatable: true,
};

/** Forgets set-aside items after an operator has looked through them. */
export const federationForget: WriteEndpoint<Tagged<typeof forgetSetAsideCommand>, boolean> = {
  name: 'Federation.ForgetSetAside',
  kind: 'write',
  rule: demandAll(() => [operatorWrite]),
  request: forgetCodec,
  response: outcomeCodec,
  command: (command) => forgetCodec.encode(command),
  answer: outcomeOf,
};
