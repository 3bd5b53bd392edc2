import { expect, test } from 'vitest';
import { FakeHost, settled } from './testing/fake-host.js';

interface Calls {
  readonly host: FakeHost;
  readonly calls: string[];
  readonly stop: (code: number) => void;
}

function agentHost(): Calls {
  const calls: string[] = [];
  const host = new FakeHost();
  let stop: (code: number) => void = () => undefined;
  const stopped = new Promise<number>((resolve) => {
    stop = resolve;
  });
  const log = (name: string) => async (): Promise<void> => void calls.push(name);
  host.agent = {
    nodeId: 'id-1',
    isGossipEncrypted: false,
    leave: log('leave'),
    stop: log('stop'),
    reload: async (load) => void calls.push(`reload ${(await load()).logLevel}`),
    stopped,
  };
  return { host, calls, stop };
}

/** Waits until the command has started its agent, which takes some turns of the event loop. */
async function started(host: FakeHost): Promise<void> {
  for (let turn = 0; turn < 1000 && !host.out.includes('Log data'); turn += 1) await settled();
}

test('the lines at the start show the settings of flags with one or two dashes', async () => {
  const { host, stop } = agentHost();
  const code = host.run('agent', '-dev', '--node', 'n1', '-http-port=9500', '-datacenter', 'DC7');
  await started(host);
  stop(0);
  expect((await code).code).toBe(0);
  expect(host.started).toMatchObject({ nodeName: 'n1', datacenter: 'dc7', isDev: true });
  const lines = host.out.split('\n');
  expect(lines[0]).toBe('==> Starting Konsul agent...');
  expect(lines[1]).toMatch(/^ {13}Version: '\d/);
  expect(lines.slice(2)).toEqual([
    "             Node ID: 'id-1'",
    "           Node name: 'n1'",
    "          Datacenter: 'dc7' (Segment: '<all>')",
    '              Server: true (Bootstrap: true)',
    '         Client Addr: [127.0.0.1] (HTTP: 9500, HTTPS: -1, gRPC: -1, DNS: 8600)',
    '        Cluster Addr: 127.0.0.1 (LAN: 8301, WAN: 8302)',
    '             Encrypt: Gossip: false, TLS-Outgoing: false, TLS-Incoming: false, Auto-Encrypt-TLS: false',
    '       Web interface: http://127.0.0.1:9500/ui/',
    '',
    '==> Log data will now stream in as it occurs:',
    '',
    '',
  ]);
});

test('the lines at the start show the HTTPS address if HTTP is off', async () => {
  const { host, stop } = agentHost();
  const code = host.run('agent', '-dev', '-http-port=-1', '-https-port=8501', '-client=127.0.0.9');
  await started(host);
  stop(0);
  await code;
  expect(host.out).toContain('Client Addr: [127.0.0.9] (HTTP: -1, HTTPS: 8501,');
});

test('a wrong configuration starts no agent', async () => {
  const { host } = agentHost();
  host.files['a.hcl'] = 'server = "yes"';
  const { code, stderr } = await host.run('agent', '-config-file=a.hcl', '-http-port=99999');
  expect([code, host.started]).toEqual([1, undefined]);
  expect(stderr).toBe(
    'a.hcl: server: must be true or false, got "yes"\nflag -http-port: ports.http: must be a whole number, from -1 to 65535, got 99999\n',
  );
});

test.each<[string[], 'SIGINT' | 'SIGTERM', string[], number]>([
  [['-dev'], 'SIGINT', ['stop'], 130],
  [['-dev'], 'SIGTERM', ['stop'], 143],
  [['-dev', '-hcl', 'leave_on_terminate = true'], 'SIGTERM', ['leave'], 0],
  [['-data-dir=/d'], 'SIGINT', ['leave'], 0],
  [['-data-dir=/d'], 'SIGTERM', ['leave'], 0],
])('%j takes %s as %j', async (argv, signal, expected, code) => {
  const { host, calls } = agentHost();
  const result = host.run('agent', ...argv);
  await started(host);
  host.signal(signal);
  expect((await result).code).toBe(code);
  expect(calls).toEqual(expected);
});

test('a second signal ends the agent without waiting for its leave', async () => {
  const { host, calls } = agentHost();
  host.agent = { ...host.agent, leave: () => new Promise(() => undefined) };
  const result = host.run('agent', '-data-dir=/d');
  await started(host);
  host.signal('SIGINT');
  host.signal('SIGINT');
  expect((await result).code).toBe(130);
  expect(calls).toEqual(['stop']);
});

test('SIGHUP loads a new configuration, and keeps the old one if the new one is wrong', async () => {
  const { host, calls, stop } = agentHost();
  host.files['a.hcl'] = 'data_dir = "/d"';
  const result = host.run('agent', '-config-file', 'a.hcl');
  await started(host);
  host.files['a.hcl'] = 'data_dir = "/d" log_level = "warn"';
  host.signal('SIGHUP');
  for (let turn = 0; turn < 1000 && calls.length === 0; turn += 1) await settled();
  expect(calls).toEqual(['reload warn']);
  host.files['a.hcl'] = 'nonsense = 1';
  host.signal('SIGHUP');
  for (let turn = 0; turn < 1000 && host.err === ''; turn += 1) await settled();
  expect(host.err).toContain('Reload failed: [INVALID_CONFIG] a.hcl: unknown key "nonsense"');
  stop(0);
  await result;
  expect(calls).toHaveLength(1);
});

test('SIGHUP during the start reloads once, after the start', async () => {
  const { host, calls, stop } = agentHost();
  host.files['a.hcl'] = 'data_dir = "/d"';
  host.startAgent = async () => {
    host.files['a.hcl'] = 'data_dir = "/d" log_level = "warn"';
    host.signal('SIGHUP');
    host.signal('SIGHUP');
    return host.agent;
  };
  const result = host.run('agent', '-config-file', 'a.hcl');
  for (let turn = 0; turn < 1000 && calls.length === 0; turn += 1) await settled();
  stop(0);
  await result;
  expect(calls).toEqual(['reload warn']);
});

test('changed files are loaded automatically if auto_reload_config is on', async () => {
  const { host, calls, stop } = agentHost();
  let look: () => void = () => undefined;
  const pause = (): Promise<void> =>
    new Promise((resolve) => {
      look = resolve;
    });
  Object.assign(host, { pause });
  host.files['a.hcl'] = 'data_dir = "/d" auto_reload_config = true';
  const result = host.run('agent', '-config-file', 'a.hcl');
  await started(host);
  host.files['a.hcl'] = 'data_dir = "/d" auto_reload_config = true log_level = "warn"';
  for (let turn = 0; turn < 1000 && calls.length === 0; turn += 1) {
    look();
    await settled();
  }
  expect(calls).toEqual(['reload warn']);
  expect(host.out).toContain('Files of the configuration have changed');
  stop(0);
  look();
  await result;
});

test('a file that changes while the agent starts is loaded too', async () => {
  const { host, calls, stop } = agentHost();
  let look: () => void = () => undefined;
  const pause = (): Promise<void> =>
    new Promise((resolve) => {
      look = resolve;
    });
  const { startAgent } = host;
  Object.assign(host, {
    pause,
    startAgent: (...given: Parameters<typeof startAgent>) => {
      host.files['a.hcl'] = 'data_dir = "/d" auto_reload_config = true log_level = "warn"';
      return startAgent(...given);
    },
  });
  host.files['a.hcl'] = 'data_dir = "/d" auto_reload_config = true';
  const result = host.run('agent', '-config-file', 'a.hcl');
  await started(host);
  for (let turn = 0; turn < 100 && calls.length === 0; turn += 1) {
    look();
    await settled();
  }
  stop(0);
  look();
  await result;
  expect(calls).toEqual(['reload warn']);
});

test('the file with the process id exists while the agent runs', async () => {
  const { host, stop } = agentHost();
  const result = host.run('agent', '-dev', '-pid-file=/run/k.pid');
  await started(host);
  expect(host.files['/run/k.pid']).toBe('4242');
  stop(0);
  await result;
  expect(host.files['/run/k.pid']).toBeUndefined();
});

test('the agent itself can ask for a reload of its configuration', async () => {
  const { host, stop } = agentHost();
  host.files['a.hcl'] = 'data_dir = "/d"';
  const result = host.run('agent', '-config-file', 'a.hcl');
  await started(host);
  host.files['a.hcl'] = 'data_dir = "/d" log_level = "warn"';
  expect((await host.load()).logLevel).toBe('warn');
  stop(0);
  await result;
});

test('the agent is stopped with an error if the process id cannot be written', async () => {
  const { host, calls } = agentHost();
  host.writeFile = () => Promise.reject(new Error('EACCES: permission denied'));
  const { code, stderr } = await host.run('agent', '-dev', '-pid-file=/run/k.pid');
  expect(code).toBe(1);
  expect(stderr).toBe('pid_file "/run/k.pid" cannot be written: EACCES: permission denied\n');
  expect(calls).toEqual(['stop']);
});
