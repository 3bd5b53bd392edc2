import { demandAll, listOf, refusalFor } from '../../../kit/access-rules.js';
import {
  type NoRequest,
  noRequestCodec,
  outcomeCodec,
  textCodec,
} from '../../../kit/plain-codecs.js';
import { type AccessRule, openRule } from '../../../request/access-rule.js';
import type { ReadEndpoint, ServerEndpoint } from '../../../request/endpoint.js';
import { listCodec } from '../../../store/message.js';
import { listValue, readValues } from '../../../store/read-table.js';
import { demandGlobally, globalPermissions } from '../../global/federation/global-rights.js';
import {
  type MemberQuestion,
  memberQuestionCodec,
  type Overview,
  overviewCodec,
  type PrefixRequest,
  prefixRequestCodec,
  reportCodec,
  reportsCodec,
  rolloutsCodec,
  type StartRequest,
  type SteerRequest,
  startRequestCodec,
  steerRequestCodec,
} from './messages.js';
import { type Rollout, type RolloutPrefix, type RolloutRecord, withoutValues } from './model.js';
import { findRollout } from './records.js';
import type { DatacenterReport } from './reports.js';
import { deniedWrite } from './requested-writes.js';
import { mayRead, operatorRead, operatorWrite, steerDemands, withVisibleValues } from './rights.js';
import { prefixTable, rolloutKey, rolloutRecordCodec, rolloutTable } from './table.js';
import { visibleOverview, withVisibleReason } from './visible-reason.js';

/** Operators see all rollouts. Other callers see those whose items they may read. */
const mayLook: AccessRule<string, never> = demandAll((id, state, may) => {
  const rollout = findRollout(state, id);
  return rollout !== undefined && mayRead(rollout, may) ? [] : [operatorRead];
});

/** All rollouts without their values, the newest first. */
export const rolloutList: ReadEndpoint<NoRequest, readonly Rollout[]> = {
  name: 'Rollout.List',
  kind: 'read',
  rule: {
    authorise: () => undefined,
    show(rollouts, may) {
      const visible = rollouts.filter((rollout) => may(operatorRead) || mayRead(rollout, may));
      const value = visible.map((rollout) => withVisibleReason(rollout, may));
      return { value, isTrimmed: value.length < rollouts.length };
    },
  },
  request: noRequestCodec,
  response: rolloutsCodec,
  read(state, _request, watch) {
    const { index, value } = readValues(state, rolloutTable, watch);
    const rollouts = value.map(withoutValues);
    return { index, value: rollouts.sort((a, b) => b.startedAtMs - a.startedAtMs) };
  },
};

/** One rollout, as a list of one or none. It has only the values that the caller may see. */
export const rolloutGet: ReadEndpoint<string, readonly Rollout[]> = {
  name: 'Rollout.Get',
  kind: 'read',
  globalRead: () => 'item',
  rule: {
    authorise: mayLook.authorise,
    show(rollouts, may) {
      const value = rollouts.map((one) => withVisibleReason(withVisibleValues(one, may), may));
      return { value, isTrimmed: value.some((one, at) => one !== rollouts[at]) };
    },
  },
  request: textCodec,
  response: rolloutsCodec,
  read: (state, id, watch) => listValue(state, rolloutTable, rolloutKey(id), watch),
};

/** Asks all datacenters about a rollout. */
export const rolloutOverview: ServerEndpoint<string, Overview> = {
  name: 'Rollout.Overview',
  kind: 'server',
  rule: {
    authorise: mayLook.authorise,
    show: (overview, may) => ({ value: visibleOverview(overview, may), isTrimmed: false }),
  },
  request: textCodec,
  response: overviewCodec,
  isLeaderOnly: true,
  isRepeatable: true,
};

/** Starts a rollout. The caller needs the same rights as for writing all its changes at once. */
export const rolloutStart: ServerEndpoint<StartRequest, Overview> = {
  name: 'Rollout.Start',
  kind: 'server',
  rule: {
    authorise: ({ writes }, state, may) => deniedWrite(writes, state, globalPermissions(may)),
    show({ rollout, reports }, may) {
      const shown = withVisibleValues(rollout, may);
      return { value: visibleOverview({ rollout: shown, reports }, may), isTrimmed: false };
    },
  },
  request: startRequestCodec,
  response: overviewCodec,
  isLeaderOnly: true,
  isRepeatable: false,
};

/** Pauses, continues or aborts a rollout. Answers with the rollout, without its values. */
export const rolloutSteer: ServerEndpoint<SteerRequest, RolloutRecord> = {
  name: 'Rollout.Steer',
  kind: 'server',
  rule: {
    authorise({ id }, state, here) {
      const may = globalPermissions(here);
      const rollout = findRollout(state, id);
      return refusalFor(rollout === undefined ? [operatorWrite] : steerDemands(rollout, may), may);
    },
    show: (rollout, may) => ({ value: withVisibleReason(rollout, may), isTrimmed: false }),
  },
  request: steerRequestCodec,
  response: rolloutRecordCodec,
  isLeaderOnly: true,
  // A retry is harmless: if the rollout is already in the requested state, nothing changes.
  isRepeatable: true,
};

/** The rollout prefixes. Operators see all, other callers those whose keys they may read. */
export const rolloutPrefixList: ReadEndpoint<NoRequest, readonly RolloutPrefix[]> = {
  name: 'Rollout.PrefixList',
  kind: 'read',
  rule: listOf<RolloutPrefix>(
    ({ prefix }, may) =>
      may(operatorRead) || may({ resource: 'key', name: prefix, access: 'read' }),
  ),
  request: noRequestCodec,
  response: listCodec(prefixTable.record),
  read: (state, _request, watch) => readValues(state, prefixTable, watch),
};

/** Sets or deletes a rollout prefix. Answers false if the prefix to delete does not exist. */
export const rolloutPrefixApply: ServerEndpoint<PrefixRequest, boolean> = {
  name: 'Rollout.PrefixApply',
  kind: 'server',
  rule: demandGlobally(() => [operatorWrite]),
  request: prefixRequestCodec,
  response: outcomeCodec,
  isLeaderOnly: true,
  isRepeatable: true,
};

/**
 * Returns a datacenter's report to the primary: whether it can be monitored during a rollout, and
 * whether it is healthy.
 */
export const rolloutReport: ServerEndpoint<MemberQuestion, DatacenterReport> = {
  name: 'Rollout.Report',
  kind: 'server',
  // The primary has no token that is valid in other datacenters. Instead, the request's `seals`
  // prove that it belongs to the federation.
  rule: openRule,
  request: memberQuestionCodec,
  response: reportCodec,
  isLeaderOnly: true,
  isRepeatable: true,
};

/**
 * Asks the primary to collect the reports of all datacenters, since secondaries may have no route
 * to each other.
 */
export const rolloutSurvey: ServerEndpoint<MemberQuestion, readonly DatacenterReport[]> = {
  name: 'Rollout.Survey',
  kind: 'server',
  // No token is needed: the request's `seals` prove that it comes from a member of the federation.
  rule: openRule,
  request: memberQuestionCodec,
  response: reportsCodec,
  isLeaderOnly: true,
  isRepeatable: true,
};
