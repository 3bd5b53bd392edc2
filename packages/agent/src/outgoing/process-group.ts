import type { ChildProcess } from 'node:child_process';

/**
 * Whether the system has process groups. Windows has none; there the option `detached` of `spawn`
 * would give the program a console window instead.
 */
export function hasProcessGroups(): boolean {
  return process.platform !== 'win32';
}

/**
 * Sends a signal to a program that was started with `detached: hasProcessGroups()`, and to all
 * processes of its group. Windows has no signals either, so there the program alone is killed.
 */
export function signalGroup(child: ChildProcess, signal: NodeJS.Signals): void {
  if (child.pid === undefined) return;
  try {
    if (hasProcessGroups()) process.kill(-child.pid, signal);
    else child.kill('SIGKILL');
  } catch {
    // Ignore the error: all processes of the group have ended.
  }
}
