import type { ChildProcess, spawn } from 'node:child_process';

/** A script to run, with its input. */
export interface ScriptRequest {
  readonly script: string;
  /** Variables that the script gets in addition to the environment of the agent. */
  readonly environment: Readonly<Record<string, string>>;
  readonly input: Uint8Array;
}

/** The result of a script. */
export interface ScriptResult {
  /** The last bytes that the script wrote to standard output and standard error, combined. */
  readonly output: Uint8Array;
  /** Total number of bytes in its output. */
  readonly outputBytes: number;
  /** The reason why it failed; undefined for success. */
  readonly failure: string | undefined;
}

/** A running script. */
export interface ScriptProcess {
  readonly result: Promise<ScriptResult>;
  /**
   * Kills the script and, except on Windows, all processes in its group. Further output is ignored.
   */
  kill(): void;
}

/** Only this many bytes at the end of the output are kept. Source: Serf's agent. */
export const SCRIPT_OUTPUT_BYTES_MAX: number = 8 * 1024;

/** Runs a script in the system's shell, in a process group of its own except on Windows. */
export function startScript(spawnProcess: typeof spawn, request: ScriptRequest): ScriptProcess {
  const { script, environment, input } = request;
  const isWindows = process.platform === 'win32';
  const [shell, option] = isWindows ? ['cmd', '/C'] : ['/bin/sh', '-c'];
  const child = spawnProcess(shell, [option, script], {
    env: { ...process.env, ...environment },
    detached: !isWindows,
    stdio: ['pipe', 'pipe', 'pipe'],
  });
  const tail = new OutputTail();
  child.stdout?.on('data', (bytes: Uint8Array) => tail.add(bytes));
  child.stderr?.on('data', (bytes: Uint8Array) => tail.add(bytes));
  // Ignore this error: a script may end without reading its input.
  child.stdin?.on('error', () => undefined);
  child.stdin?.end(input);
  const kill = (): void => {
    killGroup(child, isWindows);
    // A process that has left the group may keep the pipes open. Do not wait for it.
    child.stdout?.destroy();
    child.stderr?.destroy();
  };
  return { result: resultOf(child, tail), kill };
}

function resultOf(child: ChildProcess, tail: OutputTail): Promise<ScriptResult> {
  return new Promise((resolve) => {
    const end = (failure: string | undefined): void => {
      resolve({ output: tail.bytes(), outputBytes: tail.totalBytes, failure });
    };
    child.once('error', (error) => end(error.message));
    child.once('close', (code, signal) => {
      if (signal !== null) end(`signal: ${signal}`);
      else end(code === 0 ? undefined : `exit status ${code}`);
    });
  });
}

function killGroup(child: ChildProcess, isWindows: boolean): void {
  if (child.pid === undefined) return;
  try {
    if (isWindows) child.kill('SIGKILL');
    else process.kill(-child.pid, 'SIGKILL');
  } catch {
    // Ignore the error: the process has ended meanwhile.
  }
}

/** Keeps the last bytes of an output. */
class OutputTail {
  totalBytes = 0;
  #bytes: Buffer = Buffer.alloc(0);

  add(bytes: Uint8Array): void {
    this.totalBytes += bytes.length;
    this.#bytes = Buffer.concat([this.#bytes, bytes]).subarray(-SCRIPT_OUTPUT_BYTES_MAX);
  }

  bytes(): Uint8Array {
    return Uint8Array.from(this.#bytes);
  }
}
