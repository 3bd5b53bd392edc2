import type { ReplicatorStatus } from '@konsul/replicator';
import { expect, test } from 'vitest';
import { type Command, encodeCommand } from '../../../../../test/support/commands.js';
import { StateLog } from '../../../../../test/support/state-log.js';
import { StateHolder } from '../../../../store/state-holder.js';
import { stateSchema } from '../../../state-machine.js';
import { leaderlessReport, reportOf } from './federation-report.js';

const found: Command = {
  type: 'federation',
  datacenter: 'dc1',
  command: { action: { type: 'found', secret: 'f' }, random: '00000000000000a1', pool: [] },
};
const status: ReplicatorStatus = {
  lagMs: undefined,
  proofAgeMs: undefined,
  failureCount: 0,
  lastError: undefined,
  connectedCount: 1,
  silent: [],
  listedBy: undefined,
  followers: [],
};

test('a secondary is up to date only after its primary has answered', () => {
  const holder = new StateHolder(stateSchema);
  holder.apply(encodeCommand(found), 1);
  const [dc1, dc2] = ['dc1', 'dc2'].map((datacenter) => ({
    datacenter,
    isJoinExplicit: false,
    blocker: undefined,
  }));
  if (dc1 === undefined || dc2 === undefined) throw new Error('there are two');
  expect(reportOf(dc1, holder.state, status).state).toBe('open');
  expect(reportOf(dc2, holder.state, status).state).toBe('catching-up');
  expect(reportOf(dc2, holder.state, { ...status, lagMs: 0 }).state).toBe('level');
});

test('a member that lost its data and may not return by itself names the command that readmits it', () => {
  const { state } = new StateHolder(stateSchema);
  const listed = { ...status, listedBy: 'dc2' };
  const errorOf = (isJoinExplicit: boolean): string =>
    reportOf({ datacenter: 'dc1', isJoinExplicit, blocker: undefined }, state, listed).lastError;
  expect(errorOf(true)).toMatch(/"datacenter federate -primary=dc2" takes it back/);
  expect(errorOf(false)).toBe('');
});

test('without a leader, a server reports the state of its data and its age', () => {
  const holder = new StateHolder(stateSchema);
  holder.apply(encodeCommand(found), 1);
  const reporter = { datacenter: 'dc1', isJoinExplicit: false, blocker: undefined };
  expect(leaderlessReport(reporter, holder.state, 90_000)).toMatchObject({
    primary: 'dc1',
    epoch: 1,
    state: 'leaderless',
    lastError: 'No cluster leader; known as of 90 s ago',
  });
});

test('a datacenter that its configured primary lists already is not told to federate', () => {
  const { state } = new StateLog();
  const status = { connectedCount: 1, silent: [], followers: [], failureCount: 0, listedBy: 'dc1' };
  const unknown = { lagMs: undefined, proofAgeMs: undefined, lastError: undefined };
  const errorWith = (configured: string): string => {
    const reporter = { datacenter: 'dc2', isJoinExplicit: true, configured, blocker: 'joining' };
    return reportOf(reporter, state, { ...status, ...unknown }).lastError;
  };
  expect(errorWith('dc1')).toBe('joining');
  expect(errorWith('dc9')).toContain('datacenter federate -primary=dc1');
});
