// The datacenters of the test, and their callers. Every call uses HTTPS and a token.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { Agent, request } from 'node:https';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import {
  AgentProcess,
  endProgram,
  eventually,
  ownCheckout,
  startCommand,
} from './agent-process.mjs';

const KONSUL = join(ownCheckout, 'packages/agent/bin/konsul.mjs');
const NOTE_REQUESTS = fileURLToPath(new URL('note-requests.cjs', import.meta.url));
const HTTPS_PORT = 8501;
const CALL_MS_MAX = 180_000;

/** Sends requests and commands to one agent with one token. */
class Caller {
  #fleet;

  constructor(fleet, agent, token) {
    this.#fleet = fleet;
    this.agent = agent;
    this.token = token;
  }

  withToken(token) {
    return new Caller(this.#fleet, this.agent, token);
  }

  /**
   * Sends a request such as `PUT kv/a`. An object is sent as JSON. Of a stream, such as the log, only
   * the beginning is read.
   */
  async ask(line, body) {
    const [method, path] = line.split(' ');
    const sent = request(`https://${this.agent.host}:${HTTPS_PORT}/v1/${path}`, {
      ...{ method, agent: this.#fleet.connections, signal: AbortSignal.timeout(CALL_MS_MAX) },
      headers: this.token === '' ? {} : { 'X-Consul-Token': this.token },
    });
    sent.end(typeof body === 'object' && !Buffer.isBuffer(body) ? JSON.stringify(body) : body);
    const [response] = await once(sent, 'response');
    const isStream = path.startsWith('agent/monitor');
    const bytes = isStream ? await startOfLog(response) : await buffer(response);
    const { statusCode: status, headers } = response;
    const text = String(bytes);
    const contentType = headers['content-type'];
    this.#fleet.coverage.noteAnswer(`${method} /v1/${path}`, { status, contentType, text });
    return { status, headers, bytes, text };
  }

  /** Sends a request that must succeed. @returns the JSON of the answer, or else its text. */
  async ok(line, body) {
    const { status, headers, text } = await this.ask(line, body);
    assert.equal(status, 200, `${line}: ${status} ${text.slice(0, 400)}`);
    return headers['content-type'] === 'application/json' && text !== '' ? JSON.parse(text) : text;
  }

  get(path) {
    return this.ok(`GET ${path}`);
  }

  async statusOf(path) {
    return (await this.ask(`GET ${path}`)).status;
  }

  get #env() {
    const { directory, requestsFile } = this.#fleet;
    return {
      PATH: process.env.PATH,
      CONSUL_HTTP_ADDR: `https://${this.agent?.host}:${HTTPS_PORT}`,
      CONSUL_CACERT: join(directory, 'roots.pem'),
      CONSUL_HTTP_TOKEN: this.token,
      REQUESTS_FILE: requestsFile,
    };
  }

  /** Runs a command. `line` is split at spaces; each of `more` is one word. */
  async run(line, ...more) {
    const words = [...line.split(' '), ...more];
    const child = spawn(process.execPath, ['-r', NOTE_REQUESTS, KONSUL, ...words], {
      ...{ cwd: this.#fleet.directory, env: this.#env, timeout: CALL_MS_MAX },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    const [[code], out, err] = await Promise.all([
      once(child, 'close'),
      buffer(child.stdout),
      buffer(child.stderr),
    ]);
    if (code === 0) this.#fleet.coverage.noteCommand(words);
    return { code, stdout: String(out), stderr: String(err) };
  }

  /** Runs a command that must succeed. @returns its output. */
  async konsul(line, ...more) {
    const { code, stdout, stderr } = await this.run(line, ...more);
    assert.equal(code, 0, `konsul ${line}: exit code ${code}\n${stdout.slice(-1500)}${stderr}`);
    return stdout;
  }

  /** Runs a command with `-format=json`. @returns the parsed output. */
  async json(line, ...more) {
    return JSON.parse(await this.konsul(`${line} -format=json`, ...more));
  }

  /** Starts a command that runs until it is stopped. */
  launch(name, line) {
    const words = line.split(' ');
    const logPath = join(this.#fleet.directory, `${name}.log`);
    const options = { cwd: this.#fleet.directory, env: this.#env };
    const child = startCommand([process.execPath, KONSUL, ...words], logPath, options);
    this.#fleet.coverage.noteCommand(words);
    return { output: () => readFileSync(logPath, 'utf8'), stop: () => endProgram(child) };
  }
}

/** A closed datacenter. Its number is part of its name and of its addresses. */
class Datacenter {
  #fleet;
  #primary;

  constructor(fleet, number, { serverCount, primary, serverConfig, serverEntry }) {
    this.#fleet = fleet;
    this.#primary = primary;
    this.name = `dc${number}`;
    this.hostOf = (at) => `127.0.${200 + number}.${at}`;
    this.serverHosts = Array.from({ length: serverCount }, (_, at) => this.hostOf(at + 1));
    this.servers = this.serverHosts.map((_, at) =>
      this.newAgent(
        'server',
        at + 1,
        { bootstrap_expect: serverCount, ...serverConfig },
        serverEntry,
      ),
    );
    this.clientAgent = this.newAgent('client', 10);
    /** The manager at the client agent, and at the first server. */
    this.client = fleet.callerAt(this.clientAgent);
    this.server = fleet.callerAt(this.servers[0]);
  }

  /** Prepares an agent. `more` has keys of its configuration, and `entry` is a command that runs it. */
  newAgent(role, at, more = {}, entry = undefined) {
    const { directory } = this.#fleet;
    const agent = new AgentProcess({
      ...{ directory, name: `${this.name}-${role}-${at}`, host: this.hostOf(at), entry },
      flags: [`-datacenter=${this.name}`, ...(role === 'server' ? ['-server'] : [])],
      config: {
        security_file: join(directory, this.#fleet.securityFile(this.name, role)),
        primary_datacenter: this.#primary,
        retry_join: this.serverHosts,
        retry_interval: '1s',
        // Only a killed server, not the load of this machine, may cause an election.
        performance: { raft_multiplier: 3, leave_drain_time: '100ms' },
        autopilot: { server_stabilization_time: '1s', last_contact_threshold: '20s' },
        ...more,
      },
      readyPath: '/v1/agent/version',
      checkout: role === 'client' ? this.#fleet.clientCheckout : undefined,
    });
    this.#fleet.agents.push(agent);
    return agent;
  }

  async startServers() {
    await Promise.all(this.servers.map((server) => server.start()));
    await this.leader();
  }

  async killServers() {
    await Promise.all(this.servers.map((server) => server.stop('SIGKILL')));
    this.#fleet.reconnect();
  }

  /** Kills the servers, and deletes their data. */
  async destroyServers() {
    await this.killServers();
    for (const { dataDirectory } of this.servers) await rm(dataDirectory, { recursive: true });
  }

  async leader() {
    return await eventually(`${this.name} has a leader`, async () => {
      const running = this.servers.filter(({ isRunning }) => isRunning);
      const address = await this.#fleet.callerAt(running[0]).get('status/leader');
      return running.find(({ host }) => address.startsWith(`${host}:`)) ?? assert.fail(address);
    });
  }

  /** Creates an area in both datacenters. This one keeps the other's addresses, also in its backups. */
  async linkWith(other) {
    await other.server.konsul(`operator area create -peer-datacenter=${this.name}`);
    const peer = `-peer-datacenter=${other.name}`;
    const retryJoin = other.serverHosts.map((host) => `-retry-join=${host}`);
    await this.server.konsul(`operator area create ${peer}`, ...retryJoin);
    await eventually(`${this.name} reaches ${other.name}`, async () => {
      await this.server.konsul(`operator area join ${peer} ${other.servers[0].host}`);
      await other.server.get(`status/leader?dc=${this.name}`);
    });
  }
}

export class Fleet {
  agents = [];
  /** The secret of the token that may do everything. */
  token = '';
  /** The datacenters that have security files of their own. */
  #secured = [];

  /** @param clientCheckout - the release that the client agents run, if not this one. */
  constructor(directory, coverage, clientCheckout) {
    this.clientCheckout = clientCheckout;
    this.directory = directory;
    this.coverage = coverage;
    this.requestsFile = this.write('requests.txt', '');
  }

  get hasSharedFiles() {
    return this.#secured.length === 0;
  }

  /** The names of all security files, a server's first. */
  get securityFiles() {
    const datacenters = this.hasSharedFiles ? [''] : this.#secured;
    const roles = ['server', 'client'];
    return datacenters.flatMap((name) => roles.map((role) => this.securityFile(name, role)));
  }

  securityFile(datacenter, role) {
    return `konsul-${this.hasSharedFiles ? `${role}-security` : `${datacenter}-${role}`}.json`;
  }

  /** Writes security files: for each of these members, the primary first, or else two that all share. */
  async secure(members = []) {
    this.#secured = members;
    this.write('roots.pem', '');
    const flags = [`-datacenter=${members}`, `-primary=${members[0]}`, '-no-dns'];
    await this.callerAt(undefined).konsul(
      'secure init',
      ...(this.hasSharedFiles ? ['-shared'] : flags),
    );
    this.token = this.readJson(this.securityFiles[0]).management_token;
    this.reconnect();
  }

  /** Closes all connections, and trusts the authorities that the security files have at present. */
  reconnect() {
    const ca = this.readJson(this.securityFiles[0]).roots.join('\n');
    this.write('roots.pem', ca);
    this.connections?.destroy();
    // An agent closes an idle connection after two minutes, and a request could cross that.
    this.connections = new Agent({ ca, keepAlive: true, timeout: 60_000 });
  }

  datacenter(number, { serverCount = 1, primary = 'dc1', ...more } = {}) {
    const datacenter = new Datacenter(this, number, { serverCount, primary, ...more });
    this[datacenter.name] = datacenter;
    return datacenter;
  }

  callerAt(agent) {
    return new Caller(this, agent, this.token);
  }

  /** Writes a file into the folder in which commands run. @returns its path. */
  write(name, content) {
    const path = join(this.directory, name);
    writeFileSync(path, typeof content === 'string' ? content : JSON.stringify(content), {
      mode: 0o600,
    });
    return path;
  }

  read(name) {
    return readFileSync(join(this.directory, name), 'utf8');
  }

  readJson(name) {
    return JSON.parse(this.read(name));
  }

  async stop() {
    this.connections?.destroy();
    await Promise.all(this.agents.map((agent) => agent.stop('SIGKILL')));
  }
}

/** Reads a stream of the log up to its first INFO line, which a warning of the start may precede. */
async function startOfLog(response) {
  const chunks = [];
  for await (const chunk of response) {
    chunks.push(chunk);
    if (Buffer.concat(chunks).includes('[INFO]')) break;
  }
  return Buffer.concat(chunks);
}
