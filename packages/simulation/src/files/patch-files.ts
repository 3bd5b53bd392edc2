import os from 'node:os';
import process from 'node:process';
import { realProcess } from '../node-apis/internals.js';
import type { Call, Patches } from '../node-apis/patches.js';
import { patchFileBinding } from './binding-patch.js';
import { pathOf } from './entries.js';
import { performNow } from './perform.js';
import { filesOf, hasOwnFiles, type ProcessFiles } from './process-files.js';

/** Replaces a function for the nodes that have files of their own. */
export function withFiles(
  patches: Patches,
  owner: object,
  name: string,
  simulated: (files: ProcessFiles, real: Call['real'], ...values: never[]) => unknown,
): void {
  patches.inNodes(owner, name, ({ node, real }, ...values) =>
    hasOwnFiles(node) ? simulated(filesOf(node), real, ...values) : real(...values),
  );
}

export function patchFiles(patches: Patches): void {
  patchFileBinding();
  withFiles(patches, os, 'tmpdir', (files) => files.temporaryFolder);
  for (const owner of new Set([process, realProcess])) {
    withFiles(patches, owner, 'cwd', ({ cwd }) => pathOf(cwd.place));
    withFiles(patches, owner, 'chdir', (files, real, path: unknown) => {
      if (typeof path !== 'string') return real(path);
      const run = (): void => {
        files.cwd = files.findDirectory(path);
      };
      return performNow(files, { syscall: 'chdir', kind: 'read', paths: [path], run });
    });
  }
}
