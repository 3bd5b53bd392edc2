import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { option } from '@konsul/runtime/internal';
import { outsideNodes } from '../node-apis/node-process.js';
import { isFile } from '../programs/package-files.js';
import type { NodeOptions } from '../simulated-node.js';
import { checkArgument, refuseOption, requireOption } from '../simulation-error.js';
import type { WorldOptions } from '../world-options.js';

export interface NodeFiles {
  readonly prepared: NonNullable<NodeOptions['files']>;
  /** Undefined unless the node's `node:fs` uses its disk. */
  readonly cwd: string | undefined;
}

/** @throws SimulationError `OPTION_INVALID`. */
export function nodeFiles({ files = {}, cwd }: NodeOptions, world: WorldOptions): NodeFiles {
  checkArgument('files', files, option.group);
  if (!world.interceptsNodeApis) {
    if (cwd !== undefined) refuseOption('cwd needs interceptsNodeApis');
    return { prepared: files, cwd };
  }
  const isUrl = String(cwd).startsWith('file:');
  const isPath = cwd === undefined || typeof cwd === 'string';
  requireOption('a path or a file: URL', ['cwd', cwd], isUrl || isPath);
  const path = isUrl ? fileURLToPath(String(cwd)) : String(cwd ?? '.');
  if (outsideNodes(() => isFile(path))) refuseOption(`cwd ${path} is no directory`);
  return { prepared: files, cwd: outsideNodes(() => resolve(path)) };
}
