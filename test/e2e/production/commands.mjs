// Commands that read, and those that need no agent.
import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { eventually } from '../../support/processes/agent-process.mjs';
import { inParallel } from './data.mjs';

/** The command fails. */
const FAILS = Symbol('fails');

/**
 * Commands with what a manager and the narrow token get: the number of lines that name the test's
 * data, or a pattern. Those of this list are typed in dc2, with `-datacenter=dc1`.
 */
const OF_DATACENTER = [
  ['acl auth-method list', 1, FAILS],
  ['acl auth-method read -name=classified-method', /BoundAudiences/, FAILS],
  ['acl binding-rule list', /classified-role-0/, FAILS],
  ['acl policy list', 20, FAILS],
  ['acl policy read -name=classified-policy-3', /key "classified\/3"/, FAILS],
  ['acl role list', 40, FAILS],
  ['acl role read -name=classified-role-3', /classified-policy-3/, FAILS],
  ['acl templated-policy list', /builtin\/dns/, FAILS],
  ['acl templated-policy preview -name=builtin/service -var=name:web', /service "web"/, FAILS],
  ['acl templated-policy read -name=builtin/service', /builtin\/service/, FAILS],
  ['acl token list', 4000, FAILS],
  ['acl token read -self', /global-management/, /narrow/],
  ['catalog datacenters', /^dc1\ndc2\n$/, /^dc1\ndc2\n$/],
  ['catalog nodes', 100, 50],
  ['catalog services -tags', 52, 26],
  ['cluster status', /dc1-server-\d/, /dc1-server-\d/],
  ['config list -kind=service-defaults', 50, 25],
  ['config read -kind=service-defaults -name=classified-svc-1', /"tcp"/, FAILS],
  ['connect ca get-config', /LeafCertTTL/, /LeafCertTTL/],
  ['datacenter set-aside', /^Nothing was set aside/, FAILS],
  ['explain', /works/, /works/],
  ['explain open-node-1', /works/, /works/],
  ['global history global/classified/0', /current/, FAILS],
  ['intention check open-svc-2 open-svc-1', /^Allowed/, /^Allowed/],
  ['intention get classified-svc-1 classified-svc-2', /deny/, FAILS],
  ['intention list', 500, 250],
  ['intention match open-svc-1', 10, 10],
  ['kv export', 20_000, FAILS],
  ['kv export global/app/', 1000, 1000],
  ['kv get -keys -separator= global/', 2000, 1000],
  ['operator area list', /dc2/, /dc2/],
  ['operator area members', /dc2-server-1\S* .*alive/, /dc2-server-1/],
  ['operator autopilot get-config', /CleanupDeadServers = true/, /CleanupDeadServers/],
  ['operator autopilot state', /Failure Tolerance: +1/, /Failure Tolerance/],
  ['operator top', /(?:dc1-server-\d.*){3}/s, /[0-9a-f-]{36}/],
  ['operator raft list-peers', /(?:dc1-server-\d.*){3}/s, /leader/],
  ['operator usage instances', /5\d\d\d/, /5\d\d\d/],
  ['rollout list', 2, /open-rollout/],
  ['rollout show open-rollout', /done.*Before +After/s, /done.*values are not shown/s],
  ['service get open-svc-1', 100, 50],
];

/** Commands about the agent itself, which are typed in dc1. */
const OF_AGENT = [
  ['datacenter list', /dc1 +primary.*dc2 +secondary/s, /dc1 +primary/],
  ['global usage', /\d{4}/, /\d{4}/],
  ['info', /known_servers = 3/, FAILS],
  ['keyring -list', /dc2 \(LAN\):\n.*\[2\/2\]/, FAILS],
  ['members', /(?:alive.*){4}/s, FAILS],
  ['rtt open-node-1 open-node-2', /rtt: [\d.]+ ms/, /rtt: [\d.]+ ms/],
  ['watch -type=keyprefix -prefix=global/', 2000, 1000],
];

const WITHOUT_AGENT = [
  ['completion bash', /complete .*konsul/],
  ['completion fish', /complete .*konsul/],
  ['completion zsh', /compdef/],
  ['keygen', /^\S{44}\n$/],
  ['version', /Konsul v/],
];

function checkOutput(expected, { code, stdout, stderr }) {
  const start = `exit code ${code}: ${stdout.slice(0, 400)}${stderr}`;
  assert.equal(code === 0, expected !== FAILS, start);
  if (expected instanceof RegExp) assert.ok(expected.test(stdout), `no ${expected} in ${start}`);
  if (typeof expected !== 'number') return;
  const lines = stdout.split('\n').filter((line) => /open[-/]|classified|global\/app\//.test(line));
  assert.equal(lines.length, expected, start);
}

/** Flags come before the first word that is no part of the command's name. */
function withFlag(line, flag, { commands }) {
  const name = commands.find((one) => `${line} `.startsWith(`${one} `));
  return `${name} ${flag}${line.slice(name.length)}`;
}

export async function commandCases(fleet, check) {
  const { dc1, dc2, coverage } = fleet;
  const debugged = check('debug', async () => {
    assert.match(
      await dc1.client.konsul('debug -duration=10s -interval=5s -archive=false -output=debug'),
      /debug/,
    );
    assert.equal(fleet.readJson('debug/members-lan.json').length, 4);
    assert.ok(!fleet.read('debug/agent.json').includes(fleet.token), 'it has the first token');
  });
  const reads = [
    ...OF_DATACENTER.map(([line, ...rest]) => [
      dc2.client,
      withFlag(line, '-datacenter=dc1', coverage),
      ...rest,
    ]),
    ...OF_AGENT.map((one) => [dc1.client, ...one]),
  ];
  const read = ([caller, line, manager, narrow]) =>
    check(line, async () => {
      const asManager = async () => checkOutput(manager, await caller.run(line));
      // These commands ask other agents, and fail if one is slow to answer.
      await (/^(keyring|explain)/.test(line) ? eventually(line, asManager) : asManager());
      const result = await caller.withToken(fleet.narrowToken).run(line);
      checkOutput(narrow, result);
      // An operator sees all rollouts, without their values.
      if (!line.startsWith('rollout list')) assert.doesNotMatch(result.stdout, /classified/);
    });
  await inParallel(reads, read, 2);
  for (const [line, expected] of WITHOUT_AGENT) {
    await check(line, async () => checkOutput(expected, await dc1.client.run(line)));
  }
  await check('validate', async () => {
    const more = { data_dir: dc1.clientAgent.dataDirectory, bind_addr: dc1.clientAgent.host };
    fleet.write('more.json', more);
    assert.match(await dc1.client.konsul('validate dc1-client-10.json more.json'), /is valid/);
  });
  await check('tls', async () => {
    await dc1.client.konsul('tls ca create');
    await dc1.client.konsul('tls cert create -server');
    const [ca, own] = ['consul-agent-ca.pem', 'dc1-server-consul-0.pem'].map(
      (name) => new X509Certificate(fleet.read(name)),
    );
    assert.ok(own.verify(ca.publicKey) && own.checkHost('server.dc1.consul'));
  });
  await check('monitor and reload', async () => {
    const monitor = dc2.client.launch('monitor', 'monitor');
    await eventually('the log shows', () => assert.match(monitor.output(), /\[INFO\]/));
    const name = 'dc2-client-10.json';
    const config = fleet.readJson(name);
    fleet.write(name, { ...config, services: [{ name: 'from-file', token: fleet.token }] });
    await dc2.client.konsul('reload');
    await dc2.client.get('agent/service/from-file');
    fleet.write(name, config);
    await dc2.client.konsul('reload');
    assert.equal(await dc2.client.statusOf('agent/service/from-file'), 404);
    await eventually('the reload shows', () => assert.match(monitor.output(), /reload/i));
    await monitor.stop();
  });
  await debugged;
}
