import process from 'node:process';

/** No code of a node runs below these packages. */
const JEST_TOOLS =
  /node_modules\/(@jest\/(transform|source-map)|jest-resolve|source-map-support)\//;
/** The code of a module runs below Jest's loader, so only its direct calls count. */
const JEST_LOADER = /\bnode:fs\b.*\n.*node_modules\/jest-runtime\//;

/**
 * Whether Jest itself makes the current file call, for a `require` or a stack trace inside a node. On the node's disk,
 * its cache would make the trace depend on earlier runs, and the disk's faults would reach it.
 */
export function isCalledByJest(): boolean {
  if (process.env['JEST_WORKER_ID'] === undefined) return false;
  const { stackTraceLimit, prepareStackTrace } = Error;
  Error.stackTraceLimit = Number.POSITIVE_INFINITY;
  // Jest's own formatter reads files.
  Error.prepareStackTrace = (_, frames) => frames.map(fileOf).join('\n');
  const stack = String(new Error().stack);
  Object.assign(Error, { stackTraceLimit, prepareStackTrace });
  return JEST_TOOLS.test(stack) || JEST_LOADER.test(stack);
}

/** A wrapper of `RealIoGuard` stands between a function of Node and its caller, and counts as that function. */
function fileOf(frame: NodeJS.CallSite): string | null | undefined {
  return frame.getFunctionName() === 'applyWatched' ? 'node:fs' : frame.getFileName();
}
