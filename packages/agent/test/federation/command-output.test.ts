// Tests the JSON output and the suggestions of commands, through a client agent of a federation with
// access control.
import { Buffer } from 'node:buffer';
import { expect, test } from 'vitest';
import { allCommands } from '../../src/cli/testing/all-commands.js';
import { type CliResult, FakeHost } from '../../src/cli/testing/fake-host.js';
import { inFederation, type Scenario } from './simulated-calls.js';

const GOSSIP_KEY = Buffer.alloc(32, 1).toString('base64');
const FILES = {
  'web.hcl': 'Kind = "service-defaults"\nName = "web"',
  'typo.hcl': 'Kind = "service-default"\nName = "web"',
};

type Konsul = (
  line: string,
  options?: { token?: string; isTerminal?: boolean },
) => Promise<CliResult>;

/** Runs a test in a federation that has one object of each kind. */
function withCommands(play: (konsul: Konsul, scenario: Scenario) => Promise<void>): Promise<void> {
  const config = (): string => `encrypt = "${GOSSIP_KEY}"`;
  return inFederation(
    { acl: true, topology: 'areas', serverCount: 1, clientCount: 1, config },
    async (scenario) => {
      const { federation } = scenario;
      const konsul: Konsul = (line, { token = federation.token, isTerminal = false } = {}) => {
        const host = new FakeHost();
        host.files = { ...FILES };
        host.env = { KONSUL_HTTP_TOKEN: token };
        if (isTerminal) Object.assign(host, { progress: { describe() {}, end() {} } });
        host.http = async (request) => {
          host.sent.push(request);
          const { method, url, body, headers } = request;
          const options = {
            token: headers['X-Consul-Token'] ?? '',
            ...(body === undefined ? {} : { body }),
          };
          const answer = await federation
            .agent('dc1')
            .request(method, url.pathname + url.search, options);
          return { status: answer.status, headers: answer.headers, body: answer.bytes };
        };
        return host.run(...line.split(' '));
      };
      for (const line of [
        'services register -name=billing -port=80 -tag=v1',
        'maint -enable -service=billing -reason=repairs',
        'kv put app/greeting hello',
        'config write web.hcl',
        'intention create web billing',
        'acl policy create -name=readers',
        'acl role create -name=deploy -policy-name=readers',
        'rollout start -id=prices -wave=dc2 -hold=1h global/currency=EUR',
      ]) {
        expect(await konsul(line), line).toMatchObject({ code: 0 });
      }
      await scenario.until(async () => (await konsul('service get billing')).code === 0);
      await play(konsul, scenario);
    },
  );
}

test('every command that lists takes -format', async () => {
  const listing = (await allCommands()).filter(
    ({ name, synopsis, command }) =>
      / list\b/.test(name) || /\blists\b|^Counts/i.test(`${synopsis} ${command.help}`),
  );
  expect(listing.length).toBeGreaterThan(20);
  const without = listing.filter(
    ({ command }) => !command.flags.some(({ name }) => name === 'format'),
  );
  expect(without.map(({ name }) => name)).toEqual([]);
});

test('lists are printed as JSON alone, also if they are empty', () =>
  withCommands(async (konsul) => {
    const pair = { Key: 'app/greeting', Value: 'aGVsbG8=' };
    const intention = { SourceName: 'web', DestinationName: 'billing', Action: 'allow' };
    const wanted: Readonly<Record<string, object>> = {
      members: [{ Status: 1, Tags: { role: 'consul' } }, { Tags: { role: 'node' } }],
      'catalog datacenters': ['dc1', 'dc2'],
      'catalog nodes -service=billing': [{ Datacenter: 'dc1', ServiceName: 'billing' }],
      'catalog nodes -service=none': [],
      'catalog services': { billing: ['v1'], consul: [] },
      'config list -kind=service-defaults': [{ Name: 'web' }],
      'config list -kind=service-router': [],
      info: { agent: { services: '1' } },
      'intention list': [intention],
      'intention match billing': [intention],
      'keyring -list -local-only': [{ Keys: { [GOSSIP_KEY]: 2 } }],
      'kv get app/greeting': pair,
      'kv get -recurse app/': [pair],
      'kv get -recurse none/': [],
      'kv get -keys app/': ['app/greeting'],
      maint: [{ ServiceID: 'billing', Notes: 'repairs' }],
      'operator area list': [{ PeerDatacenter: 'dc2' }],
      'operator area members': [{ Area: expect.any(String) }, { Status: 'alive' }],
      'operator autopilot get-config': { CleanupDeadServers: true },
      'operator raft list-peers': [{ Leader: true, Voter: true }],
      'operator usage instances': { dc1: { Nodes: 2 } },
    };
    for (const [line, answer] of Object.entries(wanted)) {
      const { code, stdout, stderr } = await konsul(`${line} -format=json`);
      expect({ line, code, stderr }).toEqual({ line, code: 0, stderr: '' });
      expect(JSON.parse(stdout), line).toMatchObject(answer);
      const refused = await konsul(`${line} -format=xml`);
      expect(refused, line).toMatchObject({ code: 1, stdout: '', requests: [] });
    }
    expect(await konsul('members -status=failed -format=json')).toMatchObject({
      code: 2,
      stdout: '[]\n',
    });
  }));

test('a mistyped name gets a suggestion on standard error, and keeps its exit code', () =>
  withCommands(async (konsul) => {
    const [{ Name: node }] = JSON.parse((await konsul('members -format=json')).stdout);
    const wanted: readonly (readonly [line: string, code: number, suggested: string])[] = [
      ['service get biling', 1, 'service "billing"'],
      ['service get -all-datacenters biling', 1, 'service "billing"'],
      ['catalog nodes -service=biling', 0, 'service "billing"'],
      [`catalog services -node=x${node}`, 0, `node "${node}"`],
      [`rtt x${node}`, 1, `node "${node}"`],
      [`force-leave x${node}`, 1, `node "${node}"`],
      ['kv get -datacenter=dc22 a', 1, 'datacenter "dc2"'],
      ['datacenter promote -yes dc22', 1, 'datacenter "dc2"'],
      ['datacenter federate -yes -primary=dc22', 1, 'datacenter "dc2"'],
      ['rollout start -wave=dc22 global/a=1', 1, 'datacenter "dc2"'],
      ['rollout show pricse', 1, 'rollout "prices"'],
      ['rollout abort pricse', 1, 'rollout "prices"'],
      ['maint -enable -service=biling', 1, 'service id "billing"'],
      ['services deregister -id=biling', 1, 'service id "billing"'],
      ['intention get web biling', 1, 'service "billing"'],
      ['intention match biling', 0, 'service "billing"'],
      ['config list -kind=service-default', 1, 'kind "service-defaults"'],
      ['config write typo.hcl', 1, 'kind "service-defaults"'],
      ['config read -kind=service-defaults -name=webb', 1, 'config entry "web"'],
      ['acl policy read -name=reader', 1, 'policy "readers"'],
      ['acl role delete -name=deplyo', 1, 'role "deploy"'],
      ['acl token create -policy-name=reader', 1, 'policy "readers"'],
      ['acl templated-policy read -name=builtin/servce', 1, 'template "builtin/service"'],
    ];
    for (const [line, code, suggested] of wanted) {
      const result = await konsul(line);
      const last = result.stderr.trimEnd().split('\n').at(-1);
      expect
        .soft([line, result.code, last])
        .toEqual([line, code, `Did you mean the ${suggested}?`]);
      expect(result.stdout).not.toContain('Did you mean');
    }
    const typo = 'kv get app/greting';
    expect((await konsul(typo, { isTerminal: true })).stderr).toContain('the key "app/greeting"?');
    expect((await konsul(typo)).stderr).toBe('Error! No key exists at: app/greting\n');
  }));

test('nothing is suggested for a name that exists, is unlike all others, or is hidden', () =>
  withCommands(async (konsul) => {
    for (const line of ['service get -passing billing', 'service get warehouse']) {
      expect(await konsul(line), line).toMatchObject({ code: 1, stderr: '' });
    }
    expect((await konsul('acl policy read -name=readers')).requests).not.toContain(
      'GET /v1/acl/policies',
    );
    const made = await konsul('acl token create -policy-name=readers -format=json');
    const token: string = JSON.parse(made.stdout).SecretID;
    for (const line of ['service get biling', 'acl policy read -name=reader']) {
      const { code, stderr } = await konsul(line, { token });
      expect(code).toBe(1);
      expect(stderr).not.toMatch(/billing|readers|Did you mean/);
    }
  }));

test('a mistyped subcommand gets a suggestion', async () => {
  const { code, stderr } = await new FakeHost().run('kv', 'gte', 'a');
  expect(code).toBe(1);
  expect(stderr).toContain('did you mean "get"?');
});
