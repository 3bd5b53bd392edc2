import { expect, onTestFinished, test, vi } from 'vitest';
import { runProgram } from '../../../run-program.js';
import { type FakeAnswer, FakeHost } from '../../../testing/fake-host.js';

const REGISTRATION = 'GET /v1/agent/service/web-proxy';
const DEFAULTS = 'GET /v1/config/proxy-defaults/global?stale=true';
const SELF = 'GET /v1/agent/self';

function agentWith(settings: object = {}, answers: Record<string, FakeAnswer> = {}): FakeHost {
  const proxy = {
    ...{ ID: 'web-proxy', Kind: 'connect-proxy', Port: 21_000, Datacenter: 'dc1' },
    Proxy: { DestinationServiceName: 'web', DestinationServiceID: 'web-1', ...settings },
  };
  return new FakeHost({
    'GET /v1/agent/services': { 'web-proxy': proxy },
    [REGISTRATION]: proxy,
    [DEFAULTS]: { status: 404, text: '' },
    [SELF]: { DebugConfig: { GRPCPort: 8602, GRPCTLSPort: -1 } },
    ...answers,
  });
}

const run = (host: FakeHost, line: string) =>
  host.run('connect', 'envoy', '-sidecar-for=web-1', ...line.split(' ').filter(Boolean));

async function bootstrapOf(host: FakeHost, line = '') {
  const { code, stdout, stderr } = await run(host, `-bootstrap ${line}`);
  expect(code, stderr).toBe(0);
  return JSON.parse(stdout);
}

async function agentAddressOf(host: FakeHost, line = ''): Promise<unknown> {
  const [cluster] = (await bootstrapOf(host, line)).static_resources.clusters;
  return cluster.load_assignment.endpoints[0].lb_endpoints[0].endpoint.address;
}

const socket = (address: string, port: number) => ({
  socket_address: { address, port_value: port },
});

test('the bootstrap names the proxy, and sends the token of a file that is read once', async () => {
  const host = agentWith();
  const reads = ['secret\n'];
  host.readFile = async () => Buffer.from(reads.pop() ?? '');
  const bootstrap = await bootstrapOf(host, '-token-file=pipe');
  expect(bootstrap.node).toEqual({ id: 'web-proxy', cluster: 'web' });
  expect(bootstrap.admin).toEqual({ address: socket('127.0.0.1', 19_000) });
  expect(bootstrap.dynamic_resources.ads_config.grpc_services[0].initial_metadata).toEqual([
    { key: 'x-consul-token', value: 'secret' },
  ]);
  expect(new Set(host.sent.map(({ headers }) => headers['X-Consul-Token']))).toEqual(
    new Set(['secret']),
  );
  expect([host.err, host.programs]).toEqual(['', []]);
});

test.each([
  ['', socket('127.0.0.1', 8602)],
  ['-http-addr=[::1]:8500', socket('::1', 8602)],
  ['-grpc-addr=LOCALHOST:1', socket('127.0.0.1', 1)],
  ['-grpc-addr=HTTP://agent.example:2/', socket('agent.example', 2)],
  [
    '-grpc-addr unix://alloc/tmp/grpc.sock -address 127.0.0.1:19101',
    { pipe: { path: 'alloc/tmp/grpc.sock' } },
  ],
])('with "%s" Envoy calls %j', async (line, address) => {
  const host = agentWith();
  expect([await agentAddressOf(host, line), host.err]).toEqual([address, '']);
});

test('a token that may not read the ports gets the usual one, or that of the variable', async () => {
  const denied = { [SELF]: { status: 403, text: 'Permission denied' } };
  const [guessing, told] = [agentWith({}, denied), agentWith({}, denied)];
  expect(await agentAddressOf(guessing)).toEqual(socket('127.0.0.1', 8502));
  expect(guessing.err).toContain("may not read the agent's ports");
  told.env = { CONSUL_GRPC_ADDR: '127.0.0.1:7' };
  expect([await agentAddressOf(told), told.err]).toEqual([socket('127.0.0.1', 7), '']);
});

test("the registration's keys win over proxy-defaults, and -no-central-config drops both", async () => {
  const Config = { envoy_prometheus_bind_addr: ':9102', envoy_stats_tags: ['Team=a=b', 'canary'] };
  const agent = () =>
    agentWith(
      { Config: { envoy_prometheus_bind_addr: '127.0.0.1:9103' } },
      { [DEFAULTS]: { Config } },
    );
  const bootstrap = await bootstrapOf(agent());
  expect(bootstrap.static_resources.listeners).toMatchObject([
    { address: socket('127.0.0.1', 9103) },
  ]);
  expect(bootstrap.stats_config.stats_tags.slice(-2)).toEqual([
    { tag_name: 'team', fixed_value: 'a=b' },
    { tag_name: 'canary', fixed_value: '1' },
  ]);
  const bare = await bootstrapOf(agent(), '-no-central-config');
  expect(bare.static_resources.listeners).toEqual([]);
});

test('the address of statsd may come from variables', async () => {
  const host = agentWith({
    Config: { envoy_statsd_url: 'udp://$HOST_IP:8125', envoy_dogstatsd_url: '$DOG' },
  });
  host.env = { HOST_IP: '10.0.0.1', DOG: 'unix:///run/dog.sock' };
  expect((await bootstrapOf(host)).stats_sinks).toMatchObject([
    { typed_config: { address: socket('10.0.0.1', 8125) } },
    { typed_config: { address: { pipe: { path: '/run/dog.sock' } } } },
  ]);
});

test.each([
  ['-gateway=mesh', {}, '"konsul gateway" is the mesh gateway'],
  ['-node-name=a', {}, '-node-name is not supported'],
  ['-proxy-id=web-proxy', {}, 'either -proxy-id or -sidecar-for'],
  ['-grpc-addr=ftp://a:1', {}, '-grpc-addr must be like'],
  ['-grpc-addr=https://127.0.0.1:8503', {}, 'give -grpc-ca-file or -ca-file'],
  ['-admin-bind=admin.example:1', {}, '-admin-bind must be an IP address'],
  ['-envoy-ready-bind-port=x', {}, '-envoy-ready-bind-port must be a port'],
  ['-- --restart-epoch 1', {}, 'hot restart'],
  ['-- -c other.json', {}, 'would replace the bootstrap'],
  ['web', {}, '"web" is not an option of Envoy'],
  ['', { envoy_prometheus_bind_addr: 'all' }, 'envoy_prometheus_bind_addr must be an IP address'],
  ['-prometheus-key-file=k', { envoy_prometheus_bind_addr: ':1' }, 'need both'],
  ['', { envoy_statsd_url: 'tcp://10.0.0.1:1' }, 'must be udp://IP:PORT'],
  ['', { envoy_stats_flush_interval: '5' }, 'must be a duration'],
])('"%s" with %j is refused', async (line, Config, reason) => {
  const host = agentWith({ Config });
  const { code, stdout, stderr } = await run(host, line);
  expect([code, stdout, host.programs]).toEqual([1, '', []]);
  expect(stderr).toContain(reason);
});

test.each([
  [SELF, { DebugConfig: { GRPCPort: -1, GRPCTLSPort: -1 } }, 'xds { enabled = true }'],
  [REGISTRATION, { status: 404, text: '' }, 'No service with ID "web-proxy"'],
  [REGISTRATION, { ID: 'web-proxy', Kind: 'mesh-gateway' }, 'and not as a proxy'],
  [DEFAULTS, { status: 500, text: 'No known servers' }, '-no-central-config'],
])('the answer to %s can end the command', async (request, answer, reason) => {
  const { code, stdout, stderr } = await run(agentWith({}, { [request]: answer }), '-bootstrap');
  expect([code, stdout]).toEqual([1, '']);
  expect(stderr).toContain(reason);
});

test.each([
  ['-envoy-version=1.30', {}, '-envoy-version has no effect'],
  ['-admin-bind=0.0.0.0:19000', {}, 'can read the token'],
  ['-grpc-ca-file=ca.pem -grpc-addr=127.0.0.1:8502', {}, 'without TLS'],
  ['-http-addr=https://127.0.0.1:8501', {}, 'calls 127.0.0.1:8602 without TLS'],
  ['-http-addr=https://127.0.0.1:8501 -grpc-addr=unix://a', {}, '-grpc-ca-file turns it on'],
  ['-prometheus-scrape-path=/m', {}, 'no effect without envoy_prometheus_bind_addr'],
  [
    '',
    { Mode: 'transparent', Config: { protocol: 'http', envoy_tracing_json: '{}' } },
    'no proxy acts on Mode, Config.envoy_tracing_json\n',
  ],
])('"%s" with %j gives a warning', async (line, settings, warning) => {
  const host = agentWith(settings);
  await bootstrapOf(host, line);
  expect(host.err).toContain(warning);
});

test('Envoy gets its options and signals, and no argument shows the token', async () => {
  const host = agentWith();
  host.runProgram = (call) => {
    host.programs.push(call);
    let end: (code: number) => void = () => undefined;
    const ended = new Promise<number>((resolve) => {
      end = resolve;
    });
    setImmediate(() => host.signal('SIGTERM'));
    return { ended, kill: (signal) => end(signal === 'SIGTERM' ? 7 : 8) };
  };
  const { code } = await run(host, '-token=secret -envoy-binary=/opt/envoy -- -l debug');
  expect(code).toBe(7);
  expect(host.programs).toEqual([
    {
      command: ['/opt/envoy', '--config-path', '/dev/fd/3', '--disable-hot-restart', '-l', 'debug'],
      env: {},
      secretFile: expect.stringContaining('"secret"'),
      getsUserSignal: true,
    },
  ]);
});

test('Envoy gets no variable with the token', async () => {
  const host = agentWith();
  host.env = { CONSUL_HTTP_TOKEN: 'secret', KONSUL_HTTP_AUTH: 'a:b', COPY: 'secret', HOME: '/' };
  await run(host, '');
  const removed = ['CONSUL_HTTP_TOKEN', 'KONSUL_HTTP_AUTH', 'COPY'];
  const env = host.programs[0]?.env ?? {};
  expect(Object.entries(env)).toEqual(removed.map((name) => [name, undefined]));
  vi.stubEnv('COPY', 'secret');
  onTestFinished(() => void vi.unstubAllEnvs());
  const command = [process.execPath, '-e', 'process.exit("COPY" in process.env ? 1 : 0)'];
  expect(await runProgram({ command, env }).ended).toBe(0);
});

test('a missing Envoy is named', async () => {
  const host = agentWith();
  host.runProgram = runProgram;
  const { code, stderr } = await run(host, '-envoy-binary=./no-such-envoy');
  expect(code).toBe(1);
  expect(stderr).toMatch(/Envoy did not start: .*no-such-envoy.*\nInstall Envoy/);
});

test('a missing folder for temporary files is not blamed on Envoy', async () => {
  vi.stubEnv('TMPDIR', './no-such-folder');
  onTestFinished(() => void vi.unstubAllEnvs());
  const host = agentWith();
  host.runProgram = runProgram;
  const { code, stderr } = await run(host, '');
  expect(code).toBe(1);
  expect(stderr).toMatch(/no-such-folder.*\n.*set TMPDIR/);
});
