import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { transformSync } from 'esbuild';
import { call } from './http-call.mjs';

const STATUS_TIMEOUT_MS = 400;
const started = new Set();
const directories = new Set();

/** Ends all processes started here, including paused ones, and removes their data. */
export function endAll() {
  for (const child of started) child.kill('SIGKILL');
  for (const directory of directories) rmSync(directory, { recursive: true, maxRetries: 5 });
  started.clear();
  directories.clear();
}

/** The server ends when its input closes, so it cannot outlive this process. */
const GUARD = "process.stdin.resume().once('end', () => process.exit());";

/**
 * Creates a working directory that holds the compiled example, which starts quickly, and the
 * servers' data.
 */
export function createWorkplace() {
  const directory = mkdtempSync(join(tmpdir(), 'raft-kv-faults-'));
  directories.add(directory);
  const source = readFileSync(new URL('../raft-kv.ts', import.meta.url), 'utf8');
  const { code } = transformSync(source, { loader: 'ts', target: 'node26' });
  writeFileSync(join(directory, 'raft-kv.mjs'), `${GUARD}\n${code}`);
  const packages = fileURLToPath(new URL('../../../node_modules', import.meta.url));
  symlinkSync(packages, join(directory, 'node_modules'), 'junction');
  return directory;
}

/**
 * The servers' ports lie below the range from which the system takes ports for outgoing
 * connections. So no connection takes the port of a server that is down.
 */
const FIRST_PORT = 12_000;
const PORT_COUNT = 8_000;
// Begin at a place that depends on the process, in case two runs share the machine.
let portCount = process.pid * 100;

/** A free port that this process has not returned recently. */
export async function freePort(host) {
  for (;;) {
    portCount += 1;
    const port = FIRST_PORT + (portCount % PORT_COUNT);
    const probe = createServer().listen(port, host);
    try {
      await once(probe, 'listening');
      await once(probe.close(), 'close');
      return port;
    } catch (error) {
      if (error.code !== 'EADDRINUSE') throw error;
    }
  }
}

/** The process of one server. After `kill`, `start` runs it again with the same data. */
export class ServerProcess {
  #workplace;
  #words;
  #onCrash;
  #child;
  #stderr = '';
  /** running, paused, or killed. */
  state = 'killed';

  constructor({ id, host, httpPort, workplace, words, onCrash }) {
    this.id = id;
    this.endpoint = { host, port: httpPort };
    this.#workplace = workplace;
    this.#words = words;
    this.#onCrash = onCrash;
  }

  /** Resolves when the server answers, or when it was killed before that. */
  start() {
    const words = [join(this.#workplace, 'raft-kv.mjs'), '--id', this.id, ...this.#words];
    const child = spawn(process.execPath, words, { stdio: 'pipe' });
    this.#child = child;
    this.state = 'running';
    started.add(child);
    child.stdin.on('error', () => undefined);
    child.stderr.on('data', (bytes) => {
      this.#stderr = `${this.#stderr}${bytes}`.slice(-2_000);
    });
    return new Promise((resolve) => {
      child.once('close', (code, signal) => {
        started.delete(child);
        if (signal !== 'SIGKILL') this.#onCrash(`${this.id} ended with ${code}: ${this.#stderr}`);
        resolve();
      });
      createInterface({ input: child.stdout }).on('line', (line) => {
        if (line.endsWith('ready')) resolve();
      });
    });
  }

  async kill() {
    this.state = 'killed';
    const child = this.#child;
    if (child.exitCode !== null || child.signalCode !== null) return;
    child.kill('SIGKILL');
    await once(child, 'close');
  }

  pause() {
    this.state = 'paused';
    this.#child.kill('SIGSTOP');
  }

  resume() {
    this.state = 'running';
    this.#child.kill('SIGCONT');
  }

  /** The server's status; undefined without an answer. */
  async status() {
    const request = { method: 'GET', path: '/status', timeoutMs: STATUS_TIMEOUT_MS };
    return (await call(this.endpoint, request)).body;
  }
}
