import { beginFault, type Fault } from '@konsul/simulation/internal';
import type { SimulatedFederation } from './simulated-federation.js';

const FILLING_BYTES = 500_000;
/** Enough for a file of the log, which has 16 MiB. */
const FILLING_COUNT_MAX = 34;
const FILLING_TIMEOUT_MS = 1000;

/** Sends a request to one agent, and never rejects: a failure has its code as the status. */
export type Ask = (
  method: string,
  path: string,
  options: { readonly body?: string; readonly timeoutMs: number },
) => Promise<{ readonly status: number | string; readonly text: string }>;

/** The means by which a fault lasts. */
export interface FaultMeans {
  /** Resolves when the fault is to end. */
  wait(): Promise<void>;
  /** Connects to the agent whose disk is to be filled. */
  connect(agent: string): Ask;
}

/** A fault of one machine is left out if its agent is down already. */
export function canHit({ world }: SimulatedFederation, fault: Fault): boolean {
  return !('node' in fault) || world.isRunning(fault.node);
}

export function isFullDisk(fault: Fault): fault is Extract<Fault, { type: 'disk-error' }> {
  return fault.type === 'disk-error' && fault.operation === 'grow';
}

/**
 * Begins a fault, and ends it after its time. In a fault of the network, a datacenter's name stands
 * for all its agents.
 *
 * @returns false for a full disk that its server has not noticed.
 */
export async function holdFault(
  federation: SimulatedFederation,
  fault: Fault,
  means: FaultMeans,
): Promise<boolean> {
  const end = beginFault(federation.world, withAgentNames(federation, fault));
  const [, hasHit] = await Promise.all([
    means.wait(),
    !isFullDisk(fault) || fillLog(means.connect(fault.node)),
  ]);
  end();
  return hasHit;
}

/**
 * Uses up the space that a server's log has reserved, since a full disk has no effect before.
 *
 * @returns whether the server then says that its log is full.
 */
async function fillLog(ask: Ask): Promise<boolean> {
  const timeoutMs = FILLING_TIMEOUT_MS;
  const body = 'x'.repeat(FILLING_BYTES);
  for (let count = 0; count < FILLING_COUNT_MAX; count += 1) {
    const write = await ask('PUT', '/v1/kv/filling', { body, timeoutMs });
    const self = await ask('GET', '/v1/agent/self', { timeoutMs });
    if (self.status === 200 && 'log_full' in JSON.parse(self.text).Member.Tags) return true;
    if (write.status !== 200) break;
  }
  return false;
}

/** Replaces the names of datacenters in a fault of the network by those of their agents. */
export function withAgentNames(federation: SimulatedFederation, fault: Fault): Fault {
  const expand = (names: string | readonly string[]): string[] =>
    [names]
      .flat()
      .flatMap((name) => (federation.datacenters.includes(name) ? federation.namesIn(name) : name));
  if (fault.type === 'partition') return { ...fault, groups: fault.groups.map(expand) };
  if (fault.type === 'block') return { ...fault, from: expand(fault.from), to: expand(fault.to) };
  if (fault.type !== 'links') return fault;
  const { from, to } = fault;
  return { ...fault, ...(from && { from: expand(from) }), ...(to && { to: expand(to) }) };
}
