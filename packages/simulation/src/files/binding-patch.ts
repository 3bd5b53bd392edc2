import { fstatSync } from 'node:fs';
import { binding, realProcess } from '../node-apis/internals.js';
import { type NodeProcess, outsideNodes } from '../node-apis/node-process.js';
import type { Call, Patches } from '../node-apis/patches.js';
import { BINDING_CALLS, type BindingCall, isChanging } from './binding-calls.js';
import { adoptReadFile, type ReadFileContext } from './file-handle.js';
import { patchFileJobs } from './file-jobs.js';
import { performChangeNow, wasInterrupted } from './interruption.js';
import { isCalledByJest } from './jest-calls.js';
import { refuseOwnModule } from './module-files.js';
import { type Done, type FileCall, performLater, performNow, performPromised } from './perform.js';
import { DESCRIPTOR_RANGE, filesOf, type Path } from './process-files.js';
import { STATS_FIELD_COUNT } from './stats.js';
import { withFiles } from './with-files.js';

/** The object by which Node passes a callback to the binding. */
interface FileRequest {
  readonly context?: ReadFileContext;
  oncomplete: Done;
}

interface FileBinding {
  readonly FSReqCallback: new () => FileRequest;
  readonly kUsePromises: symbol;
  readonly kFsStatsFieldsNumber: number;
}

/** Only Node's module loader calls these, and they only read. */
const OF_LOADER = /^(legacyMainResolve|getFormatOfExtensionlessFile)$/;
/** The hook for asynchronous resources sees their instances. */
const CLASSES = /^(FSReqCallback|FileHandle|StatWatcher)$/;

/** These are reached only past the patch of a public function. */
const KEPT_CALLS: Readonly<Record<string, string>> = {
  cpSyncCopyDir: 'cpSync',
  CpDirJob: 'cp',
  ReadFileJob: 'readFile',
  WriteFileJob: 'writeFile',
};

/**
 * Sends the file calls of nodes to their disks. All functions of `node:fs` end in this binding, also those that a
 * module took before the world.
 */
export function patchFileBinding(patches: Patches): void {
  const found = binding<FileBinding>('fs');
  for (const name of Object.getOwnPropertyNames(found)) {
    if (OF_LOADER.test(name) || CLASSES.test(name)) continue;
    if (/^[A-Z]/.test(name)) refuseClass(patches, name, Reflect.get(found, name));
    else
      patches.inNodes(found, name, (call, ...values: unknown[]) =>
        route(found, name, call, values),
      );
  }
  patchFileJobs(patches, found);
}

function refuseClass(patches: Patches, name: string, found: unknown): void {
  const prototype: object = Object(found).prototype ?? {};
  // A native getter throws when it is read from the prototype.
  for (const [method, { value }] of Object.entries(Object.getOwnPropertyDescriptors(prototype))) {
    if (method !== 'constructor' && typeof value === 'function')
      withFiles(patches, prototype, method, ({ files }) => files.refuse(describeUnknown(name)));
  }
}

function complete(request: FileRequest): Done {
  return (error, value) =>
    error || value === undefined ? request.oncomplete(error) : request.oncomplete(null, value);
}

function route(found: FileBinding, name: string, { node, real }: Call, values: unknown[]): unknown {
  const known = Object.hasOwn(BINDING_CALLS, name) ? BINDING_CALLS[name] : undefined;
  const isChange = known === undefined || isChanging(known, values);
  const isOutput = (values[0] === 1 || values[0] === 2) && /^(write|f(data)?sync)/.test(name);
  const request = values.find((value) => value instanceof found.FSReqCallback);
  const isPromised = values.includes(found.kUsePromises);
  if (request === undefined && !isPromised && isCalledByJest()) {
    refuseOwnModule(node, values[0]);
    return real(...values);
  }
  if (!node.isAlive() && (request !== undefined || isPromised)) return new Promise(() => undefined);
  if (!node.isAlive() && !wasInterrupted(node)) {
    // The test's runner may still load a module or read a source map in this context.
    if (!isChange) return real(...values);
    if (isOutput) return node.hasOwnModules ? byteCountOf(values[1]) : real(...values);
    throw new Error(`node ${node.host.name} has ended, and cannot change files`);
  }
  const files = filesOf(node);
  if (known === undefined || !fits(found, known, values))
    return files.refuse(describeUnknown(name));
  const call = describe(node, known, values, isChange);
  if (!hasValidArguments(name, known, values))
    return real(...values.map((value, at) => (known.shape[at] === 'p' ? '' : value)));
  if (call.fd !== undefined && files.opened(call.fd) === undefined && isRealDescriptor(call.fd))
    files.refuse(`${known.syscall} on a descriptor that was opened outside of the node`);
  if (isPromised) return performPromised(files, call);
  if (request === undefined) {
    const changesFiles = isChange && !isOutput;
    return changesFiles ? performChangeNow(files, call) : performNow(files, call);
  }
  if (name === 'fstat' && request.context !== undefined) adoptReadFile(files, request.context);
  return performLater(files, call, complete(request));
}

function describe(
  node: NodeProcess,
  { syscall, shape, kind, run }: BindingCall,
  values: unknown[],
  isChange: boolean,
): FileCall {
  const fd = shape[0] !== 'p' && typeof values[0] === 'number' ? values[0] : undefined;
  const paths = values.filter(
    (_, at) => shape[at] === 'p' || (shape[at] === 'e' && fd === undefined),
  );
  return {
    syscall,
    kind: kind === 'read' && isChange ? 'change' : kind,
    paths: paths as Path[],
    fd,
    run: () => run(filesOf(node), ...(values as never[])),
  };
}

/** Whether this version of Node calls the function as the known ones do. */
function fits(found: FileBinding, { shape }: BindingCall, values: unknown[]): boolean {
  const fitsLetter = (value: unknown, at: number): boolean => {
    if (shape[at] === 'p') return typeof value === 'string' || ArrayBuffer.isView(value);
    if (shape[at] === 'f') return typeof value === 'number';
    return at < shape.length || value === undefined;
  };
  const isKnown = found.kFsStatsFieldsNumber === STATS_FIELD_COUNT;
  return isKnown && realProcess.platform !== 'win32' && values.every(fitsLetter);
}

/** Node leaves these checks to the binding, which then throws before it does anything. */
function hasValidArguments(name: string, { shape }: BindingCall, values: unknown[]): boolean {
  const isWithin = (value: unknown, max: number): boolean =>
    Number.isInteger(value) && Number(value) >= 0 && Number(value) <= max;
  if (shape[0] === 'd') return isWithin(values[0], 2 ** 31 - 1);
  if (name !== 'access' && name !== 'copyFile') return true;
  return isWithin(values[shape.indexOf('.')] ?? 0, 7);
}

function isRealDescriptor(fd: number): boolean {
  if (fd <= 2 || fd >= DESCRIPTOR_RANGE) return false;
  try {
    return Boolean(outsideNodes(() => fstatSync(fd)));
  } catch {
    return false;
  }
}

function byteCountOf(data: unknown): number {
  return [data].flat().reduce((sum: number, part) => sum + Buffer.byteLength(part as string), 0);
}

function describeUnknown(name: string): string {
  const call = KEPT_CALLS[name];
  if (call !== undefined) return `an fs.${call} that a module took before the world`;
  return `the native file function ${name} of Node ${realProcess.version} on ${realProcess.platform}`;
}
