import { beginFault, type Fault } from '@konsul/simulation';
import type { WorkloadContext } from './workload.js';

/** Lets a fault last for a time. It is counted only if it hits an agent that is running. */
export async function inflict(
  context: WorkloadContext,
  fault: Fault,
  durationMs: number,
): Promise<void> {
  const { world } = context.federation;
  if ('node' in fault && !world.isRunning(fault.node)) return;
  const targets = 'node' in fault ? [fault.node] : [];
  const disturbance = context.timeline.begin(fault.type, targets, context.nowMs(), fault);
  const end = beginFault(world, withAgentNames(context, fault));
  context.count(fault.type === 'crash' && fault.how === 'power' ? 'power failure' : fault.type);
  await context.sleep(durationMs);
  end();
  disturbance.untilMs = context.nowMs();
}

function withAgentNames({ federation, datacenters }: WorkloadContext, fault: Fault): Fault {
  const expand = (names: readonly string[]): string[] =>
    names.flatMap((name) => (datacenters.includes(name) ? federation.namesIn(name) : name));
  if (fault.type === 'partition') return { ...fault, groups: fault.groups.map(expand) };
  if (fault.type === 'block') return { ...fault, from: expand(fault.from), to: expand(fault.to) };
  return fault;
}
