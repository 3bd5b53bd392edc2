import type { Cancel } from '@konsul/runtime';
import type { Undo } from '../network-faults.js';
import { restartAfterFault } from '../restart-after-fault.js';
import type { World } from '../world.js';

type Groups = readonly (readonly string[])[];

/** A fault that comes from the way in which programs are deployed. */
export type DeploymentFault =
  /** The node loses power, and starts at a new address when the fault ends. It keeps its disk. */
  | { readonly type: 'move'; readonly node: string }
  /** The node loses power, and starts with an empty disk when the fault ends. */
  | { readonly type: 'lose-disk'; readonly node: string }
  /** As `move`, and the node `by` restarts at once at the address that has become free. */
  | { readonly type: 'reuse-address'; readonly node: string; readonly by: string }
  /** The answers for a DNS name lack these nodes. */
  | { readonly type: 'dns-omit'; readonly name: string; readonly nodes: readonly string[] }
  /** The answers for a DNS name lack the nodes of the other groups than the asker's. */
  | { readonly type: 'dns-split'; readonly name: string; readonly groups: Groups }
  /** The answers for a DNS name stay as they were when the fault began. */
  | { readonly type: 'dns-stale'; readonly name: string }
  /**
   * A partition that costs little CPU time, however long it lasts. After its first two minutes, all
   * nodes of the world are paused, and run for 20 s in about every ten minutes. Deadlines pass as
   * usual, but a periodic timer fires less often.
   */
  | { readonly type: 'long-partition'; readonly groups: Groups };

/** With these times, the nodes run during the last 20 s of a partition of an hour. */
const FIRST_RUN_MS = 120_000;
const PAUSE_MS = 560_000;
const RUN_MS = 20_000;

/** Begins one fault now. @returns a function that ends it. */
export function beginDeploymentFault(world: World, fault: DeploymentFault): Undo {
  switch (fault.type) {
    case 'move':
      world.move(fault.node);
      return () => restartAfterFault(world, fault.node);
    case 'lose-disk':
      world.loseDisk(fault.node);
      return () => restartAfterFault(world, fault.node);
    case 'reuse-address': {
      const address = world.addressOf(fault.node);
      const wasRunning = world.isRunning(fault.by);
      world.move(fault.node);
      world.move(fault.by, address);
      if (wasRunning) world.restart(fault.by);
      return () => restartAfterFault(world, fault.node);
    }
    case 'dns-omit':
      world.note('dns', `${fault.name} omits ${fault.nodes.join(' ')}`);
      return world.dns.omit(fault.name, fault.nodes);
    case 'dns-split':
      world.note('dns', `${fault.name} is split`);
      return world.dns.split(fault.name, fault.groups);
    case 'dns-stale':
      world.note('dns', `${fault.name} is stale`);
      return world.dns.freeze(fault.name);
    case 'long-partition':
      return beginLongPartition(world, fault.groups);
  }
}

function beginLongPartition(world: World, groups: Groups): Undo {
  const { clock } = world;
  const heal = world.partition(groups);
  let paused: string[] = [];
  let cancel: Cancel = clock.schedule(clock.nowMs() + FIRST_RUN_MS, pause);
  function pause(): void {
    paused = world.nodeNames();
    for (const name of paused) world.pause(name);
    cancel = clock.schedule(clock.nowMs() + PAUSE_MS, () => {
      resume();
      cancel = clock.schedule(clock.nowMs() + RUN_MS, pause);
    });
  }
  function resume(): void {
    for (const name of paused.splice(0)) world.resume(name);
  }
  return () => {
    cancel();
    resume();
    heal();
  };
}
