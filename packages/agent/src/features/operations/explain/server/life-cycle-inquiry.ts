import { timeoutSignal } from '@konsul/runtime/internal';
import type { ServerParts } from '../../../../cluster/server-module.js';
import type { RequestCaller } from '../../../../request/server-role.js';
import { roleOf } from '../../../global/federation/table.js';
import { isTenant } from '../../../links/areas/trust.js';
import { isIsolated } from '../../../links/isolation/table.js';
import { reachServer } from '../../../links/reach/server/reach-server.js';
import type { Diagnosis } from '../explain-datacenter.js';
import { type Membership, membershipOf, statusMembership } from '../membership.js';
import { noteOf } from '../notes.js';

const ANSWER_TIMEOUT_MS = 2000;
const ASKED_COUNT_MAX = 16;
const UNKNOWN: Membership = { hasRemoved: false, isUnrelated: false };
const NO_FAULT: Diagnosis = { isWorking: true, causes: [] };

/** Finds what an isolated restore or a removal has left behind, here or between here and `subject`. */
export async function inquireLifeCycle(
  server: ServerParts,
  subject: string,
  { neighbour }: RequestCaller,
): Promise<readonly Diagnosis[]> {
  const { state } = server.holder;
  const { datacenter: own, primaryDatacenter: configured, nodeName } = server.context.config;
  const { reach, mayLearn } = server.use(reachServer);
  const isAsked = (name: string): boolean =>
    (subject === own || subject === name) && mayLearn(neighbour, name);
  if (isIsolated(state)) {
    const evidence = ["it has the tokens and the CA's key of its backup"];
    return subject === own ? [{ ...NO_FAULT, notes: [noteOf('isolated', own, evidence)] }] : [];
  }
  const { record, removal } = roleOf(state);
  if (record === undefined && removal === undefined) return [];
  const { members = [], gone = [] } = record ?? {};
  const outsiders = reach.routes
    .map(({ datacenter }) => datacenter)
    .filter((name) => isAsked(name) && !members.includes(name) && !isTenant(state, name))
    .sort()
    .sort((one, other) => Number(gone.includes(other)) - Number(gone.includes(one)))
    .slice(0, ASKED_COUNT_MAX);
  const found = await Promise.all(outsiders.map((name) => compareWith(server, name)));
  if (!gone.includes(configured) || !isAsked(configured)) return found;
  const note = noteOf('configured-primary-removed', configured, [`in the files of ${nodeName}`]);
  return [...found, { ...NO_FAULT, notes: [note] }];
}

/** Tells nothing of a datacenter that is hidden from the caller. */
export function answerMembership(
  { holder, use }: ServerParts,
  name: string,
  { neighbour }: RequestCaller,
): Membership {
  return use(reachServer).mayLearn(neighbour, name) ? membershipOf(holder.state, name) : UNKNOWN;
}

async function compareWith(
  { context, holder, requester, wan }: ServerParts,
  other: string,
): Promise<Diagnosis> {
  const own = context.config.datacenter;
  const signal = timeoutSignal(context.clock, ANSWER_TIMEOUT_MS);
  const there = await requester()
    .serve(statusMembership, { name: own }, { datacenter: other, signal })
    .catch(() => UNKNOWN);
  const here = membershipOf(holder.state, other);
  if (!here.hasRemoved && !there.hasRemoved) return NO_FAULT;
  const [remover, removed] = here.hasRemoved ? [own, other] : [other, own];
  const evidence = [`the federation of ${remover} has removed ${removed}`];
  if (here.isUnrelated || there.isUnrelated) {
    return { ...NO_FAULT, causes: [{ cause: 'second-federation', subject: removed, evidence }] };
  }
  if (wan?.members().some(({ tags, status }) => tags['dc'] === other && status === 'alive')) {
    evidence.push('both are in one WAN pool');
  }
  return { ...NO_FAULT, notes: [noteOf('removed-still-linked', other, evidence)] };
}
