// The functions of Node that a world without `interceptsNodeApis` watches.
import { BINDING_CALLS, isChanging } from '../files/binding-calls.js';
import { isForChange } from '../files/open.js';
import { attempt } from '../programs/node-error.js';
import { binding } from './internals.js';
import { functionsOf, type NodeFunction } from './real-io.js';

type Reaction = 'allow' | 'warn' | 'refuse';

export interface WatchedFunction extends NodeFunction {
  /** The reaction to a call with these arguments during a simulated event. */
  readonly reaction: (values: unknown[]) => Reaction;
}

const FILE_CHANGE =
  /^(appendFile|l?ch(mod|own)|copyFile|cp|createWriteStream|(sym|un)?link|mkdir|mkdtemp(Disposable)?|rename|rm(dir)?|truncate|l?utimes|writeFile)(Sync)?$/;

export function watchedFunctions(): WatchedFunction[] {
  const timers = [
    ...functionsOf('timers', /^set(Timeout|Interval)$/),
    ...functionsOf('timers/promises', /^set/),
    ...functionsOf('timers/promises.scheduler.constructor.prototype', /^wait$/),
    { owner: AbortSignal, name: 'timeout', call: 'AbortSignal.timeout' },
  ];
  const socketsAndProcesses = [
    ...functionsOf('net.Socket.prototype', /^connect$/),
    ...functionsOf('net.Server.prototype', /^listen$/),
    ...functionsOf('dgram.Socket.prototype', /^bind$/),
    ...functionsOf('child_process.ChildProcess.prototype', /^spawn$/),
    ...nativeFunction('spawn_sync', 'spawn', 'child_process.spawnSync'),
  ];
  const files = [
    ...functionsOf('fs', /^(?!unwatch)[a-z]/),
    ...functionsOf('fs.promises', /^[a-z]/),
  ];
  return [
    ...timers.map((one) => ({ ...one, reaction: (): Reaction => 'warn' })),
    ...socketsAndProcesses.map((one) => ({ ...one, reaction: (): Reaction => 'refuse' })),
    ...files.flatMap(watchFileFunction),
    ...nativeFileChanges(),
  ];
}

function watchFileFunction(found: NodeFunction): WatchedFunction[] {
  const isOpen = /^open(Sync)?$/.test(found.name);
  const isChange = FILE_CHANGE.test(found.name);
  const otherwise = found.name.endsWith('Sync') ? 'allow' : 'warn';
  if (!isOpen && !isChange && otherwise === 'allow') return [];
  const reaction = ([file, flags]: unknown[]): Reaction =>
    (isOpen ? opensForChange(flags) : isChange && !isDescriptor(file)) ? 'refuse' : otherwise;
  return [{ ...found, reaction }];
}

/** A module may have taken a public function before the world, but all of them end in these. */
function nativeFileChanges(): WatchedFunction[] {
  return Object.entries(BINDING_CALLS).flatMap(([name, known]) => {
    if (!/[pe]/.test(known.shape)) return [];
    const reaction = (values: unknown[]): Reaction =>
      isChanging(known, values) && !isDescriptor(values[0]) ? 'refuse' : 'allow';
    const found = nativeFunction('fs', name, `${known.syscall} of node:fs`);
    return found.map((one) => ({ ...one, reaction }));
  });
}

/** Node's permission model denies the native modules. */
function nativeFunction(module: string, name: string, call: string): NodeFunction[] {
  const owner = attempt(() => binding<object>(module)) ?? {};
  return typeof Reflect.get(owner, name) === 'function' ? [{ owner, name, call }] : [];
}

/** A descriptor is the standard output, or a file that the test has opened. */
function isDescriptor(file: unknown): boolean {
  return typeof file === 'number';
}

function opensForChange(flags: unknown): boolean {
  if (typeof flags === 'number') return isForChange(flags);
  return typeof flags === 'string' && /[wa+]/.test(flags);
}
