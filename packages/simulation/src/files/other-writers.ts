// The parts of Node that write files without the binding `fs`.
import process from 'node:process';
import { binding, realProcess } from '../node-apis/internals.js';
import { loadQuietly } from '../node-apis/load-quietly.js';
import type { NodeProcess } from '../node-apis/node-process.js';
import type { Patches } from '../node-apis/patches.js';
import { realModule } from '../programs/real-node.js';
import { filesOf } from './process-files.js';
import { patchSqlite } from './sqlite.js';
import { withFiles } from './with-files.js';

const REFUSED: Readonly<Record<string, readonly string[]>> = {
  v8: [
    'writeHeapSnapshot',
    'setHeapSnapshotNearHeapLimit',
    'setHeapProfileNearHeapLimit',
    'takeCoverage',
  ],
  'process.report': ['writeReport'],
  trace_events: ['createTracing'],
  'wasi.WASI.prototype': ['start', 'initialize', 'finalizeBindings'],
};

/** `module.constants.compileCacheStatus.DISABLED`. */
const CACHE_DISABLED = 3;

export function patchOtherWriters(patches: Patches): void {
  for (const [path, names] of Object.entries(REFUSED)) {
    const owner = loadQuietly(path) ?? {};
    const prefix = path.replace('.prototype', '');
    for (const name of names)
      withFiles(patches, owner, name, ({ files }) => files.refuse(`${prefix}.${name}`));
  }
  // The public functions are refused anyway, but a module can have taken them before the world.
  patches.inNodes(binding<object>('spawn_sync'), 'spawn', ({ node }) =>
    node.refuse('child_process.spawnSync'),
  );
  patches.listen(realProcess, 'newListener', dropAtClose);
  const sqlite = loadQuietly('sqlite');
  if (sqlite !== undefined) patchSqlite(patches, sqlite);
  withFiles(patches, realModule(), 'enableCompileCache', () => ({
    status: CACHE_DISABLED,
    message: 'The compile cache is disabled in a simulated node',
  }));
  withFiles(patches, realModule(), 'flushCompileCache', () => undefined);
  // Without this flag, `localStorage` has no file.
  if (!`${realProcess.execArgv} ${process.env['NODE_OPTIONS']}`.includes('--localstorage-file'))
    return;
  patches.perNode(globalThis, 'localStorage', (node) => filesOf(node).refuse('localStorage'));
}

/** Node calls the listeners of the process's end outside of all nodes, where they would save to the real disk. */
function dropAtClose(node: NodeProcess, event: string | symbol, listener: () => void): void {
  if (/^(exit$|beforeExit$|SIG)/.test(String(event)))
    node.cleanups.add(() => realProcess.off(event, listener));
}
