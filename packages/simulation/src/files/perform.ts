// Runs one file call of a node: at once, or after a latency.
import { getSystemErrorMap } from 'node:util';
import { drawLatencyMs, type Latency } from '../network-link.js';
import { statusOf } from '../node-apis/internals.js';
import { errorNumberOf, fail } from './entries.js';
import { AfterSync } from './open-file.js';
import type { Path, ProcessFiles } from './process-files.js';

export interface FileCall {
  readonly syscall: string;
  readonly kind: 'read' | 'change' | 'sync';
  readonly paths?: readonly Path[];
  readonly fd?: number | undefined;
  readonly run: () => unknown;
}

export type Done = (error: unknown, value?: unknown) => void;

/** Without a latency, no crash could fall between two calls. */
const DEFAULT_LATENCY: Latency = { type: 'uniform', minMs: 0.05, maxMs: 1 };
let errorTexts: ReturnType<typeof getSystemErrorMap> | undefined;

export function performNow(files: ProcessFiles, call: FileCall): unknown {
  try {
    const result = call.run();
    if (!(result instanceof AfterSync)) return result;
    const { operation, path, begin, onFailure } = result.request;
    const { stalls, faults } = files.disk.state;
    if (stalls.size > 0) files.refuse(`a synchronous ${call.syscall} on a disk with stalled syncs`);
    const code = faults.next(operation, path);
    if (code !== undefined) {
      onFailure?.();
      fail(code);
    }
    begin()();
    return endSync(files, result);
  } catch (error) {
    throw failure(files, call, error);
  }
}

/** The call takes effect when its latency is over, so calls that overlap can end in any order. */
export function performLater(files: ProcessFiles, call: FileCall, done: Done): void {
  const { node, disk } = files;
  if (!node.isAlive()) return;
  const { clock } = node.host;
  const { readLatency, writeLatency, syncLatency, rng } = disk.state.options;
  const hold = (): boolean => true;
  const finish: Done = (error, value) => {
    node.holds.delete(hold);
    done(error && failure(files, call, error), value);
  };
  const start = (): void => {
    let result: unknown;
    try {
      result = call.run();
    } catch (error) {
      finish(error);
      return;
    }
    if (result instanceof AfterSync) awaitSync(files, result, finish);
    else finish(null, result);
  };
  node.holds.add(hold);
  // The disk adds the latency of a sync itself.
  const latency = { read: readLatency, change: writeLatency, sync: undefined }[call.kind];
  const isAdded = call.kind === 'sync' && syncLatency !== undefined;
  const latencyMs = isAdded ? 0 : drawLatencyMs(latency ?? DEFAULT_LATENCY, rng);
  clock.schedule(clock.nowMs() + latencyMs, node.bind(start));
}

export function performPromised(files: ProcessFiles, call: FileCall): Promise<unknown> {
  return new Promise((resolve, reject) => {
    performLater(files, call, (error, value) => (error ? reject(error) : resolve(value)));
  });
}

/** An error as Node makes it for a system call. */
export function systemError(code: string, syscall: string, [path, dest]: string[] = []): Error {
  const errno = statusOf(code);
  errorTexts ??= getSystemErrorMap();
  const where =
    (path === undefined ? '' : ` '${path}'`) + (dest === undefined ? '' : ` -> '${dest}'`);
  const error = new Error(`${code}: ${errorTexts.get(errno)?.[1]}, ${syscall}${where}`);
  Object.assign(error, { errno, code, syscall });
  return Object.assign(error, path !== undefined && { path }, dest !== undefined && { dest });
}

function awaitSync(files: ProcessFiles, result: AfterSync, finish: Done): void {
  const { node, disk } = files;
  disk.performSync(result.request).then(
    () => {
      const value = endSync(files, result);
      node.defer(() => finish(null, value));
    },
    (error) => node.defer(() => finish(error)),
  );
}

function endSync(files: ProcessFiles, { entry, value }: AfterSync): unknown {
  files.trace(`sync ${files.tree.nameOf(entry.place, entry)}`);
  return value;
}

/** Traces a failed change or a fault of the disk. A program's search for files stays out of the trace. */
function failure(files: ProcessFiles, call: FileCall, error: unknown): unknown {
  const code = errorNumberOf(error);
  if (code === undefined) return error;
  const { tree } = files;
  const paths = call.paths?.map((path) => files.textOf(path)) ?? [];
  // Some calls open a file and then read or write it.
  const operation: unknown = Object(error).operation;
  const isLater = call.syscall === 'open' && (operation === 'read' || operation === 'write');
  const syscall = isLater ? operation : call.syscall;
  if (call.kind !== 'read' || code === 'EIO' || code === 'ENOSPC') {
    const entry = call.fd === undefined ? undefined : files.opened(call.fd)?.entry;
    const path = paths[syscall === 'symlink' ? 1 : 0];
    const name = path === undefined ? '?' : tree.shown(files.absolute(path));
    files.trace(`failed ${syscall} ${entry ? tree.nameOf(entry.place, entry) : name} ${code}`);
  }
  return systemError(code, syscall, isLater ? [] : paths);
}
