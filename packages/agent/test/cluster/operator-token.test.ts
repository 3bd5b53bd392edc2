import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { eventually } from '../../../../test/support/eventually.js';
import {
  type AgentProcess,
  type CommandResult,
  clusterOfThisFile,
  runKonsul,
} from './cluster-harness.js';
import { foundFederation, untilInSync } from './federation-steps.js';

const FEDERATION = '/v1/operator/federation';
const page = readFileSync(new URL('../../../../docs/guides/access.md', import.meta.url), 'utf8');
const operatorRules = /in `operators\.hcl`:\n\n```hcl\n([\s\S]*?)```/.exec(page)?.[1] ?? '';

const cluster = await clusterOfThisFile();
const { stdout } = await runKonsul(['secure', 'init', '-shared'], {}, cluster.directory);
const management = /CONSUL_HTTP_TOKEN=(\S+)/.exec(stdout)?.[1] ?? '';
const hosts = ['127.0.61.1', '127.0.61.2', '127.0.61.3', '127.0.61.4'];
const serverOf = (datacenter: string, host: string, primary: string): AgentProcess =>
  cluster.agent({
    name: datacenter,
    host,
    token: management,
    flags: ['-server', '-bootstrap-expect=1', `-datacenter=${datacenter}`],
    config: {
      security_file: join(cluster.directory, 'konsul-server-security.json'),
      primary_datacenter: primary,
      retry_join_wan: hosts.filter((other) => other !== host),
      retry_interval_wan: '1s',
      gossip_wan: { probe_interval: '1s', probe_timeout: '500ms', suspicion_mult: 4 },
    },
  });
const east = serverOf('us-east', '127.0.61.1', 'us-east');
const west = serverOf('us-west', '127.0.61.2', 'us-east');
// All commands are typed at this agent, which belongs to neither of the two datacenters that they change.
const central = serverOf('eu-central', '127.0.61.3', 'us-east');
const rebuilt = serverOf('us-east-new', '127.0.61.4', 'us-west');

let operator = '';

/**
 * Runs a line of a runbook with the operator's token. `-yes` skips the interactive confirmation.
 */
async function type(line: string, token: string = operator): Promise<CommandResult> {
  const [program, ...words] = line.split(' ');
  expect(program).toBe('konsulctl');
  return await central.commandIn(cluster.directory, ...words, `-token=${token}`);
}

async function made<T>(path: string, body: unknown): Promise<T> {
  return JSON.parse(await east.put(path, body)) as T;
}

async function tokenWith(name: string, Rules: string): Promise<string> {
  await made('/v1/acl/policy', { Name: name, Rules });
  const { SecretID } = await made<{ SecretID: string }>('/v1/acl/token', {
    Policies: [{ Name: name }],
  });
  return SecretID;
}

async function standsAs(agent: AgentProcess, status: object): Promise<void> {
  await eventually(async () => expect(await agent.get(FEDERATION)).toMatchObject(status));
}

beforeAll(async () => {
  await Promise.all([east.start(), west.launch(), central.launch()]);
  await foundFederation(east);
  await Promise.all([west, central].map(untilInSync));
  operator = await tokenWith('operators', operatorRules);
  await east.put('/v1/kv/app/own', 'of us-east');
  await east.put('/v1/kv/global/motd', 'hello');
  await eventually(async () => {
    const self = { headers: { 'X-Consul-Token': operator } };
    for (const agent of [west, central]) {
      expect((await agent.http('/v1/kv/global/motd?raw')).text).toBe('hello');
      expect((await agent.http('/v1/acl/token/self', self)).status).toBe(200);
    }
  });
});

test('a plan is refused with the same reason as the change itself', async () => {
  const watcher = await tokenWith('watchers', 'operator = "read"');
  await eventually(async () => {
    const { exitCode, stdout, stderr } = await type(
      'konsulctl datacenter promote --datacenter us-west',
      watcher,
    );
    expect({ exitCode, stdout }).toEqual({ exitCode: 1, stdout: '' });
    expect(stderr).toMatch(/promote would be refused: .*lacks permission 'operator:write'/);
  });
});

test('scenario 1: a datacenter fails, and another one is promoted', async () => {
  const backup = 'konsulctl backup create --file backup-us-east.tar.gz --datacenter us-east';
  expect(await type(backup)).toMatchObject({ exitCode: 0 });
  await east.kill();
  const promotion = 'konsulctl datacenter promote --datacenter us-west';
  expect(await type(promotion)).toMatchObject({ exitCode: 2, stderr: '' });
  expect(await type(`${promotion} -yes`)).toMatchObject({ exitCode: 0, stderr: '' });
  await standsAs(west, { Role: 'primary', State: 'open' });
});

test('scenario 2: a datacenter is restored in a new one, which becomes the primary', async () => {
  await west.put('/v1/kv/global/later', 'since the backup');
  await rebuilt.launch();
  const restore =
    'konsulctl backup restore --file backup-us-east.tar.gz --datacenter us-east-new -recover -yes';
  await eventually(async () => {
    const result = await type(restore);
    expect(result).toMatchObject({ exitCode: 0 });
    expect(result.stderr).toMatch(/^Warning: .* is a backup of datacenter "us-east"/);
  });
  const federate = 'konsulctl datacenter federate --primary us-east-new --secondary us-west';
  await eventually(async () => expect(await type(federate)).toMatchObject({ exitCode: 2 }));
  expect(await type(`${federate} -yes`)).toMatchObject({ exitCode: 0, stderr: '' });
  await standsAs(rebuilt, { Role: 'primary', State: 'open' });
  await standsAs(west, { Role: 'secondary', State: 'level', Primary: 'us-east-new' });
  expect((await rebuilt.http('/v1/kv/app/own?raw')).text).toBe('of us-east');
  for (const agent of [rebuilt, west]) {
    expect((await agent.http('/v1/kv/global/later?raw')).text).toBe('since the backup');
  }
});

test('scenario 3: an operator looks at the state, and makes all datacenters agree', async () => {
  await eventually(async () => {
    const status = await type('konsulctl cluster status --all-datacenters');
    expect(status.stdout).toMatch(/^us-east-new .*primary, open$/m);
    expect(status.stdout).toMatch(/^us-west .*secondary, level$/m);
  });
  await eventually(async () => {
    const reconciled = await type('konsulctl cluster reconcile --force');
    expect(reconciled.stdout).toMatch(/All datacenters that answer are in sync with us-east-new/);
  });
  const removal = 'konsulctl datacenter remove us-east -yes';
  expect(await type(removal)).toMatchObject({ exitCode: 0, stderr: '' });
  await eventually(async () => {
    const listed = await type('konsulctl datacenter list');
    expect(listed.stdout).toMatch(/^us-east-new +primary/m);
    expect(listed.stdout).not.toMatch(/^us-east +secondary/m);
  });
});
