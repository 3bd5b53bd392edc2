import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';

/**
 * Matches the names of demo directories. Each name contains the id of the process that created the
 * directory, so it can be checked whether the directory is still in use.
 */
const NAME = /^konsul-demo-(\d+)-\w+$/;

/** Creates the directory of a demo that runs in this process. */
export function makeDemoDirectory(parent: string, processId: number): Promise<string> {
  return mkdtemp(join(parent, `konsul-demo-${processId}-`));
}

/**
 * Removes the directories of earlier demos that were killed. Directories of other users stay.
 *
 * @param isRunning - whether a process with this id exists.
 */
export async function removeLeftovers(
  parent: string,
  isRunning: (processId: number) => boolean = isProcess,
): Promise<void> {
  for (const name of await readdir(parent)) {
    const processId = NAME.exec(name)?.[1];
    if (processId === undefined || isRunning(Number(processId))) continue;
    await rm(join(parent, name), { recursive: true, force: true }).catch(() => undefined);
  }
}

function isProcess(processId: number): boolean {
  try {
    return process.kill(processId, 0);
  } catch (error) {
    // Any error but ESRCH means that the process exists, but belongs to another user.
    return (error as NodeJS.ErrnoException).code !== 'ESRCH';
  }
}
