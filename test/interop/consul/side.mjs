// One of the two compared servers. Generated ids and log indexes differ between them, so operations
// and answers use symbols instead: `<session-3>` for an id, and `#17` for the index of operation 17.
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { Agent, request } from 'node:http';
import { join } from 'node:path';
import { text as readText } from 'node:stream/consumers';
import { eventually, startCommand } from '../../support/processes/agent-process.mjs';
import { askDns } from './dns-client.mjs';

export const ROOT_TOKEN = '5ec2e700-0000-4000-8000-000000000001';
export const OWN_NODE = 'server-1';
/** A well-formed id that nothing has. */
export const UNKNOWN_ID = 'dead0000-0000-4000-8000-000000000000';
const ANONYMOUS_ID = '00000000-0000-0000-0000-000000000002';
const UUID = /[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}/g;
const ANSWER_MS_MAX = 60_000;

const CONFIG = {
  node_name: OWN_NODE,
  node_id: '0de00000-0000-4000-8000-000000000001',
  log_level: 'warn',
  disable_update_check: true,
  disable_coordinates: true,
  check_update_interval: '0s',
  ports: { grpc: -1 },
  connect: { enabled: true },
  dns_config: { node_ttl: '7s', service_ttl: { '*': '5s', db: '9s' } },
  acl: { enabled: true, default_policy: 'deny', tokens: { master: ROOT_TOKEN, agent: ROOT_TOKEN } },
};

export class Side {
  #ids = new Map();
  #symbols = new Map();
  /** The log's last index after each write, in ascending order, with the number of the write. */
  #writes = [];
  #lastReads = new Map();
  #connections = new Agent({ keepAlive: true });
  #commands;

  /** @param commands - the command line of each program by name; `own` is this side's program. */
  constructor(host, commands) {
    this.host = host;
    this.#commands = commands;
  }

  async start(directory) {
    const configPath = join(directory, `${this.host}.json`);
    await writeFile(configPath, JSON.stringify(CONFIG));
    const flags = [`-bind=${this.host}`, `-client=${this.host}`, `-config-file=${configPath}`];
    const command = [...this.#commands.own, 'agent', '-dev', ...flags];
    this.process = startCommand(command, join(directory, `${this.host}.log`));
    await eventually(`${this.host} has registered itself`, async () => {
      const [{ Node }] = await this.#expect('GET', 'health/service/consul?passing');
      if (!Node.TaggedAddresses?.lan) throw new Error('its first sync is outstanding');
      await this.#expect('GET', 'acl/token/self');
    });
    // DNS asks with the anonymous token.
    const Rules = ['node', 'service', 'query'].map((one) => `${one}_prefix "" { policy = "read" }`);
    const policy = await this.#expect('PUT', 'acl/policy', {
      Name: 'dns',
      Rules: Rules.join('\n'),
    });
    this.#name('<policy-dns>', policy.ID);
    await this.#expect('PUT', `acl/token/${ANONYMOUS_ID}`, { Policies: [{ ID: policy.ID }] });
    this.#name('<token-root>', (await this.#expect('GET', 'acl/token/self')).AccessorID);
    await this.#noteWrite(0);
  }

  /**
   * Runs an operation: a DNS `question`, the `words` of a command, or a request. The requests in
   * `before` and `undo` surround it, and their answers are not compared.
   *
   * @returns the facts of its answer that are compared.
   */
  async run(operation, number) {
    if (operation.question !== undefined) {
      return JSON.parse(this.#toSymbols(JSON.stringify(await askDns(this.host, operation))));
    }
    for (const request of operation.before ?? []) await this.#runRequest(request);
    const isCommand = operation.words !== undefined;
    const facts = await (isCommand ? this.#runCommand(operation) : this.#runRequest(operation));
    for (const request of operation.undo ?? []) await this.#runRequest(request);
    const isWrite = operation.method !== 'GET' && (isCommand || facts.status < 400);
    if (isWrite || operation.undo !== undefined) await this.#noteWrite(number);
    if (facts.text === undefined) return facts;
    const { text, ...rest } = facts;
    return { ...rest, body: this.#bodyOf(this.#toSymbols(text), operation) };
  }

  async #runRequest({ method, path, body, token = ROOT_TOKEN, creates, indexFrom }) {
    const index = indexFrom === undefined ? 0 : await this.#modifyIndex(indexFrom);
    const fill = (text) => this.#toIds(text).replaceAll(/"?<index>"?/g, index);
    const sent = typeof body === 'object' ? JSON.stringify(body) : body;
    const answer = await this.#send(method, fill(path), sent && fill(sent), fill(token));
    const { status, text } = answer;
    // Konsul redirects with 307, after which clients keep the method and the body of a write.
    if (status === 301 || status === 307) return { status: 307, location: answer.location };
    // The words of errors change from one release of Consul to the next, and are not compared.
    if (status >= 400 && !/^[[{]/.test(text)) return { status, error: text.trim() };
    for (const [field, symbol] of Object.entries(creates ?? {})) {
      this.#name(symbol, JSON.parse(text)[field]);
    }
    if (method !== 'GET') return { status, text };
    return { status, text, ...this.#movement(`${token} ${path}`, answer) };
  }

  /** How the index has moved since the same read was last answered. Blocking queries rely on it. */
  #movement(read, { index, text }) {
    const last = this.#lastReads.get(read);
    this.#lastReads.set(read, { index, text });
    if (last === undefined) return {};
    const movement = ['fell', 'stayed', 'rose'][Math.sign(index - last.index) + 1];
    return { index: movement, isRepeated: text === last.text };
  }

  #runCommand({ program, words, input = '', token = ROOT_TOKEN, isOutputCompared }) {
    const [command, ...first] = this.#commands[program];
    const env = { CONSUL_HTTP_ADDR: `${this.host}:8500`, CONSUL_HTTP_TOKEN: this.#toIds(token) };
    const options = { env: { HOME: process.env.HOME, ...env }, timeout: ANSWER_MS_MAX };
    return new Promise((resolve) => {
      const all = [...first, ...words.map((word) => this.#toIds(word))];
      const child = execFile(command, all, options, (error, stdout, stderr) => {
        const exitCode = error === null ? 0 : (error.code ?? error.signal);
        const isShown = isOutputCompared && exitCode === 0;
        resolve({
          exitCode,
          error: stderr.trim(),
          ...(isShown ? { output: stdout.replaceAll(/ +/g, ' ') } : {}),
        });
      });
      // A command may end before it reads its input.
      child.stdin.on('error', () => undefined).end(input);
    });
  }

  async #modifyIndex(path) {
    const { text } = await this.#send('GET', path, undefined, ROOT_TOKEN);
    return /"ModifyIndex": ?(\d+)/.exec(text)?.[1] ?? 0;
  }

  async #noteWrite(number) {
    const { Stats } = await this.#expect('GET', 'agent/self');
    this.#writes.push({ index: Number(Stats.raft.last_log_index), number });
  }

  #bodyOf(text, { isRaw, sorted = (body) => body }) {
    if (isRaw || text === '') return text;
    const body = JSON.parse(text, (key, value) => {
      if (/^(Create|Modify)Index$/.test(key) && value > 0) return this.#writeOf(value);
      const isOwnValue = /^(CreateTime|CreatedAt|UpdatedAt|Hash|ContentHash|What)$/.test(key);
      return isOwnValue && value ? `<${key}>` : value;
    });
    return sorted(body);
  }

  #writeOf(index) {
    const at = this.#writes.findLastIndex((write) => write.index < index) + 1;
    return `#${this.#writes[at]?.number ?? 'later'}`;
  }

  #name(symbol, id) {
    this.#ids.set(symbol, id);
    this.#symbols.set(id, symbol);
  }

  #toIds(text) {
    return text.replaceAll(/<[a-z]+-\w+>/g, (symbol) => this.#ids.get(symbol) ?? UNKNOWN_ID);
  }

  #toSymbols(text) {
    return text
      .replaceAll(UUID, (id) => this.#symbols.get(id) ?? id)
      .replaceAll(this.host, '<own>');
  }

  async #send(method, path, body, token) {
    // `fetch` would take most of the test's time.
    const sent = request(`http://${this.host}:8500/v1/${path}`, {
      ...{ method, agent: this.#connections, timeout: ANSWER_MS_MAX },
      headers: { 'X-Consul-Token': token, 'Content-Length': Buffer.byteLength(body ?? '') },
    });
    sent.once('timeout', () => sent.destroy(new Error(`${this.host} does not answer ${path}`)));
    const [response] = await once(sent.end(body), 'response');
    const index = Number(response.headers['x-consul-index']);
    const { location } = response.headers;
    return { status: response.statusCode, index, location, text: await readText(response) };
  }

  async #expect(method, path, body) {
    const { status, text } = await this.#send(method, path, JSON.stringify(body), ROOT_TOKEN);
    if (status === 200) return JSON.parse(text);
    throw new Error(`${this.host} ${method} ${path}: ${status} ${text}`);
  }
}
