// Agents as processes, from this checkout or from that of another release.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';

/** The checkout that this file belongs to. */
export const ownCheckout = fileURLToPath(new URL('../../..', import.meta.url)).replace(/\/$/, '');

const HTTP_PORT = 8500;
const POLL_MS = 100;
/** The default time limit of `eventually`, long enough for a busy machine. */
const WAIT_MS_MAX = 120_000;
const REQUEST_MS_MAX = 15_000;
const STOP_MS_MAX = 15_000;
const LOG_LINES_SHOWN = 12;
const running = new Set();

// End all started processes when this one exits, also after a signal.
process.once('exit', () => {
  for (const child of running) child.kill('SIGKILL');
});
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.once(signal, () => process.exit(130));

/**
 * Repeats a check until it succeeds without throwing. Gives up with its last error after `limitMs`.
 *
 * @returns the result of the check.
 */
export async function eventually(what, check, limitMs = WAIT_MS_MAX) {
  const endMs = performance.now() + limitMs;
  for (;;) {
    try {
      return await check();
    } catch (error) {
      if (performance.now() > endMs) {
        const { message } = /** @type {Error} */ (error);
        throw new Error(`not within ${limitMs / 1000} s: ${what}: ${message}`, { cause: error });
      }
      await delay(POLL_MS);
    }
  }
}

/**
 * Starts any command. It ends with this process at the latest.
 * @param {any[]} line - the program and its arguments.
 * @param options - further options of `spawn`.
 */
export function startCommand(line, logPath, options = {}) {
  const [command, ...words] = line;
  const output = openSync(logPath, 'a');
  try {
    const child = spawn(command, words, { ...options, stdio: ['ignore', output, output] });
    running.add(child);
    child.once('exit', () => running.delete(child));
    return child;
  } finally {
    closeSync(output);
  }
}

/**
 * Starts one of our programs. It ends with this process at the latest.
 * @param entry - a command that runs the program, for example in another network.
 */
export function startProgram(path, words, logPath, entry = []) {
  return startCommand([...entry, process.execPath, path, ...words], logPath);
}

/**
 * Sends a signal and waits until the process has ended; kills it when that takes too long.
 *
 * @returns exit code or signal.
 */
export async function endProgram(child, signal = 'SIGTERM', limitMs = STOP_MS_MAX) {
  if (child.exitCode === null && child.signalCode === null) {
    const late = setTimeout(() => child.kill('SIGKILL'), limitMs);
    const ended = once(child, 'exit');
    child.kill(signal);
    await ended;
    clearTimeout(late);
  }
  return child.exitCode ?? child.signalCode;
}

/** One agent, with the data that stay when another release replaces its program. */
export class AgentProcess {
  #child;
  #isWanted = false;
  #spec;

  /**
   * Prepares an agent.
   *
   * @param spec - `name`, `host` (its own loopback address), `flags`, `config` (keys of a file) and
   *   `directory` for data and log. `clientHost` is the address for clients, if not `host`; `entry`
   *   is a command that runs the program; `token` is the secret that requests send. The agent has
   *   started once it answers `readyPath`. `checkout` is the default of `start`.
   *   `programLine` has the words that run another program than the checkout's, such as Consul.
   */
  constructor(spec) {
    this.#spec = spec;
    this.name = spec.name;
    this.host = spec.host;
    this.dataDirectory = join(spec.directory, spec.name);
    this.logPath = join(spec.directory, `${spec.name}.log`);
    this.address = `${spec.clientHost ?? spec.host}:${HTTP_PORT}`;
  }

  get pid() {
    return this.#child?.pid;
  }

  get isRunning() {
    return this.#child !== undefined && this.#child.exitCode === null && !this.#child.signalCode;
  }

  /** True when the agent has ended by itself. */
  get hasFailed() {
    return this.#isWanted && !this.isRunning;
  }

  /**
   * Starts the program of a checkout with the existing data, and does not wait for it.
   *
   * @param more - further keys of the configuration, which last until the next reload or start.
   */
  launch(checkout = this.#spec.checkout ?? ownCheckout, more = {}) {
    const { name, host, clientHost = host, flags = [], entry = [] } = this.#spec;
    const program = this.#spec.programLine ?? [
      process.execPath,
      join(checkout, 'packages/agent/bin/konsul.mjs'),
    ];
    const words = [`-node=${name}`, `-bind=${host}`, `-client=${clientHost}`, ...flags];
    const files = [`-config-file=${this.#writeConfig(more)}`, `-data-dir=${this.dataDirectory}`];
    const line = [...entry, ...program, 'agent', ...words, ...files];
    // A server may run beyond loopback without TLS. Consul would refuse the setting.
    const env = { ...process.env, KONSUL_INSECURE: 'true' };
    this.#child = startCommand(line, this.logPath, { env });
    this.#isWanted = true;
  }

  /** Launches the agent, and waits until its HTTP API answers. */
  async start(checkout, more) {
    const { name } = this.#spec;
    this.launch(checkout, more);
    await eventually(`${name} answers`, async () => {
      if (this.isRunning) await this.get(this.#spec.readyPath ?? '/v1/agent/self');
    });
    if (!this.isRunning) throw new Error(`${name} ended at once:\n${await this.logTail()}`);
  }

  /** Reloads the configuration with further keys, which last until the next reload or start. */
  async reload(more) {
    this.#writeConfig(more);
    await this.put('/v1/agent/reload');
  }

  #writeConfig(more) {
    const { name, config = {}, directory } = this.#spec;
    const path = join(directory, `${name}.json`);
    // Set `leave_on_terminate` to false: a server that left when it is stopped for an upgrade would
    // lose its vote and its services.
    writeFileSync(path, JSON.stringify({ leave_on_terminate: false, ...config, ...more }));
    return path;
  }

  /**
   * Stops the agent, and kills it if that takes longer than `limitMs`.
   *
   * @returns exit code or signal.
   */
  async stop(signal, limitMs = STOP_MS_MAX) {
    this.#isWanted = false;
    return this.#child === undefined ? undefined : await endProgram(this.#child, signal, limitMs);
  }

  /** Sends a signal and does not wait for its effect. */
  signal(name) {
    this.#child?.kill(name);
  }

  /**
   * Sends any request. Rejects when there is no answer.
   *
   * @param {{ method?: string, body?: any, timeoutMs?: number }} [options]
   */
  async http(path, options = {}) {
    const { method = 'GET', body, timeoutMs = REQUEST_MS_MAX } = options;
    const isRaw = body === undefined || typeof body === 'string' || body instanceof Uint8Array;
    const { token } = this.#spec;
    const response = await fetch(`http://${this.address}${path}`, {
      method,
      headers: token === undefined ? {} : { 'X-Consul-Token': token },
      body: isRaw ? body : JSON.stringify(body),
      signal: AbortSignal.timeout(timeoutMs),
    });
    const { status, headers } = response;
    const text = await response.text();
    return { status, headers, index: Number(headers.get('x-consul-index')), text };
  }

  /** Gets the JSON at a path; rejects for every status but 200. */
  async get(path) {
    return JSON.parse(await this.#expect(path));
  }

  /**
   * Sends a PUT; rejects for every status but 200.
   *
   * @returns the text of the answer.
   */
  async put(path, body) {
    return await this.#expect(path, { method: 'PUT', body });
  }

  /** Sends JSON by POST; rejects for every status but 200. */
  async post(path, body) {
    return await this.#expect(path, { method: 'POST', body });
  }

  async #expect(path, options = {}) {
    const { status, text } = await this.http(path, options);
    if (status === 200) return text;
    throw new Error(`${this.name} ${options.method ?? 'GET'} ${path}: ${status} ${text.trim()}`);
  }

  async logTail() {
    const lines = (await readFile(this.logPath, 'utf8').catch(() => '')).trimEnd().split('\n');
    return lines.slice(-LOG_LINES_SHOWN).join('\n');
  }
}

/**
 * Waits until an agent knows a leader.
 *
 * @returns the leader's server address.
 */
export async function leaderOf(agent) {
  return await eventually(`${agent.name} knows a leader`, async () => {
    const address = await agent.get('/v1/status/leader');
    if (address === '') throw new Error('none is known');
    return address;
  });
}
