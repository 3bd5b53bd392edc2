import { constants } from 'node:os';
import { getSystemErrorMap } from 'node:util';
import { runInThisContext } from 'node:vm';

/** Jest gives a test copies of both, but Node's own code uses the originals. */
export const realGlobal: typeof globalThis = runInThisContext('globalThis');
export const realProcess: NodeJS.Process = realGlobal.process;

/** A native module below Node's JavaScript. */
export function binding<Binding>(name: string): Binding {
  return (realProcess as unknown as { binding(name: string): Binding }).binding(name);
}

/** The prototype of a class of a native module. */
export function nativePrototype(module: string, name: string): object {
  return binding<Record<string, { prototype: object }>>(module)[name]?.prototype ?? {};
}

/** Finds a symbol that Node does not export. */
export function symbolOf(owner: object, description: string): symbol {
  const found = Object.getOwnPropertySymbols(owner).find((key) => key.description === description);
  if (found !== undefined) return found;
  throw new Error(
    `the simulator cannot run on Node ${realProcess.version}: ${description} is missing`,
  );
}

/** The JavaScript object that a native handle belongs to. */
export function ownerOf<Owner>(handle: object): Owner {
  return Reflect.get(nativePrototype('tcp_wrap', 'TCP'), 'owner', handle);
}

export function setOwner(handle: object, owner: object): void {
  Reflect.set(nativePrototype('tcp_wrap', 'TCP'), 'owner', owner, handle);
}

let statuses: Map<string, number> | undefined;

/** The negative number by which libuv reports an error such as `ECONNRESET`. */
export function statusOf(code: string): number {
  statuses ??= new Map([...getSystemErrorMap()].map(([status, [name]]) => [name, status]));
  return statuses.get(code) ?? -constants.errno.EIO;
}

/** An error with enough frames to show which function of Node was called. */
export function longStack(): Error {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 20;
  const error = new Error('the real call');
  Error.stackTraceLimit = stackTraceLimit;
  return error;
}
