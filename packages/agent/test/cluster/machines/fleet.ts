// Agents with the security files of a datacenter, in the test's process. Each has a loopback address.
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Clock, systemClock } from '@konsul/runtime';
import { afterAll, afterEach, expect } from 'vitest';
import { eventually } from '../../../../../test/support/eventually.js';
import type { Agent } from '../../../src/agent/agent-options.js';
import { loadAgentConfig } from '../../../src/agent/load-agent-config.js';
import { startAgent } from '../../../src/agent/start-agent.js';
import { createAgentLogger } from '../../../src/telemetry/agent-logger.js';
import { runKonsul } from '../cluster-harness.js';

const QUICK = {
  ports: { dns: -1, https: -1 },
  retry_interval: '1s',
  name_release_timeout: '2s',
  gossip_lan: { probe_interval: '400ms', probe_timeout: '300ms', gossip_interval: '50ms' },
};

/** The tests check the shape of an answer by their assertions. */
type Json = ReturnType<typeof JSON.parse>;

export interface Started {
  readonly agent: Agent;
  /** The name of its data directory. */
  readonly data: string;
  readonly lines: readonly string[];
  logs(text: string): Promise<void>;
  token(): Promise<string>;
  /** Reads the files again, as at SIGHUP. */
  reload(): Promise<void>;
}

export interface Fleet {
  token: string;
  hostOf(number: number): string;
  path(name: string): string;
  read(name: string): Promise<Json>;
  write(name: string, content: object): Promise<void>;
  konsul(line: string, at?: number): Promise<string>;
  init(flags: string): Promise<void>;
  http(line: string, sent?: Sent): Promise<{ status: number; text: string; bytes: Uint8Array }>;
  call(line: string, sent?: Sent): Promise<Json>;
  start(name: string, at: number, settings?: Record<string, unknown>): Promise<Started>;
  server(name?: string, at?: number, settings?: object): Promise<Started>;
  hasNode(name: string, at: number, services?: readonly string[], asked?: number): Promise<Json>;
}

export async function fleetOfThisFile(subnet: number): Promise<Fleet> {
  const directory = await mkdtemp(join(tmpdir(), 'konsul-machines-'));
  const running = new Set<{ stop(): Promise<void> }>();
  const log: string[] = [];
  const hostOf = (number: number) => `127.0.${subnet}.${number}`;
  let count = 0;
  afterEach(({ task }) => {
    if (task.result?.state === 'fail') console.error(log.slice(-20).join(''));
  });
  afterAll(async () => {
    await Promise.all([...running].map((agent) => agent.stop()));
    await rm(directory, { recursive: true, force: true });
  });
  const fleet: Fleet = {
    token: '',
    hostOf,
    path: (name: string) => join(directory, name),
    read: async (name: string) => JSON.parse(await readFile(fleet.path(name), 'utf8')),
    write: (name: string, content: object) =>
      writeFile(fleet.path(name), JSON.stringify(content), { mode: 0o600 }),

    /** Types a command at the first server, and returns its output. */
    async konsul(line: string, at = 1) {
      const env = { CONSUL_HTTP_ADDR: `${hostOf(at)}:8500`, CONSUL_HTTP_TOKEN: fleet.token };
      const { exitCode, stdout, stderr } = await runKonsul(line.split(' '), env, directory);
      if (exitCode !== 0) throw new Error(stderr);
      return stdout;
    },

    async init(flags: string) {
      const printed = await fleet.konsul(`secure init ${flags}`);
      fleet.token = /CONSUL_HTTP_TOKEN=(\S+)/.exec(printed)?.[1] ?? '';
    },

    async http(line: string, { body, token, at = 1 }: Sent = {}) {
      const [method, path] = line.split(' ');
      const response = await fetch(`http://${hostOf(at)}:8500${path}`, {
        method: method ?? '',
        headers: { 'X-Consul-Token': token ?? fleet.token },
        body:
          body === undefined || body instanceof Uint8Array ? (body ?? null) : JSON.stringify(body),
      });
      const bytes = Buffer.from(await response.arrayBuffer());
      return { status: response.status, text: bytes.toString(), bytes };
    },

    async call(line: string, sent?: Sent) {
      const { status, text } = await fleet.http(line, sent);
      if (status !== 200) throw new Error(`${line}: ${status} ${text}`);
      return text === '' ? undefined : JSON.parse(text);
    },

    /** Starts an agent. It has an empty disk, unless `data` names the directory of an earlier one. */
    async start(name: string, at: number, given: Record<string, unknown> = {}) {
      const { data, clock = systemClock, ...settings } = given;
      count += 1;
      const folder = String(data ?? `data-${count}`);
      const file = `agent-${count}.json`;
      const load = () => loadAgentConfig({ paths: [fleet.path(file)] });
      const role = settings['server'] === true ? 'server' : 'client';
      await fleet.write(file, {
        ...QUICK,
        node_name: name,
        bind_addr: hostOf(at),
        client_addr: hostOf(at),
        data_dir: fleet.path(folder),
        retry_join: [hostOf(1)],
        security_file: fleet.path(`konsul-dc1-${role}.json`),
        ...settings,
      });
      const lines: string[] = [];
      const write = (line: string) =>
        void [lines.push(line.replaceAll('\\"', '"')), log.push(`${name}@${at} ${line}`)];
      const logger = createAgentLogger({ clock: systemClock, level: 'info', isJson: false, write });
      const host = { clock: clock as Clock };
      const agent = await startAgent(await load(), { logger, host, loadConfig: load });
      running.add(agent);
      return {
        agent,
        data: folder,
        logs: (text: string) => eventually(() => expect(lines.join('')).toContain(text)),
        lines,
        reload: () => agent.reload(load),
        token: async (): Promise<string> =>
          (await fleet.read(`${folder}/certificates/machine.json`)).token,
      };
    },

    async server(name = 'server-1', at = 1, settings: object = {}) {
      const performance = { raft_multiplier: 1, leave_drain_time: '1ms' };
      const own = { server: true, bootstrap_expect: 1, performance, ...settings };
      return await fleet.start(name, at, own);
    },

    /** Waits until the catalogue has a healthy node at this address, with just these services. */
    hasNode: (name: string, at: number, services: readonly string[] = [], asked = 1) =>
      eventually(async () => {
        const found = await fleet.call(`GET /v1/catalog/node/${name}`, { at: asked });
        const checks = await fleet.call(`GET /v1/health/node/${name}`, { at: asked });
        expect(found?.Node.Address).toBe(hostOf(at));
        expect(Object.keys(found.Services).sort()).toEqual(services);
        expect(checks).toContainEqual(
          expect.objectContaining({ CheckID: 'serfHealth', Status: 'passing' }),
        );
        return found.Node;
      }, 120_000),
  };
  return fleet;
}

interface Sent {
  readonly body?: unknown;
  readonly token?: string;
  readonly at?: number;
}
