import fs from 'node:fs';
import { longStack } from '../node-apis/internals.js';
import { type NodeProcess, outsideNodes } from '../node-apis/node-process.js';
import type { Patches } from '../node-apis/patches.js';
import { findOwnRequired, ownText } from '../programs/own-modules.js';
import { realModule } from '../programs/real-node.js';
import { pathText } from './opendir.js';
import { filesOf, type ProcessFiles } from './process-files.js';
import { withFiles } from './with-files.js';

const MODULE_FILE = /\.([cm]?[jt]s|json)$/;

/**
 * Nodes that are functions use Node's own loader, whose cache serves the test and later worlds, too. So it reads only
 * real files, and no fault of a disk reaches it.
 */
export function patchModuleLoader(patches: Patches): void {
  withFiles(
    patches,
    realModule(),
    '_resolveFilename',
    ({ files, real }, specifier: string, parent?: { filename?: string }, ...rest: unknown[]) => {
      const own = findOwnRequired(specifier, parent?.filename ?? '/');
      if (own !== undefined) refuseLoading(files, own);
      return outsideNodes(() => real(specifier, parent, ...rest));
    },
  );
  withFiles(patches, fs, 'readFileSync', ({ files, real }, path: string, ...rest: unknown[]) => {
    const mayBeModule = !files.node.hasOwnModules && MODULE_FILE.test(String(path));
    if (!mayBeModule || !isCalledByLoader()) return real(path, ...rest);
    refuseOwnModule(files.node, pathText(path));
    return outsideNodes(() => real(path, ...rest));
  });
}

/** For a loader that all nodes share. Such a loader also reads each `package.json` on its way. */
export function refuseOwnModule(node: NodeProcess, path: unknown): void {
  if (node.hasOwnModules || typeof path !== 'string' || path.endsWith('/package.json')) return;
  if (MODULE_FILE.test(path) && ownText(path) !== undefined) refuseLoading(filesOf(node), path);
}

/** The frames of the patch come first. The code of a module has the loader's `_compile` below it instead. */
function isCalledByLoader(): boolean {
  const first = /.*\bnode:.*/.exec(String(longStack().stack))?.[0] ?? '';
  return /modules\/(cjs\/loader|esm\/load|helpers):/.test(first) && !first.includes('_compile');
}

function refuseLoading(files: ProcessFiles, path: string): never {
  return files.refuse(
    `outside of a program file, loading the node's own ${files.tree.shown(path)}`,
  );
}
