import type { SwimConfig } from './config.js';
import type { SwimContext } from './context.js';
import type { MemberRecord } from './membership-table.js';
import { Suspicion, suspicionTimeoutMinMs } from './suspicion.js';

/** The first accuser of a suspicion, and when it began. */
export interface SuspicionStart {
  /** The first accuser. */
  readonly from: string;
  /** The instant from which the member has not answered; undefined for now. */
  readonly sinceMs: number | undefined;
}

/**
 * Starts the timeout of a suspicion. Time before the accusation in which the member did not answer counts
 * too, but the member always has at least half of the shortest suspicion to refute.
 *
 * Source: Lifeguard IV-B; counting earlier time is an extension.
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
  // If the cluster has fewer possible accusers than wanted, do not wait for them. Members that left accuse
  // nobody, though memberlist counts them; dead members may turn out to be alive.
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
