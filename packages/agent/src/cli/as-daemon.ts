import type { CommandProcess, ProcessSignal } from '@konsul/runtime/command-line';

/**
 * Runs a command that serves until it is stopped, whatever happens to its output.
 *
 * @param ignored - signals that must not end it, even before it listens for them.
 */
export async function asDaemon<Result>(
  host: Pick<CommandProcess, 'onSignal'>,
  run: () => Promise<Result>,
  ignored: readonly ProcessSignal[] = ['SIGHUP'],
): Promise<Result> {
  const cancel = host.onSignal(() => undefined, { only: ignored, isDaemon: true });
  try {
    return await run();
  } finally {
    cancel();
  }
}
