import type { SwimConfig } from './config.js';
import type { SwimContext } from './context.js';
import type { MemberRecord } from './membership-table.js';
import { Suspicion, suspicionTimeoutMinMs } from './suspicion.js';

/** The first accuser of a suspicion, and when it began. */
export interface SuspicionStart {
  /** The first accuser. */
  readonly from: string;
  /** Since when the member has not answered; undefined means the current time. */
  readonly sinceMs: number | undefined;
}

/**
 * Starts the timeout of a suspicion. If the member was already silent before the accusation, that
 * time counts toward the timeout. But the member always gets at least half of the minimum timeout
 * to refute.
 *
 * Source: Lifeguard IV-B, which does not count the earlier time.
 */
export function startSuspicion(
  context: SwimContext,
  record: MemberRecord,
  { from, sinceMs }: SuspicionStart,
): void {
  const { config, table, nowMs } = context;
  const timeoutMinMs = suspicionTimeoutMinMs({
    multiplier: config.suspicionMultiplier,
    memberCount: table.size,
    probeIntervalMs: config.probeIntervalMs,
  });
  // If the cluster is too small to supply the wanted number of confirmations, expect none. Members
  // that left are not counted, since they accuse nobody (memberlist counts them). Dead members are
  // counted, since they may turn out to be alive.
  const wanted = config.isSuspicionDynamic ? confirmationCountWanted(config) : 0;
  const confirmerCount = table.size - table.countOf('left') - 2;
  const suspicion = new Suspicion({
    from,
    startedAtMs: Math.max(sinceMs ?? nowMs, nowMs - timeoutMinMs / 2),
    timeoutMinMs,
    timeoutMaxMs: config.suspicionMaxMultiplier * timeoutMinMs,
    confirmationCountWanted: confirmerCount < wanted ? 0 : Math.max(0, wanted),
  });
  record.suspicion = suspicion;
  record.suspicionDeadline = context.deadlines.schedule(suspicion.expiresAtMs(), {
    type: 'suspicion',
    name: record.name,
  });
}

function confirmationCountWanted(config: SwimConfig): number {
  const { suspicionConfirmations, suspicionMultiplier } = config;
  return suspicionConfirmations < 0 ? suspicionMultiplier - 2 : suspicionConfirmations;
}

/** Adds an accuser to a running suspicion. @returns whether that shortened the timeout. */
export function confirmSuspicion(
  context: SwimContext,
  record: MemberRecord,
  from: string,
): boolean {
  const { suspicion, suspicionDeadline } = record;
  if (suspicion === undefined || suspicionDeadline === undefined) return false;
  if (!suspicion.confirm(from)) return false;
  context.deadlines.reschedule(suspicionDeadline, suspicion.expiresAtMs());
  return true;
}

/** Ends the running suspicion, if there is one. */
export function endSuspicion(context: SwimContext, record: MemberRecord): void {
  if (record.suspicion === undefined) return;
  record.suspicion = undefined;
  context.deadlines.cancel(record.suspicionDeadline);
  record.suspicionDeadline = undefined;
}
