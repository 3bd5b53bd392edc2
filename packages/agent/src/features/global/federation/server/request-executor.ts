import type { Clock } from '@konsul/runtime';
import { commandError } from '../../../../request/command-error.js';
import { RequestError } from '../../../../request/request-error.js';
import { isFailure } from '../../../../store/apply-entry.js';
import { isMalformed } from '../../../../store/codec.js';
import type { CommandResult } from '../../../../store/command-failure.js';
import { entryOf, formatOfEntry } from '../../../../store/command-set.js';
import type { State } from '../../../../store/state.js';
import { isSameBytes } from '../../../../store/structural-equality.js';
import { accessorHook } from '../hooks.js';
import type { GlobalWriteResult } from '../messages.js';
import { requestCommand } from '../requests/command.js';
import { decide } from '../requests/decide.js';
import { NOT_EXECUTING } from '../requests/endpoint.js';
import { canExecute } from '../requests/execution-mark.js';
import { NO_VERSION } from '../requests/indexes.js';
import {
  type GlobalRequest,
  globalRequestCodec,
  type LoggedRequest,
} from '../requests/messages.js';
import { DRY_RUN_INDEX, targetsOf, writesBetween } from '../requests/plan.js';
import { type ReadRequest, readRequest } from '../requests/registry.js';
import { storedResult } from '../requests/stored-results.js';
import type { ArrivedWrite, WriteGate, Writer } from './write-gate.js';

type DryRun = Pick<ArrivedWrite, 'operations' | 'isFailing'>;

export interface RequestExecutorOptions {
  readonly datacenter: string;
  readonly holder: { readonly state: State };
  readonly clock: Pick<Clock, 'wallMs'>;
  readonly gates: readonly WriteGate[];
  /** Proposes an entry to this datacenter's log. Rejects unless this server leads. */
  readonly propose: (entry: Uint8Array) => Promise<CommandResult>;
}

/**
 * Puts a request into the primary's log, and returns its result. Runs on the primary's leader.
 *
 * A refusal before the log is an error, never a result: an earlier attempt of the same request may
 * still be in the log, and only an error leaves its caller in doubt about that.
 */
export async function executeRequest(
  { datacenter, holder, clock, gates, propose }: RequestExecutorOptions,
  bytes: Uint8Array,
  writer: Writer,
): Promise<GlobalWriteResult> {
  const { state } = holder;
  if (!canExecute(state)) return { refusal: NOT_EXECUTING, ...NO_VERSION };
  const { sent, endpoint, request } = readWhole(state, bytes);
  const earlier = storedResult(state, sent.id);
  if (earlier !== undefined) return earlier;
  const entry = endpoint.command?.(request, undefined, state);
  if (isFailure(entry)) throw commandError(entry);
  for (const gate of gates) gate.beforeExecute?.(endpoint.name, request);
  const logged: LoggedRequest = {
    sent,
    datacenter,
    accessorId: writer.accessorId ?? state.hooks.only(accessorHook)?.(state, writer.token) ?? '',
    nowMs: Math.round(clock.wallMs()),
    format: entry === undefined ? 0 : formatOfEntry(entry),
    added: gates.flatMap((gate) => gate.beforeCommit?.(writer) ?? []),
  };
  // The limits are settings of this leader, which the log does not know, so they judge a dry run.
  const limits = gates.filter((gate) => gate.isLimiting?.() === true);
  const tried: DryRun = limits.length === 0 ? { operations: [] } : dryRun(state, logged);
  const arrived = { ...writer, id: sent.id, ...tried };
  try {
    for (const gate of limits) gate.beforeAccept?.(arrived);
    const result = await propose(
      entryOf(requestCommand, { ...logged, isFailing: tried.isFailing }),
    );
    if (result.type === 'value') return result.value as GlobalWriteResult;
    throw new RequestError('INTERNAL', result.type === 'failure' ? result.message : 'not applied');
  } finally {
    for (const gate of limits) gate.afterAccept?.(arrived);
  }
}

/** Whether an encoded request can revoke access, or has been executed already. */
export function mustNotWait(state: State, bytes: Uint8Array): boolean {
  const sent = globalRequestCodec.decode(bytes);
  if (isMalformed(sent)) return false;
  if (storedResult(state, sent.id) !== undefined) return true;
  const read = readRequest(state, sent);
  return read?.endpoint.global.mayRevoke?.(read.request) === true;
}

/**
 * Decodes a request, and refuses one with fields of a later release. Without such a field, which
 * may be a condition, the request would mean something else.
 */
function readWhole(
  state: State,
  bytes: Uint8Array,
): ReadRequest & { readonly sent: GlobalRequest } {
  const sent = globalRequestCodec.decode(bytes);
  const read = isMalformed(sent) ? undefined : readRequest(state, sent);
  if (!isMalformed(sent) && sent.id !== '' && read !== undefined) {
    const request = read.endpoint.request.encode(read.request);
    const known = globalRequestCodec.encode({ ...sent, request });
    if (isSameBytes(known, bytes)) return { ...read, sent };
  }
  const text = 'its release cannot read all of the request; upgrade its servers first';
  throw new RequestError('INVALID', text);
}

/**
 * The write by which the limits judge a request. Every request costs a log entry, so one that
 * changes nothing is judged as a write of the present values.
 */
function dryRun(state: State, logged: LoggedRequest): DryRun {
  const { plan } = decide(state, logged, DRY_RUN_INDEX);
  if (plan?.after === undefined) return { operations: [], isFailing: true };
  if (plan.operations.length > 0) return { operations: plan.operations };
  const keys = targetsOf(plan.subjects).flatMap((one) => ('key' in one ? [one.key] : []));
  return { operations: writesBetween(plan.state, plan.state, keys) };
}
