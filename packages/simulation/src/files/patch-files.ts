import fs from 'node:fs';
import os from 'node:os';
import process from 'node:process';
import { realProcess } from '../node-apis/internals.js';
import type { Patches } from '../node-apis/patches.js';
import { patchCopyTree } from './copy-tree.js';
import { pathOf } from './entries.js';
import { patchWholeFiles } from './file-jobs.js';
import { patchModuleLoader } from './module-files.js';
import { patchOpendir } from './opendir.js';
import { performNow } from './perform.js';
import { patchWatchers } from './watchers.js';
import { withFiles } from './with-files.js';

/** Patches the public functions that do not reach files through the binding `fs`. */
export function patchFiles(patches: Patches): void {
  patchWholeFiles(patches);
  patchOpendir(patches);
  patchCopyTree(patches);
  patchWatchers(patches);
  patchModuleLoader(patches);
  const readBlob = (_: unknown, path: string, { type = '' } = {}): Blob =>
    new Blob([fs.readFileSync(path)], { type });
  withFiles(patches, fs, 'openAsBlobSync', readBlob);
  withFiles(patches, fs, 'openAsBlob', (...values: Parameters<typeof readBlob>) =>
    Promise.resolve(readBlob(...values)),
  );
  withFiles(patches, os, 'tmpdir', ({ files }) => files.temporaryFolder);
  for (const owner of new Set([process, realProcess])) {
    withFiles(patches, owner, 'cwd', ({ files }) => pathOf(files.cwd.place));
    withFiles(patches, owner, 'chdir', ({ files, real }, path: unknown) => {
      if (typeof path !== 'string') return real(path);
      const run = (): void => {
        files.cwd = files.findDirectory(path);
      };
      return performNow(files, { syscall: 'chdir', kind: 'read', paths: [path], run });
    });
  }
}
