import { beginFault, type Fault } from '@konsul/simulation';
import { isDone, jsonOf } from './call.js';
import type { WorkloadContext } from './workload.js';

const FILLING_BYTES = 500_000;
/** Enough for a file of the log, which has 16 MiB. */
const FILLING_COUNT_MAX = 34;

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
  const isFullDisk = fault.type === 'disk-error' && fault.operation === 'grow';
  const isPowerFailure = fault.type === 'crash' && fault.how === 'power';
  if (!isFullDisk) context.count(isPowerFailure ? 'power failure' : fault.type);
  await Promise.all([context.sleep(durationMs), isFullDisk && fillLog(context, fault.node)]);
  end();
  disturbance.untilMs = context.nowMs();
}

/**
 * Uses up the space that a server's log has reserved, since a full disk has no effect before. The
 * fault is counted only if the server then says that its log is full.
 */
async function fillLog(context: WorkloadContext, server: string): Promise<void> {
  const client = context.client('filler', server);
  const filling = 'x'.repeat(FILLING_BYTES);
  for (let count = 0; count < FILLING_COUNT_MAX; count += 1) {
    const write = await client.put('/v1/kv/filling', filling, { timeoutMs: 1000 });
    const self = await client.get('/v1/agent/self', { timeoutMs: 1000 });
    const tags = jsonOf<{ Member: { Tags: object } }>(self)?.Member.Tags ?? {};
    if ('log_full' in tags) return context.count('full disk');
    if (!isDone(write)) return;
  }
}

function withAgentNames({ federation, datacenters }: WorkloadContext, fault: Fault): Fault {
  const expand = (names: readonly string[]): string[] =>
    names.flatMap((name) => (datacenters.includes(name) ? federation.namesIn(name) : name));
  if (fault.type === 'partition') return { ...fault, groups: fault.groups.map(expand) };
  if (fault.type === 'block') return { ...fault, from: expand(fault.from), to: expand(fault.to) };
  return fault;
}
