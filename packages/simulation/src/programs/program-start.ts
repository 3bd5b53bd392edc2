import { Console } from 'node:console';
import { homedir } from 'node:os';
import { warnOnce } from '@konsul/runtime/internal';
import { tieToNode } from '../files/program-files.js';
import { type NodeProcess, outsideNodes } from '../node-apis/node-process.js';
import { createBroadcastChannel } from './broadcast-channel.js';
import type { ModuleHost } from './commonjs-loader.js';
import type { CompiledFile } from './compile.js';
import { moduleFile } from './module-format.js';
import { ModuleLoader } from './module-loader.js';
import { nodeError } from './node-error.js';
import { asyncHooksMembers, diagnosticsMembers } from './observers.js';
import { ownCopy, replace } from './own-copy.js';
import { createGlobal } from './program-global.js';
import { ProgramProcess, type ProgramProcessOptions } from './program-process.js';
import { realModule } from './real-node.js';
import { outputFileFunctions } from './standard-streams.js';

/** Programs replace these in order to change Node's own sockets, which would not see the program's copy. */
const READ_BY_NODE: Readonly<Record<string, readonly string[]>> = {
  'node:dns': ['lookup'],
  'node:tls': [
    'checkServerIdentity',
    'DEFAULT_CIPHERS',
    'DEFAULT_ECDH_CURVE',
    'DEFAULT_MAX_VERSION',
    'DEFAULT_MIN_VERSION',
  ],
};

/** Node's exit code when a top-level `await` can never end. */
const UNSETTLED_AWAIT_CODE = 13;

/** One start of a program: its process, its globals and its modules. */
export class ProgramStart implements ModuleHost {
  readonly global: object;
  readonly process: ProgramProcess;
  readonly #options: ProgramProcessOptions;
  readonly #node: NodeProcess;
  readonly #loader: ModuleLoader;
  readonly #builtins = new Map<string, object>();
  readonly #broadcastChannel: unknown;
  #hasRunMain = false;

  constructor(options: ProgramProcessOptions, standardGlobals: object) {
    this.#options = options;
    this.#node = options.node;
    this.#loader = new ModuleLoader(this, options.node.isAlive);
    this.#broadcastChannel = createBroadcastChannel(options.node);
    this.process = new ProgramProcess(options);
    const { process } = this.process;
    const { commonJs } = this.#loader;
    replace(process, {
      get mainModule() {
        return commonJs.main;
      },
      dlopen: (_: unknown, path: string) => this.loadAddon(path),
      getBuiltinModule: (name: string) =>
        realModule().isBuiltin(name) ? this.builtin(name.replace(/^(node:)?/, 'node:')) : undefined,
    });
    const console = createConsole(process);
    this.#builtins.set('node:process', process).set('node:console', console);
    const BroadcastChannel = this.#broadcastChannel;
    this.global = createGlobal(standardGlobals, { process, console, BroadcastChannel });
  }

  async run(): Promise<void> {
    this.#node.hasOwnModules = true;
    this.#node.onUncaught = (error, origin) => this.process.handleUncaught(error, origin);
    try {
      await this.#loader.runMain(this.#options.path);
    } catch (error) {
      this.#node.uncaught(error, 'uncaughtException');
    }
    this.#hasRunMain = true;
  }

  endIfIdle(): void {
    this.process.endIfIdle(this.#hasRunMain ? 0 : UNSETTLED_AWAIT_CODE);
  }

  builtin(name: string): object {
    const exports = this.#builtins.get(name) ?? this.#copyBuiltin(name);
    this.#builtins.set(name, exports);
    return exports;
  }

  /** Fails the run even if the program catches the error, as libraries do for optional features. */
  refuse(call: string, advice = ''): never {
    const error = new Error(`${call} is not simulated in a program file${advice}`);
    this.#node.host.fail(error);
    throw error;
  }

  /** Fails as under `node --no-addons`, so that a library can fall back on JavaScript. */
  loadAddon(path: string): never {
    const problem = `Cannot load native addon ${path} because loading addons is disabled`;
    outsideNodes(() => warnOnce(`${problem} in a simulated program, as with node --no-addons.`));
    throw nodeError('ERR_DLOPEN_DISABLED', `${problem}.`);
  }

  compile(path: string): CompiledFile {
    const file = moduleFile(path);
    if (file.format === 'json' || !file.typeScript?.lacksMetadata) return file;
    const call = `emitDecoratorMetadata for ${path}`;
    const advice = ' without a compiler API; install typescript 5 or 6, or run the compiled files';
    return this.refuse(call, advice);
  }

  #copyBuiltin(name: string): object {
    if (name === 'node:module') return this.#loader.commonJs.Module;
    const real: object = realModule().createRequire(this.#options.path)(name);
    if (typeof real === 'function') return real;
    const copy = replace(ownCopy(real), this.#ownMembers(name, real));
    if (name === 'node:fs') tieToNode(this.#node, copy, () => this.builtin('node:fs/promises'));
    if (name === 'node:fs/promises') tieToNode(this.#node, copy);
    for (const key of READ_BY_NODE[name] ?? []) {
      const set = (): never => this.refuse(`replacing ${key} of ${name}`);
      Object.defineProperty(copy, key, { get: () => Reflect.get(real, key), set });
    }
    return copy;
  }

  #ownMembers(name: string, real: object): object {
    const { node, output } = this.#options;
    switch (name) {
      case 'node:async_hooks':
        return asyncHooksMembers(node);
      case 'node:diagnostics_channel':
        return diagnosticsMembers(node);
      case 'node:fs':
        return outputFileFunctions(real, node, output);
      case 'node:os':
        return { homedir: () => this.process.process.env['HOME'] ?? homedir() };
      case 'node:tty':
        return { isatty: () => false };
      case 'node:util':
        return {
          parseArgs: (config?: { args?: string[] }) =>
            Reflect.get(
              real,
              'parseArgs',
            )({
              ...config,
              args: config?.args ?? this.process.process.argv.slice(2),
            }),
        };
      case 'node:worker_threads': {
        // A test runner may run the test in a worker.
        const thread = { isMainThread: true, threadId: 0, parentPort: null, workerData: null };
        return { ...thread, BroadcastChannel: this.#broadcastChannel };
      }
      default:
        return {};
    }
  }
}

function createConsole({ stdout, stderr }: NodeJS.Process): object {
  const nothing = (): void => undefined;
  const ofInspector = { profile: nothing, profileEnd: nothing, timeStamp: nothing };
  return Object.assign(new Console({ stdout, stderr, colorMode: false }), ofInspector, { Console });
}
