import { realpathSync } from 'node:fs';
import { constants } from 'node:os';
import { resolve } from 'node:path';
import { StringDecoder } from 'node:string_decoder';
import { fileURLToPath } from 'node:url';
import { checkOptions, type OptionRules, option } from '@konsul/runtime/internal';
import { filesOf } from '../files/process-files.js';
import { currentProcess } from '../node-apis/node-process.js';
import type { NodeOptions } from '../simulated-node.js';
import { refuseOption, requireOption } from '../simulation-error.js';
import type { WorldNode } from '../world-node.js';
import { variableProblem } from './environment.js';
import { isFile } from './package-files.js';
import { ProgramStart } from './program-start.js';

export interface ProgramOptions extends NodeOptions {
  /** The arguments after the file's name in `process.argv`. Default none. */
  readonly args?: readonly string[];
  /** The whole of `process.env`; the test's own variables are not passed on. Default none. */
  readonly env?: Readonly<Record<string, string | undefined>>;
}

/** A node that runs a program file, as the test sees it. */
export interface SimulatedProgram {
  /** The standard output of all starts so far. */
  readonly stdout: string;
  /** The standard error of all starts so far. */
  readonly stderr: string;
  /**
   * The exit code of the latest start; after a fatal signal, 128 plus the signal's number. It is
   * undefined while the program runs, and after a crash.
   */
  readonly exitCode: number | undefined;
  /**
   * Sends a signal, by default `SIGTERM`. The program's listeners get it when the world runs next.
   * Has no effect when the node is down.
   */
  kill(signal?: string): void;
}

/** The parts of a world that a program needs. */
export interface ProgramPlace {
  readonly globals: object;
  /** Finds the program's node, which is added after the program. */
  readonly node: () => WorldNode;
}

const isText = (value: unknown): boolean => typeof value === 'string';
const RULES: OptionRules<ProgramOptions> = {
  required: {},
  optional: {
    args: option.rule('a list of strings', (list) => Array.isArray(list) && list.every(isText)),
    env: (env, key) => {
      const problem = option.group(env, key);
      if (problem !== undefined) return problem;
      for (const [name, value] of Object.entries(env as object)) {
        if (value === undefined) continue;
        const wrong = isText(value) ? variableProblem(name, value) : `${name} must be a string`;
        if (wrong !== undefined) return `${key}.${wrong}`;
      }
      return undefined;
    },
    address: option.anything,
    diskImage: option.anything,
    files: option.anything,
    cwd: option.anything,
    rate: option.anything,
    offsetMs: option.anything,
    wallOffsetMs: option.anything,
  },
};

/** A program over all its starts. */
export class Program implements SimulatedProgram {
  stdout = '';
  stderr = '';
  exitCode: number | undefined;
  readonly #path: string;
  readonly #options: ProgramOptions;
  readonly #place: ProgramPlace;
  #start: ProgramStart | undefined;

  /** @throws SimulationError `OPTION_INVALID`. */
  constructor(file: string | URL, options: ProgramOptions, place: ProgramPlace) {
    checkOptions(options, RULES, refuseOption);
    this.#path = findProgram(file);
    this.#options = options;
    this.#place = place;
  }

  /** Must be called inside the node. */
  boot(): Promise<void> {
    const node = currentProcess() ?? refuseOption('a program starts only inside its node');
    const { args = [], env = {} } = this.#options;
    const decoders = { stdout: new StringDecoder(), stderr: new StringDecoder() };
    const output = (descriptor: number, bytes: Uint8Array): void => {
      if (!node.isAlive()) return;
      const stream = descriptor === 1 ? 'stdout' : 'stderr';
      const text = decoders[stream].write(Buffer.from(bytes));
      this[stream] += text;
      for (const line of text.match(/.+/g) ?? []) node.host.trace(`${stream} ${line}`);
    };
    const end = (exitCode: number): void => {
      this.exitCode = exitCode;
      this.#place.node().exit(exitCode);
    };
    const files = filesOf(node);
    files.output = output;
    files.temporaryFolder = env['TMPDIR']?.replace(/(?<=.)\/$/, '') || files.temporaryFolder;
    this.exitCode = undefined;
    const options = { node, path: this.#path, args, env, output, end };
    this.#start = new ProgramStart(options, this.#place.globals);
    return this.#start.run();
  }

  /** Must be called only when no event of this instant is left. */
  endIfIdle(): void {
    if (!this.#place.node().isPaused) this.#start?.endIfIdle();
  }

  kill(signal = 'SIGTERM'): void {
    const isFit = Object.hasOwn(constants.signals, signal) && !/STOP|TSTP/.test(signal);
    requireOption('a signal such as SIGTERM; pause stops a node', ['signal', signal], isFit);
    this.#start?.process.signal(signal as NodeJS.Signals);
  }
}

function findProgram(file: string | URL): string {
  const isUrl = String(file).startsWith('file:');
  requireOption('a path or a file: URL', ['file', file], isUrl || isText(file));
  const path = isUrl ? fileURLToPath(String(file)) : resolve(String(file));
  if (!isFile(path)) refuseOption(`there is no file ${path}`);
  return realpathSync(path);
}
