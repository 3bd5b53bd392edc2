import { nextVersion, type Version, type WriteOperation } from '@konsul/replicator/core/internal';
import { isFailure } from '../../../../store/apply-entry.js';
import type { State } from '../../../../store/state.js';
import type { GlobalRule } from '../../../global-rule.js';
import { roleOf } from '../table.js';
import { indexesOf, NO_VERSION, versionAt } from './indexes.js';
import type { LoggedRequest, Outcome } from './messages.js';
import { type Plan, type PlanInput, planInputOf, planOf } from './plan.js';
import { readRequest } from './registry.js';
import { rolloutHook } from './rollout-hook.js';

const NO_OUTCOME: Outcome = {
  response: new Uint8Array(0),
  versions: [],
  code: '',
  message: '',
  refusal: '',
};

/** The answer to a request, and the write that it needs. */
export interface Decision {
  readonly outcome: Outcome;
  readonly operations: readonly WriteOperation[];
  /** The request's own result, before rollouts have had their say. Absent: it was not run. */
  readonly plan?: Plan & PlanInput;
  /** The id of the rollout that the request was turned into. */
  readonly rolloutId?: string | undefined;
  /** Whether the write is a denial, which active rollouts cannot refuse. */
  readonly isDenial?: boolean;
}

/** The decision to change nothing, and to tell the caller why. */
export function refused(refusal: string): Decision {
  return { outcome: { ...NO_OUTCOME, refusal }, operations: [] };
}

/** Decides a request on a state of the primary, as the log entry with this index. */
export function decide(shown: State, logged: LoggedRequest, index: number): Decision {
  const { sent, nowMs } = logged;
  const read = readRequest(shown, sent);
  if (read === undefined) return refused(`the primary cannot read the request ${sent.endpoint}`);
  const { global: rule, response: responseCodec } = read.endpoint;
  const input = planInputOf(rule, read.request, shown);
  const { state } = input;
  // The caller's datacenter cannot know that an id which it lacks names local data of the primary.
  if (rule.isGlobal?.(read.request, state) === false) {
    return refused('the request names no global data of the primary; it may have been deleted');
  }
  const deny = rule.denialOf?.(read.request);
  const rollouts = state.hooks.only(rolloutHook);
  const claim = deny === undefined ? rollouts?.conflict(input) : undefined;
  if (claim !== undefined) return refused(claim);

  const request = withOwnIndexes(rule, read.request, { state, versions: sent.versions });
  const plan = { ...input, ...planOf(rule, request, { ...input, index, nowMs }) };
  const { response, operations, after } = plan;
  if (isFailure(response)) {
    const { code, message } = response;
    return { outcome: { ...NO_OUTCOME, code, message }, operations, plan };
  }
  const version = nextVersion(roleOf(state), index);
  const versions: Version[] = [];
  rule.mapRows?.(
    response,
    (key, row) => {
      versions.push(row.modifyIndex === index ? version : versionAt(state, key, row.modifyIndex));
      return row;
    },
    request,
  );
  const outcome = { ...NO_OUTCOME, response: responseCodec.encode(response), versions };

  if (deny !== undefined && after !== undefined) {
    const records = rollouts?.carryDenial(plan, deny, version) ?? [];
    return { outcome, operations: [...operations, ...records], plan, isDenial: true };
  }
  const conversion = rollouts?.convert(state, operations, logged);
  if (typeof conversion === 'string') return refused(conversion);
  return { outcome, operations, plan, ...conversion };
}

/** Replaces the caller's indexes by those that their versions have in the primary. */
function withOwnIndexes(
  rule: GlobalRule<unknown, unknown>,
  request: unknown,
  { state, versions }: { readonly state: State; readonly versions: readonly Version[] },
): unknown {
  const unused = versions.values();
  const own = rule.mapIndexes?.(request, (key, given) => {
    const { modifyIndex } = indexesOf([state], key, unused.next().value ?? NO_VERSION);
    return given === 0 ? 0 : modifyIndex;
  });
  return own ?? request;
}
