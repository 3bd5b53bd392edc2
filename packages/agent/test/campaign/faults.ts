import type { Fault } from '@konsul/simulation';
import { canHit, holdFault, isFullDisk } from '../../src/testing/inflict.js';
import type { WorkloadContext } from './workload.js';

/**
 * Lets a fault last for a time. It is counted only if it hits an agent that is running, and a full
 * disk only if the server says that its log is full.
 */
export async function inflict(
  context: WorkloadContext,
  fault: Fault,
  durationMs: number,
): Promise<void> {
  if (!canHit(context.federation, fault)) return;
  const targets = 'node' in fault ? [fault.node] : [];
  const disturbance = context.timeline.begin(fault.type, targets, context.nowMs(), fault);
  const hasHit = await holdFault(context.federation, fault, {
    wait: () => context.sleep(durationMs),
    connect(agent) {
      const client = context.client('filler', agent);
      return (...call) => client.call(...call);
    },
  });
  disturbance.untilMs = context.nowMs();
  if (hasHit) context.count(nameOf(fault));
}

function nameOf(fault: Fault): string {
  if (fault.type === 'crash' && fault.how === 'power') return 'power failure';
  return isFullDisk(fault) ? 'full disk' : fault.type;
}
