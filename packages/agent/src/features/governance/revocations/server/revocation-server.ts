import { mergeModeOf, type RoleAction, type WriteOperation } from '@konsul/replicator/internal';
import { paceOf } from '@konsul/runtime/internal';
import { createRepeater } from '../../../../cluster/repeater.js';
import { bind, type ServerModule, type ServerParts } from '../../../../cluster/server-module.js';
import { RequestError } from '../../../../request/request-error.js';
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
const RETRY_MS_MAX = 10_000;
/** Bounds the reports that wait for a primary, to 64 MiB. Further revocations are only listed. */
const KEPT_MAX = 256;

/**
 * Sends this datacenter's lost revocations to the primary before replication overwrites them, and
 * applies those of other datacenters while this one is the primary.
 *
 * Nothing records how far this work has come. Until the primary has committed the revocations, this
 * datacenter keeps its own values, so a new leader on either side finds the same differences again.
 *
 * An elected datacenter must merge a later primary's data before it can write. Its leader keeps the
 * revocations which that merge overwrites, and sends them once there is a primary.
 */
export function revocationServer(server: ServerParts): ServerModule {
  const { store } = server.use(federationServer).federation;
  const { holder, context } = server;
  const kept: RevocationReport[] = [];
  const sender = createRepeater({
    ...context,
    intervalMs: RETRY_MS_MAX,
    async task() {
      for (let report = kept[0]; report !== undefined; report = kept[0]) {
        const { record, closed } = roleOf(holder.state);
        if (closed !== undefined) return;
        if (record !== undefined) await send(server, report, record.primary);
        kept.shift();
      }
    },
    onError: (error) => context.logger.warn('lost revocations are not applied yet', { error }),
  });
  const stopWatching = holder.onChanged(() => {
    if (kept.length > 0 && roleOf(holder.state).closed === undefined) sender.trigger();
  });
  store.beforeApply(async (answer) => {
    const role = roleOf(holder.state);
    // The reducer refuses an answer for another revision, and its differences would mean nothing.
    if (answer.revision !== role.revision) return false;
    if (answer.type === 'apply') return await sendRevocations(server, answer);
    const isReplacing = mergeModeOf(role, answer.line) === 'replace';
    if (isReplacing && kept.length < KEPT_MAX) kept.push(...reportsBefore(holder.state, answer));
    return false;
  });
  return {
    answers: [bind(federationRevoke, (call) => takeReport(server, call))],
    stop() {
      stopWatching();
      sender.stop();
    },
  };
}

/** @returns whether the primary has changed an item. */
async function send(
  { holder, context, requester }: ServerParts,
  part: RevocationReport,
  to: string,
): Promise<boolean> {
  const from = context.config.datacenter;
  const report = reportCodec.encode(part);
  const seals = proveMember(holder.state, { from, to, subject: subjectOf(report) });
  const call = { from, report, seals };
  const keys = await requester().serve(federationRevoke, call, { datacenter: to, token: '' });
  return keys.length > 0;
}

/** @returns whether the primary has changed an item, which makes its answer outdated. */
async function sendRevocations(
  server: ServerParts,
  answer: Extract<RoleAction, { readonly type: 'apply' }>,
): Promise<boolean> {
  const { state } = server.holder;
  const { primary } = answer.claim;
  let isChanged = false;
  for (const report of reportsBefore(state, answer)) {
    const hasChanged = await send(server, report, primary);
    isChanged ||= hasChanged;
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
