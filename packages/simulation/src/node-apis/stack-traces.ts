import { realGlobal } from './internals.js';
import { outsideNodes, perProcess } from './node-process.js';
import type { Patches } from './patches.js';

/** Both numbers begin at 1, as in a stack trace. */
export type Position = readonly [line: number, column: number];

/** The file from which a script was compiled. */
export interface ScriptSource {
  readonly filename: string;
  locate(inScript: Position): Position;
}

/** By the names that a stack trace may have for the script. */
export const scriptSources: Map<string, ScriptSource> = new Map();

const PLACE = /(?<= \(?)([^\s(]\S*):(\d+):(\d+)/;

/** Makes the frames of program files name their places in the source, unless a node sets its own format. */
export function patchStackTraces(patches: Patches): void {
  // Jest 30 applies its source maps through the `Error` outside of the test's context.
  const format = Error.prepareStackTrace ?? realGlobal.Error.prepareStackTrace ?? formatPlainly;
  patches.set(Error, 'prepareStackTrace', (error: Error, sites: NodeJS.CallSite[]): unknown => {
    const stack: unknown = format(error, sites);
    if (typeof stack !== 'string') return stack;
    const lines = stack.split('\n');
    // The message may quote another stack, which has its true places already.
    const frames = lines.splice(lines.length - sites.length);
    return [...lines, ...frames.map((frame) => frame.replace(PLACE, placeInSource))].join('\n');
  });
  const cellOf = perProcess(() => ({ value: outsideNodes(() => Error.prepareStackTrace) }));
  patches.perNode(Error, 'prepareStackTrace', cellOf);
}

function placeInSource(place: string, script: string, line: string, column: string): string {
  const source = scriptSources.get(script);
  if (source === undefined) return place;
  return [source.filename, ...source.locate([Number(line), Number(column)])].join(':');
}

/** Node's format, for a process in which a library has cleared `Error.prepareStackTrace`. */
function formatPlainly(error: Error, sites: NodeJS.CallSite[]): string {
  return [Error.prototype.toString.call(error), ...sites].join('\n    at ');
}
