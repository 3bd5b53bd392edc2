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
  /**
   * From here on, the output is a log that the program can do without. Output that fails, or that
   * its reader leaves unread, is dropped. Remove the listener when the program has stopped.
   */
  readonly isDaemon?: boolean;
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

/**
 * Programs in Go ignore these, and tools that rotate logs send the first two. In Node, SIGUSR1 opens
 * the debugger to every user of the machine, and the others end the process.
 */
const IGNORED = [
  'SIGUSR1',
  'SIGUSR2',
  'SIGALRM',
  'SIGVTALRM',
  'SIGIO',
  'SIGPWR',
  'SIGXCPU',
] as const;

/** Node keeps output for a pipe in memory until it is read. A daemon lets it keep this much. */
const UNREAD_BYTES_MAX = 4 * 1024 * 1024;
/** Unread output keeps a process running. A daemon that has stopped waits this long for its reader. */
const LAST_OUTPUT_MS = 3000;

/** The parts of Node's `process` that are used here. */
interface NodeProcess {
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly stdout: OutputStream;
  readonly stderr: OutputStream;
  on(
    signal: ProcessSignal | 'SIGQUIT' | 'exit' | (typeof IGNORED)[number],
    listener: () => void,
  ): unknown;
  off(signal: ProcessSignal | 'SIGQUIT', listener: () => void): unknown;
  exit(): void;
}

interface OutputStream {
  readonly writableLength?: number;
  write(text: string | Uint8Array): unknown;
  on(event: 'error', listener: (error: Error & { readonly code?: string }) => void): unknown;
}

/**
 * Wraps the process in which a command runs. Call this once, when the program starts.
 *
 * The program that reads the output may end early, as in `konsul info | head`, or the terminal may
 * be closed. That is not a failure. The SIGTERM listeners are then called, so that the command
 * cleans up; if there are none, the process ends at once with its current exit code. All other
 * errors of the output are thrown. None of this holds for a daemon (`isDaemon`), which goes on.
 */
export function commandProcess(node: NodeProcess = process): CommandProcess {
  const listeners = new Set<(signal: ProcessSignal) => void>();
  // Whether the program that reads our output has ended. Every later write fails as well, and must not end
  // the command a second time.
  let isReaderGone = false;
  // Errors are reported late, so those of a daemon's last lines come after it has stopped.
  let hasBeenDaemon = false;
  const endWithReader = (error: Error & { readonly code?: string }): void => {
    if (hasBeenDaemon) return;
    if (error.code !== 'EPIPE' && error.code !== 'EIO') throw error;
    if (isReaderGone) return;
    isReaderGone = true;
    if (listeners.size === 0) node.exit();
    for (const listener of [...listeners]) listener('SIGTERM');
  };
  node.stdout.on('error', endWithReader);
  node.stderr.on('error', endWithReader);
  for (const signal of IGNORED) node.on(signal, () => undefined);
  const writerTo = (stream: OutputStream): ((text: string | Uint8Array) => void) => {
    let droppedCount = 0;
    return (text) => {
      // Once dropping has begun, wait until all is read, so that the log has one gap.
      if (
        hasBeenDaemon &&
        (stream.writableLength ?? 0) > (droppedCount > 0 ? 0 : UNREAD_BYTES_MAX)
      ) {
        droppedCount += 1;
        return;
      }
      if (droppedCount > 0) {
        node.stderr.write(`Log lines were dropped, because nothing read them: ${droppedCount}\n`);
        droppedCount = 0;
      }
      stream.write(text);
    };
  };
  const endDespiteUnreadOutput = (): void => {
    if (!node.stdout.writableLength && !node.stderr.writableLength) return;
    setTimeout(() => node.exit(), LAST_OUTPUT_MS).unref();
  };
  return {
    env: node.env,
    stdout: writerTo(node.stdout),
    stderr: writerTo(node.stderr),
    onSignal(listener, options = {}) {
      const { hasQuit = false, only = SIGNALS, isDaemon = false } = options;
      const handlers = [
        ...only.map((signal) => [signal, () => listener(signal)] as const),
        ...(hasQuit ? [['SIGQUIT', () => listener('SIGTERM')] as const] : []),
      ];
      for (const [signal, handler] of handlers) node.on(signal, handler);
      if (only.includes('SIGTERM')) listeners.add(listener);
      hasBeenDaemon ||= isDaemon;
      return () => {
        if (isDaemon) endDespiteUnreadOutput();
        listeners.delete(listener);
        for (const [signal, handler] of handlers) node.off(signal, handler);
      };
    },
  };
}
