import { warnOnce } from '@konsul/runtime/internal';
import { currentProcess, type NodeProcess } from './node-process.js';

/** Warns if the running node uses something that belongs to another process. The test itself may use anything. */
export function noteUse(owner: NodeProcess, thing: string): void {
  const user = currentProcess();
  if (user === undefined || user === owner || !user.isAlive()) return;
  warnOnce(
    `node ${user.host.name} used ${thing} of ${describe(owner, user)}. Nodes that are functions share the ` +
      'state of their modules, so the results can be wrong. Run each node as a file, with world.addProgram.',
  );
}

function describe(owner: NodeProcess, user: NodeProcess): string {
  const node = `node ${owner.host.name}`;
  if (owner.world !== user.world)
    return `${node} of ${owner.world.isClosed ? 'an earlier' : 'another'} world`;
  return owner.host.name === user.host.name ? `an earlier start of ${node}` : node;
}

/** Makes a method of one object warn when another node calls it. */
export function noteCalls(owner: NodeProcess, object: object, name: string, thing: string): void {
  const method = Reflect.get(object, name) as (...values: unknown[]) => unknown;
  Reflect.set(object, name, (...values: unknown[]) => {
    noteUse(owner, thing);
    return method.apply(object, values);
  });
}
