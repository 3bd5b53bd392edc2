import { isNoSpace } from '../node/no-space.js';

/** The signals that a command can listen to. */
export type ProcessSignal = 'SIGINT' | 'SIGTERM' | 'SIGHUP';

/** Options of {@link CommandProcess.onSignal}. */
export interface SignalOptions {
  /**
   * Also listen to SIGQUIT, which otherwise ends the process at once. The listener gets `SIGTERM`
   * for it.
   */
  readonly hasQuit?: boolean;
  /** Listen to these signals alone. The others keep their default effect. */
  readonly only?: readonly ProcessSignal[];
  /** While listening, drop output that does not fit on a full disk, as a server's log may. */
  readonly survivesFullDisk?: boolean;
}

/** The functions of the process that commands use. Tests replace them. */
export interface CommandProcess {
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Writes text or bytes unchanged. */
  readonly stdout: (text: string | Uint8Array) => void;
  readonly stderr: (text: string) => void;
  /** Calls `listener` for each signal. @returns a function that removes the listener. */
  readonly onSignal: (
    listener: (signal: ProcessSignal) => void,
    options?: SignalOptions,
  ) => () => void;
}

const SIGNALS: readonly ProcessSignal[] = ['SIGINT', 'SIGTERM', 'SIGHUP'];

/** The parts of Node's `process` that are used here. */
interface NodeProcess {
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly stdout: OutputStream;
  readonly stderr: OutputStream;
  on(signal: ProcessSignal | 'SIGQUIT', listener: () => void): unknown;
  off(signal: ProcessSignal | 'SIGQUIT', listener: () => void): unknown;
  exit(): void;
}

interface OutputStream {
  write(text: string | Uint8Array): unknown;
  on(event: 'error', listener: (error: Error & { readonly code?: string }) => void): unknown;
}

/**
 * Wraps the process in which a command runs. Call this once, when the program starts.
 *
 * The program that reads the output may end early, as in `konsul info | head`, or the terminal may
 * be closed. That is not a failure. The SIGTERM listeners are then called, so that the command
 * cleans up; if there are none, the process ends at once with its current exit code. All other
 * errors of the output are thrown.
 */
export function commandProcess(node: NodeProcess = process): CommandProcess {
  const listeners = new Set<(signal: ProcessSignal) => void>();
  // Whether the program that reads our output has ended. Every later write fails as well, and must not end
  // the command a second time.
  let isReaderGone = false;
  const survivors = new Set<unknown>();
  const endWithReader = (error: Error & { readonly code?: string }): void => {
    if (survivors.size > 0 && isNoSpace(error)) return;
    if (error.code !== 'EPIPE' && error.code !== 'EIO') throw error;
    if (isReaderGone) return;
    isReaderGone = true;
    if (listeners.size === 0) node.exit();
    for (const listener of [...listeners]) listener('SIGTERM');
  };
  node.stdout.on('error', endWithReader);
  node.stderr.on('error', endWithReader);
  return {
    env: node.env,
    stdout: (text) => void node.stdout.write(text),
    stderr: (text) => void node.stderr.write(text),
    onSignal(listener, { hasQuit = false, only = SIGNALS, survivesFullDisk = false } = {}) {
      const handlers = [
        ...only.map((signal) => [signal, () => listener(signal)] as const),
        ...(hasQuit ? [['SIGQUIT', () => listener('SIGTERM')] as const] : []),
      ];
      for (const [signal, handler] of handlers) node.on(signal, handler);
      if (only.includes('SIGTERM')) listeners.add(listener);
      if (survivesFullDisk) survivors.add(listener);
      return () => {
        survivors.delete(listener);
        listeners.delete(listener);
        for (const [signal, handler] of handlers) node.off(signal, handler);
      };
    },
  };
}
