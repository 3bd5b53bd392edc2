import type { Fault } from '@konsul/simulation';
import type { AgentConfig } from '../../../src/config/agent-config.js';
import { inflict } from '../faults.js';
import { backUpAndRestore } from '../operator.js';
import type { WorkloadContext } from '../workload.js';
import { datacenterOf, type End, type Fleet } from './fleet.js';
import { instancesAt, NODES } from './layout.js';
import { BOUNDS_MS } from './promises.js';
import type { Lookup } from './truth.js';

/** Inflicts a fault of the simulator, with the exceptions that the guide makes for it. */
export async function inflictOn(
  fleet: Fleet,
  context: WorkloadContext,
  fault: Fault,
  durationMs: number,
): Promise<void> {
  const play = (): Promise<void> => inflict(context, fault, durationMs);
  if (!('node' in fault)) {
    const ends = context.datacenters.map((place) =>
      cutOff(fleet, place, 'a cut between datacenters'),
    );
    await play();
    for (const end of ends) end(BOUNDS_MS.reconnect);
  } else if (!NODES.includes(fault.node)) {
    const end = disturbServers(fleet, fault);
    await play();
    if (fault.type === 'crash') excuseReplay(fleet, datacenterOf(fault.node));
    await fleet.awaitAgent(fault.node);
    end(BOUNDS_MS.reconnect);
  } else if (fault.type === 'crash') {
    const dying = fault.how === 'power' ? instancesAt(fault.node) : [];
    const starts = dying.map((instance) => fleet.beginOutage(instance, 'stop'));
    await whileDown(fleet, fault.node, play);
    for (const start of starts) start();
  } else if (fault.type === 'disk-error') {
    // A client agent has no log that must be filled first, and its full disk excuses nothing.
    const disturbance = context.timeline.begin(fault.type, [fault.node], context.nowMs());
    const undo = context.federation.world.disk(fault.node).inject(fault);
    context.count('full disk of a client agent');
    await context.sleep(durationMs);
    undo();
    disturbance.untilMs = context.nowMs();
  } else await play();
}

/** The other datacenter may not reach this one. */
function cutOff(fleet: Fleet, place: string, reason: string): End {
  const isRemote = ({ datacenter }: Lookup): boolean => datacenter !== place;
  const isSummary = (lookup: Lookup): boolean => isRemote(lookup) && lookup.source === 'summary';
  fleet.note({ kind: 'late', reason, place, affects: isSummary })(BOUNDS_MS.summary);
  return fleet.note(
    { kind: 'unanswered', reason, place, affects: isRemote },
    { kind: 'missing', reason, place, affects: isSummary },
  );
}

function disturbServers(fleet: Fleet, fault: Fault & { readonly node: string }): End {
  const { lostServers, context } = fleet;
  const place = datacenterOf(fault.node);
  if (fault.type === 'disk-error')
    return fleet.note({ kind: 'late', reason: "a server's full disk", place });
  lostServers.push(fault.node);
  const servers = context.federation.agents.filter(
    ({ isServer, datacenter }) => isServer && datacenter === place,
  );
  const lostCount = servers.filter(({ name }) => lostServers.includes(name)).length;
  const isMinority = lostCount * 2 < servers.length;
  if (isMinority) excuseMinority(fleet, fault);
  const endOwn = excuseLookupsAt(fleet, fault.node, 'a lookup at a lost server');
  const ends = isMinority ? [] : excuseMajority(fleet, place);
  return (afterMs) => {
    lostServers.splice(lostServers.indexOf(fault.node), 1);
    endOwn(BOUNDS_MS.start);
    for (const end of ends) end(afterMs);
  };
}

/** These exceptions count from the loss, and do not wait for the server's return. */
function excuseMinority(fleet: Fleet, fault: Fault & { readonly node: string }): void {
  const reason = 'a lost minority of servers';
  const place = datacenterOf(fault.node);
  const closesConnections = fault.type === 'crash' && fault.how !== 'power';
  const lateMs = closesConnections ? BOUNDS_MS.minority : BOUNDS_MS.lostWrite;
  const isFromThere = ({ datacenter }: Lookup): boolean => datacenter === place;
  fleet.note({ kind: 'late', reason, place })(lateMs);
  fleet.note({ kind: 'unanswered', reason, place })(BOUNDS_MS.minority);
  for (const other of fleet.context.datacenters.filter((each) => each !== place)) {
    const fromThere = { reason, place: other, affects: isFromThere };
    fleet.note({ kind: 'unanswered', ...fromThere })(BOUNDS_MS.minority);
    fleet.note({ kind: 'late', ...fromThere })(BOUNDS_MS.minority);
  }
}

function excuseMajority(fleet: Fleet, place: string): readonly End[] {
  const reason = 'a lost majority of servers';
  return [
    fleet.note({ kind: 'late', reason, place }, { kind: 'unanswered', reason, place }),
    ...fleet.context.datacenters.map((each) => cutOff(fleet, each, reason)),
  ];
}

/** Until a restarted server has a leader, its stale answers lack the last writes, however old. */
function excuseReplay(fleet: Fleet, place: string): void {
  const untilMs = fleet.context.nowMs() + BOUNDS_MS.start;
  const affects = ({ fromMs }: Lookup): boolean => fromMs <= untilMs;
  fleet.note({ kind: 'late', reason: 'a starting server', place, asOfMs: 0, affects })(
    BOUNDS_MS.start,
  );
}

/** Lookups at this agent may fail, or come from its old cache. */
export function excuseLookupsAt(fleet: Fleet, node: string, reason: string): End {
  const isThere = ({ agent }: Lookup): boolean => agent === node;
  const isCached = (lookup: Lookup): boolean => isThere(lookup) && lookup.source === 'cache';
  return fleet.note(
    ...fleet.context.datacenters.flatMap((place) => [
      { kind: 'unanswered' as const, reason, place, affects: isThere },
      { kind: 'late' as const, reason, place, affects: isCached },
    ]),
  );
}

/** @param restart - ends a client agent, and starts it again. */
export async function whileDown(
  fleet: Fleet,
  place: string,
  restart: () => Promise<void>,
): Promise<void> {
  const reason = 'a stopped agent';
  const asOfMs = fleet.context.nowMs();
  const endDetection = fleet.note({ kind: 'late', reason, place });
  const ends = [
    fleet.note({ kind: 'missing', reason, place }),
    excuseLookupsAt(fleet, place, reason),
  ];
  await restart();
  endDetection(Math.min(0, asOfMs + BOUNDS_MS.failedNode - fleet.context.nowMs()));
  ends.push(fleet.note({ kind: 'late', reason, place, asOfMs }));
  await fleet.awaitAgent(place);
  for (const end of ends) end(BOUNDS_MS.start);
}

/** Reloads an agent with changed settings. @returns the former configuration. */
export async function reload(
  fleet: Fleet,
  node: string,
  changes: Partial<AgentConfig>,
): Promise<AgentConfig> {
  const { federation, sleep } = fleet.context;
  for (; ; await fleet.awaitAgent(node)) {
    const { running } = federation.agent(node);
    if (running === undefined) continue;
    const former = { ...running.config };
    // The reload never ends if the agent is killed meanwhile.
    await Promise.race([running.reload({ ...former, ...changes }), sleep(BOUNDS_MS.spread)]);
    return former;
  }
}

/** Makes a backup, and restores it after `ageMs`. */
export async function restore(
  fleet: Fleet,
  context: WorkloadContext,
  place: string,
  ageMs: number,
): Promise<void> {
  const asOfMs = context.nowMs();
  const result = await backUpAndRestore(context, place, ageMs);
  if (typeof result === 'boolean') context.count(result ? 'restore' : 'restore that failed');
  else fleet.violations.push(result);
  for (const { fromMs, targets } of context.timeline.of('restore', asOfMs)) {
    if (!targets.includes(place)) continue;
    const untilMs = context.nowMs() + BOUNDS_MS.restore;
    fleet.facts.push({
      kind: 'late',
      reason: 'a restore',
      place,
      fromMs,
      untilMs,
      asOfMs,
      erases: true,
    });
  }
}
