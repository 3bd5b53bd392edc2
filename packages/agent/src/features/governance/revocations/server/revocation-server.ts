import { newestLostWrite, type RoleAction, type WriteOperation } from '@konsul/replicator';
import { paceOf } from '@konsul/runtime';
import { bind, type ServerModule, type ServerParts } from '../../../../cluster/server-module.js';
import { hasReason, RequestError } from '../../../../request/request-error.js';
import { byteStringOf, fromByteString } from '../../../../store/byte-string.js';
import { isMalformed } from '../../../../store/codec.js';
import type { State } from '../../../../store/state.js';
import { stateReader } from '../../../global/federation/global-items.js';
import { NAMED_MAX } from '../../../global/federation/reduce.js';
import { federationServer } from '../../../global/federation/server/federation-server.js';
import { isByMember, proveMember } from '../../../global/federation/server/member-proof.js';
import { refusalText } from '../../../global/federation/server/refusal-texts.js';
import { roleOf } from '../../../global/federation/table.js';
import { activeRollouts, claimOn } from '../../rollouts/claims.js';
import { describeItem } from '../../rollouts/item-types.js';
import { decisionOperations } from '../../rollouts/records.js';
import { federationRevoke } from '../endpoints.js';
import { type RevocationCall, type RevocationReport, reportCodec } from '../messages.js';
import { planRevocations, type Revocation } from '../plan.js';
import { reportsBefore } from '../report.js';

/** How often the primary plans anew because other writes came between. The caller then retries. */
const ATTEMPTS = 8;
const KEYS_LOGGED_MAX = 20;

/**
 * Sends this datacenter's lost revocations to the primary before replication overwrites them, and
 * applies those of other datacenters while this one is the primary.
 *
 * Nothing records how far this work has come. Until the primary has committed the revocations, this
 * datacenter keeps its own values, so a new leader on either side finds the same differences again.
 */
export function revocationServer(server: ServerParts): ServerModule {
  const { store } = server.use(federationServer).federation;
  store.beforeApply((answer) => sendRevocations(server, answer));
  return { answers: [bind(federationRevoke, (call) => takeReport(server, call))] };
}

/** @returns whether the primary has changed an item, which makes its answer outdated. */
async function sendRevocations(
  { holder, context, requester }: ServerParts,
  answer: Extract<RoleAction, { readonly type: 'apply' }>,
): Promise<boolean> {
  const { state } = holder;
  // The reducer refuses an answer for another revision, and its differences would mean nothing.
  if (answer.revision !== roleOf(state).revision) return false;
  const [from, to] = [context.config.datacenter, answer.claim.primary];
  let isChanged = false;
  for (const part of reportsBefore(state, answer)) {
    const report = reportCodec.encode(part);
    const seals = proveMember(state, { from, to, subject: subjectOf(report) });
    try {
      const call = { from, report, seals };
      const keys = await requester().serve(federationRevoke, call, { datacenter: to, token: '' });
      isChanged ||= keys.length > 0;
    } catch (error) {
      if (!hasReason(error, 'UNSUPPORTED')) throw error;
      if (newestLostWrite(roleOf(state).line, answer.line) === undefined) break;
      context.logger.warn(
        'the primary, or a hub on the way to it, runs an older release, so revoked rights may be back; see "konsul datacenter set-aside"',
        { primary: to },
      );
      break;
    }
  }
  return isChanged;
}

function subjectOf(report: Uint8Array): string {
  return `revocations ${byteStringOf(report)}`;
}

async function takeReport(server: ServerParts, call: RevocationCall): Promise<readonly string[]> {
  const { holder, context, use } = server;
  const { from } = call;
  const request = { from, to: context.config.datacenter, subject: subjectOf(call.report) };
  if (!isByMember(holder.state, request, call.seals)) {
    const text = 'Permission denied: the report comes from no member of the federation';
    throw new RequestError('DENIED', text, { reason: 'BLOCKED' });
  }
  const report = reportCodec.decode(call.report);
  if (isMalformed(report) || report.items.length > NAMED_MAX) {
    throw new RequestError('INVALID', 'not a report of revocations');
  }
  const { federation } = use(federationServer);
  for (let attempt = 0; attempt < ATTEMPTS; attempt += 1) {
    const revocations = await plan(server, report);
    if (revocations.length === 0) return [];
    const wallMs = Math.round(context.clock.wallMs());
    const halts = haltsFor(holder.state, revocations, { from, wallMs });
    const operations = halts.length > 0 ? halts : revocations;
    const { refusal, objection } = await federation.writeAsPrimary(operations, {
      datacenter: from,
    });
    // A refusal with a reason comes from a rollout that has started meanwhile; the next attempt halts it.
    if (refusal === 'conflict' || objection !== undefined) continue;
    if (refusal !== undefined) throw notApplied(refusalText(refusal));
    if (halts.length > 0) continue;
    const keys = revocations.map(({ key }) => key);
    const shown = keys.slice(0, KEYS_LOGGED_MAX).map((key) => fromByteString(key).split('\0'));
    context.logger.warn('applied revocations that a promotion had lost', {
      from,
      count: keys.length,
      items: shown.map((parts) => parts.filter(Boolean).join('/')).join(' '),
    });
    return keys;
  }
  throw notApplied('their items keep changing');
}

function notApplied(reason: string): RequestError {
  return new RequestError('NOT_READY', `revocations cannot be applied now: ${reason}`);
}

async function plan(
  { holder, context }: ServerParts,
  report: RevocationReport,
): Promise<readonly Revocation[]> {
  const { state } = holder;
  const datacenters = roleOf(state).record?.members ?? [];
  const { defaultPolicy } = context.config.acl;
  const steps = planRevocations(state, report, { datacenters, defaultPolicy });
  const pace = paceOf(context.clock);
  for (let step = steps.next(); ; step = steps.next()) {
    if (step.done === true) return step.value;
    await pace.spend();
  }
}

/** Halts the rollouts that hold one of the items, since a revocation does not wait. */
function haltsFor(
  state: State,
  revocations: readonly Revocation[],
  { from, wallMs }: { readonly from: string; readonly wallMs: number },
): readonly WriteOperation[] {
  return activeRollouts(stateReader(state)).flatMap((rollout) => {
    const [claim] = revocations.flatMap((one) => claimOn([rollout], one) ?? []);
    if (claim === undefined) return [];
    const reason = `"${from}" returned with a revocation in ${describeItem(claim.change)}`;
    return decisionOperations(state, { rollout, decision: { type: 'halt', reason }, wallMs });
  });
}
