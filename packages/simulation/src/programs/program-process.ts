import { EventEmitter } from 'node:events';
import fs from 'node:fs';
import { constants } from 'node:os';
import realProcess from 'node:process';
import { Readable } from 'node:stream';
import util from 'node:util';
import { realTimers } from '@konsul/runtime/internal';
import { realGlobal } from '../node-apis/internals.js';
import { type NodeProcess, pidOf } from '../node-apis/node-process.js';
import { isProbe, probeProcess } from '../node-apis/process-probe.js';
import { rejected } from '../node-apis/uncaught.js';
import { namesOf } from '../node-apis/unix-handle.js';
import { createEnvironment, type Variables } from './environment.js';
import { ownCopy, replace } from './own-copy.js';
import { createOutputStream, type WriteOutput } from './standard-streams.js';

export interface ProgramProcessOptions {
  readonly node: NodeProcess;
  readonly path: string;
  readonly args: readonly string[];
  readonly env: Variables;
  readonly output: WriteOutput;
  /** Ends the node. */
  readonly end: (exitCode: number) => void;
}

/** Unwinds the stack after `process.exit`, which must not return. */
class ProgramExit extends Error {
  override readonly name = 'ProgramExit';
}

/** These would change the test's own process. */
const REFUSED = /^(execve|initgroups|set(e?[ug]id|groups|UncaughtExceptionCaptureCallback))$/;
/** The test's listeners, and the channel to the test runner. */
const HIDDEN = /^(_events|_eventsCount|_?send|_?disconnect|connected|channel)$/;
const IGNORED_SIGNALS = /^SIG(CHLD|CONT|PIPE|URG|USR1|WINCH)$/;

/** The `process` of one start of a program, and the ways in which that start ends. */
export class ProgramProcess {
  readonly process: NodeJS.Process;
  readonly #options: ProgramProcessOptions;
  readonly #events: EventEmitter;
  #isExiting = false;
  #hasWarnedOfExit = false;

  constructor(options: ProgramProcessOptions) {
    this.#options = options;
    const { node, path, args, env, output } = options;
    const names = Object.getOwnPropertyNames(realProcess).filter(
      (name) => !HIDDEN.test(name) && !(name in EventEmitter.prototype),
    );
    const process = ownCopy(realProcess, [...names, Symbol.toStringTag]);
    this.#events = Object.setPrototypeOf(process, EventEmitter.prototype);
    Reflect.apply(EventEmitter, process, []);
    for (const name of names.filter((key) => REFUSED.test(key)))
      replace(process, { [name]: () => node.refuse(`process.${name}`) });
    this.process = replace(process as NodeJS.Process, {
      argv: [realProcess.execPath, path, ...args],
      execArgv: [],
      features: realGlobal.process.features,
      env: createEnvironment(env, node.host.fail),
      pid: pidOf(node),
      ppid: 1,
      title: 'node',
      exitCode: undefined,
      stdin: Object.assign(Readable.from([]), { fd: 0 }),
      stdout: createOutputStream(1, output),
      stderr: createOutputStream(2, output),
      exit: (code?: number) => this.#unwind(() => this.exit(code)),
      reallyExit: (code = 0) => this.#unwind(() => this.#end(code)),
      abort: () => this.#unwind(() => this.#end(128 + constants.signals.SIGABRT)),
      kill: (pid: number, signal?: string | number) => this.#kill(pid, signal),
      loadEnvFile: (file?: fs.PathLike) => this.#loadEnvFile(file),
      emitWarning: (...values: [string]) => this.#warn(...values),
      nextTick(callback: (...values: unknown[]) => void, ...values: unknown[]) {
        if (typeof callback !== 'function') realProcess.nextTick(callback);
        realTimers.nextTick(() => node.isAlive() && callback(...values));
      },
    });
  }

  /** Calls the `exit` listeners, and ends the node. */
  exit(code?: number): void {
    this.#emitExit(code);
    this.#end(Number(this.process.exitCode ?? 0));
  }

  /** Node closes the handles of a process only if it ends by itself, which removes the files of its sockets. */
  #exitIdle(defaultCode: number): void {
    this.#emitExit(Number(this.process.exitCode ?? defaultCode));
    namesOf(this.#options.node).unbindAll();
    this.exit();
  }

  #emitExit(code: number | undefined): void {
    const { process } = this;
    if (code !== undefined) process.exitCode = code;
    if (!this.#isExiting && this.#options.node.isAlive()) {
      this.#isExiting = true;
      this.#events.emit('exit', Number(process.exitCode ?? 0));
    }
  }

  /** Takes the next step by which Node ends a process that has nothing to wait for. */
  endIfIdle(defaultCode: number): void {
    const { node } = this.#options;
    if (!node.isAlive()) return;
    if (node.isHeld()) this.#hasWarnedOfExit = false;
    else if (this.#hasWarnedOfExit) node.defer(() => this.#exitIdle(defaultCode));
    else {
      this.#hasWarnedOfExit = true;
      node.defer(() => this.#events.emit('beforeExit', Number(this.process.exitCode ?? 0)));
    }
  }

  /** Delivers a signal as an event of the node. Without a listener, most signals end the process. */
  signal(name: NodeJS.Signals): void {
    const number = constants.signals[name];
    if (name === 'SIGKILL' || this.#events.listenerCount(name) === 0) {
      if (!IGNORED_SIGNALS.test(name)) this.#end(128 + number);
    } else this.#options.node.defer(() => this.#events.emit(name, name, number));
  }

  /** Returns whether the program has dealt with an error that nothing caught. */
  handleUncaught(error: unknown, origin: NodeJS.UncaughtExceptionOrigin): boolean {
    const events = this.#events;
    if (origin === 'unhandledRejection' && events.emit(origin, error, rejected(error))) return true;
    events.emit('uncaughtExceptionMonitor', error, origin);
    return events.emit('uncaughtException', error, origin);
  }

  /** As in Node, a variable that is set keeps its value. */
  #loadEnvFile(file?: fs.PathLike): void {
    const variables = util.parseEnv(fs.readFileSync(file ?? '.env', 'utf8'));
    for (const [name, value] of Object.entries(variables)) this.process.env[name] ??= value;
  }

  #end(code: number): void {
    if (this.#options.node.isAlive()) this.#options.end(code & 0xff);
  }

  #unwind(end: () => void): never {
    end();
    throw new ProgramExit(`the program of node ${this.#options.node.host.name} has ended`);
  }

  #kill(pid: number, signal: string | number = 'SIGTERM'): true {
    const { node } = this.#options;
    if (isProbe(pid, signal)) return probeProcess(node, pid);
    if (pid !== this.process.pid) node.refuse('process.kill of another process');
    if (signal === 0) return true;
    const [name] = Object.entries(constants.signals).find((pair) => pair.includes(signal)) ?? [];
    if (name === undefined || /STOP|TSTP/.test(name)) node.refuse(`process.kill with ${signal}`);
    this.signal(name as NodeJS.Signals);
    return node.isAlive() || this.#unwind(() => undefined);
  }

  #warn(warning: string | Error, kind?: string | { type?: string; code?: string }, id?: string) {
    const { type = 'Warning', code = id } =
      typeof kind === 'string' ? { type: kind } : (kind ?? {});
    const error =
      typeof warning === 'string'
        ? Object.assign(new Error(warning), { name: type, code })
        : warning;
    this.process.nextTick(() => {
      this.process.stderr.write(`(node:${this.process.pid}) ${error.name}: ${error.message}\n`);
      this.#events.emit('warning', error);
    });
  }
}
