import { generateKeyPairSync } from 'node:crypto';
import { mkdtemp, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createSystemRng, silentLogger, silentMetrics } from '@konsul/runtime';
import { SignJWT } from 'jose';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { nodeHttpTransport } from '../../src/cli/http-transport.js';
import { type CliResult, FakeHost } from '../../src/cli/testing/fake-host.js';
import { writeSecret } from '../../src/cli/write-secret.js';
import { LoginHandler } from '../../src/features/access/auth-methods/server/login-handler.js';
import { AclHarness } from './acl-harness.js';

const rules = 'key_prefix "a/" {\n  policy = "read"\n}';
const management = '00000000-0000-0000-0000-000000000001';

let acl: AclHarness;
/** Files that the commands can read. */
let files: FakeHost['files'];

beforeEach(async () => {
  acl = await new AclHarness().start();
  files = { 'rules.hcl': rules };
});

afterEach(() => acl.stop());

/** Runs a command line against a real HTTP API. */
async function konsul(line: string, env: FakeHost['env'] = {}): Promise<CliResult> {
  const host = Object.assign(new FakeHost(), { files, stdin: rules, http: nodeHttpTransport });
  const { host: address, port } = acl.api.endpoint;
  host.env = { CONSUL_HTTP_ADDR: `${address}:${port}`, CONSUL_HTTP_TOKEN: acl.root, ...env };
  return await host.run(...line.split(' '));
}

/** Runs a command that must succeed. @returns its output. */
async function said(line: string, env?: FakeHost['env']): Promise<string> {
  const { code, stdout, stderr } = await konsul(line, env);
  expect({ line, code, stderr }).toEqual({ line, code: 0, stderr: '' });
  return stdout;
}

async function json(line: string): Promise<Readonly<Record<string, unknown>>> {
  return JSON.parse(await said(`${line} -format=json`));
}

/** Runs a command that must fail. @returns its error text. */
async function refused(line: string): Promise<string> {
  const { code, stderr } = await konsul(line);
  expect({ line, code }).toEqual({ line, code: 1 });
  return stderr;
}

describe('acl policy', () => {
  test('names words in the rules that have no effect, and keeps them', async () => {
    files['odd.hcl'] = 'node "a" { policy = "read" intention = "write" } nodes = "read"';
    const stderr = 'Warning: these rules have no effect: intention in node "a", nodes\n';
    const made = await konsul('acl policy create -name=odd -rules=@odd.hcl');
    expect(made).toMatchObject({ code: 0, stderr, stdout: expect.stringContaining('nodes') });
    expect(await konsul('acl policy update -name odd -rules=@odd.hcl')).toMatchObject({ stderr });
    expect(await konsul('acl policy update -name odd -description=x')).toMatchObject({
      stderr: '',
    });
  });

  test('creates, shows, changes, lists and deletes', async () => {
    const shown = (id: unknown, description: string): string =>
      `ID:           ${id}\nName:         kv\nDescription:  ${description}\n` +
      `Datacenters:  dc1, dc2\nRules:\n${rules}\n`;
    const create = 'acl policy create -name=kv -valid-datacenter=dc1 -valid-datacenter=dc2';
    const made = await said(`${create} -rules=@rules.hcl -description=x`);
    const id = /^ID: +(\S+)$/m.exec(made)?.[1] ?? '';
    expect(made).toBe(shown(id, 'x'));
    expect(await said('acl policy read -name kv')).toBe(made);
    expect(await said(`acl policy read -id ${id.slice(0, 8)}`)).toBe(made);
    expect(await said('acl policy update -name kv -description=y')).toBe(shown(id, 'y'));
    expect(await said(`acl policy update -id ${id} -rules=`)).toBe(
      shown(id, 'y').replace(rules, ''),
    );
    const bare = await json(`acl policy update -id ${id} -name=kw -rules=- -no-merge`);
    expect(bare).toMatchObject({ Name: 'kw', Description: '', Rules: rules });
    expect(await said('acl policy list')).toContain(
      `kw:\n   ID:           ${id}\n   Description:  \n   Datacenters:  \n`,
    );
    expect(await said('acl policy list -meta')).toMatch(/^ {3}Hash: {9}[0-9a-f]{64}$/m);
    expect(await said(`acl policy delete -id ${id}`)).toBe(`Policy "${id}" deleted successfully\n`);
    expect(await refused('acl policy read -name kw')).toMatch(
      /^Error determining policy ID: .*404/,
    );
  });

  test.each([
    ['create', /^Missing required '-name' flag/],
    ['create -name=x -format=xml', /^Unknown format: xml/],
    ['create -name=x -rules=@nope', /^Error! Failed to read file: /],
    ['create -name=x -rules=key', /^Failed to create new policy: .*Failed to parse ACL rules/],
    ['read', /^Must specify either the -id or -name parameters/],
    ['read -id 0000', /Partial policy ID is not unique: 0000 begins 2 of them/],
    ['read -id x', /No such policy ID with prefix: x/],
  ])('%s is refused', async (rest, reason) => {
    expect(await refused(`acl policy ${rest}`)).toMatch(reason);
  });
});

test('acl role update adds to the role, or replaces its contents', async () => {
  await said('acl policy create -name=p');
  const made = await json('acl role create -name=ops -policy-name=p -service-identity=web:dc1,dc2');
  const update = `acl role update -id=${String(made['ID']).slice(0, 9)}`;
  const more = '-node-identity=n1:dc1 -policy-name=global-management -service-identity=web';
  expect(await said(`${update} ${more}`)).toMatch(
    new RegExp(
      [
        'Policies:',
        '   \\S+ - p',
        `   ${management} - global-management`,
        'Service Identities:',
        '   web \\(Datacenters: all\\)',
        'Node Identities:',
        '   n1 \\(Datacenter: dc1\\)\n\n$',
      ].join('\n'),
    ),
  );
  const left = await json(
    `${update} -name=ops -no-merge -templated-policy=builtin/node -var=name:n`,
  );
  expect(left).toMatchObject({ TemplatedPolicies: [{ TemplateName: 'builtin/node' }] });
  expect(left).not.toHaveProperty('Policies');
  expect(await said('acl role list')).toMatch(/^ops:\n {3}ID: .*\n {3}Description: {2}\n {3}Temp/);
  expect(await refused('acl role create -name=x')).toMatch(/^Cannot create a role without/);
  expect(await said('acl role delete -name=ops')).toMatch(/^Role "\S+" deleted successfully\n$/);
});

describe('acl token', () => {
  test('creates, shows, clones, lists and deletes', async () => {
    const made = await said('acl token create -service-identity=web -description=x -local');
    const [, id, secret] = /^AccessorID: {7}(\S+)\nSecretID: {9}(\S+)$/m.exec(made) ?? [];
    expect(made).toMatch(
      /^Description: {6}x\nLocal: {12}true\nCreate Time: {6}2020-01-01 00:00:00 \+0000 UTC\nServ/m,
    );
    expect(await said(`acl token read -accessor-id=${id?.slice(0, 8)}`)).toBe(made);
    expect(await said(`acl token read -id=${id}`)).toBe(made);
    expect(await said('acl token read -self', { CONSUL_HTTP_TOKEN: secret ?? '' })).toBe(made);
    expect(await said(`acl token read -self -token=${secret}`)).toBe(made);
    files['secret'] = `${secret}\n`;
    expect(await said('acl token read -self -token-file=secret')).toBe(made);
    const fromFile = { CONSUL_HTTP_TOKEN: '', CONSUL_HTTP_TOKEN_FILE: 'secret' };
    expect(await said('acl token read -self', fromFile)).toBe(made);
    const expanded = await said(`acl token read -id=${id} -expanded`);
    expect(expanded).toContain('service "web"');
    expect(expanded).toContain('Default Policy: allow\n');
    expect(await json(`acl token clone -id=${id}`)).toMatchObject({
      Description: 'x',
      Local: true,
    });
    expect((await said('acl token list')).match(/^AccessorID:/gm)).toHaveLength(4);
    expect(await said(`acl token delete -accessor-id=${id}`)).toBe(
      `Token "${id}" deleted successfully\n`,
    );
    expect(await refused('acl token create')).toMatch(/^Cannot create a token without specifying/);
    expect(await refused('acl token read')).toMatch(/^Must specify the -accessor-id parameter/);
  });

  test('update replaces what the flags name, or adds to it, and keeps everything else', async () => {
    for (const name of ['a', 'b', 'c']) await said(`acl policy create -name=${name}`);
    const made = await json('acl token create -policy-name=a -service-identity=web');
    const update = `acl token update -accessor-id=${made['AccessorID']}`;
    const policies = async (flags: string): Promise<unknown> => {
      const changed = await json(`${update} ${flags}`);
      expect(changed).toMatchObject({ ServiceIdentities: [{ ServiceName: 'web' }] });
      return (changed['Policies'] as { Name: string }[]).map(({ Name }) => Name);
    };
    expect(await policies('-description=y')).toEqual(['a']);
    expect(await policies('-append-policy-name=b')).toEqual(['a', 'b']);
    expect(await policies('-merge-policies -policy-name=b -policy-name=c')).toEqual([
      'a',
      'b',
      'c',
    ]);
    expect(await policies(`-policy-id=${management}`)).toEqual(['global-management']);
    expect(await refused(`${update} -policy-name=a -append-policy-name=b`)).toMatch(
      /^Policies: flags that replace them cannot be combined with -append/,
    );
  });
});

describe('a file with templated policies', () => {
  const service = 'TemplatedPolicy "builtin/service" {\n  Name = "web"\n}\n';
  const dns = 'TemplatedPolicy "builtin/dns" {}\n';
  const web = { TemplateName: 'builtin/service', TemplateVariables: { name: 'web' } };

  test.each([
    ['HCL', `${service}${service.replace('web', 'db')}${dns}`],
    [
      'JSON',
      '{"TemplatedPolicy":{"builtin/service":[{"Name":"web"},{"name":"db"}],"builtin/dns":{}}}',
    ],
  ])('in %s gives a token and a role their rights', async (_, text) => {
    files['t'] = text;
    const TemplatedPolicies = [
      web,
      { ...web, TemplateVariables: { name: 'db' } },
      { TemplateName: 'builtin/dns' },
    ];
    for (const line of ['acl token create', 'acl role create -name=r']) {
      expect(await json(`${line} -templated-policy-file=t`)).toMatchObject({ TemplatedPolicies });
    }
  });

  test('can replace the rights of a token, or be added to a token or role', async () => {
    Object.assign(files, { service, dns });
    const { AccessorID } = await json('acl token create -service-identity=x');
    const update = `acl token update -accessor-id=${AccessorID}`;
    const other = { TemplateName: 'builtin/dns' };
    const changed = async (line: string): Promise<unknown> =>
      (await json(line))['TemplatedPolicies'];
    expect(await changed(`${update} -templated-policy-file=dns`)).toMatchObject([other]);
    expect(await changed(`${update} -append-templated-policy-file=service`)).toMatchObject([
      other,
      web,
    ]);
    expect(await changed(`${update} -templated-policy-file=service`)).toMatchObject([web]);
    await said('acl role create -name=r -templated-policy=builtin/dns');
    const role = 'acl role update -name=r -templated-policy-file=service';
    expect(await changed(role)).toMatchObject([other, web]);
    for (const line of [update, 'acl role update -name=r']) {
      expect(await changed(`${line} -replace-templated-policy=builtin/dns`)).toMatchObject([other]);
      expect(await changed(`${line} -replace-templated-policy-file=service`)).toMatchObject([web]);
      expect(await changed(`${line} -append-templated-policy-file=dns`)).toHaveLength(2);
    }
  });

  test('can be previewed', async () => {
    Object.assign(files, { service, two: service + dns });
    const preview = 'acl templated-policy preview';
    expect(await said(`${preview} -file=service`)).toContain('service "web"');
    expect(await refused(`${preview} -file=two`)).toMatch(/^two: must hold one template to show/);
    expect(await refused(`${preview} -file=service -name=x`)).toMatch(/^-file cannot be combined/);
  });

  test.each([
    ['', 'must hold blocks such as'],
    ['Policy "a" {}', 'must hold blocks such as'],
    [`${service} x = 1`, 'must hold blocks such as'],
    ['TemplatedPolicy = "builtin/dns"', 'must hold blocks such as'],
    ['TemplatedPolicy "builtin/service" { Nome = "web" }', 'must hold blocks such as'],
    ['TemplatedPolicy "builtin/service" { Name = 1 }', 'must hold blocks such as'],
    ['TemplatedPolicy "', 'line 1'],
  ])('that holds %j is refused', async (text, reason) => {
    files['t'] = text;
    const reported = await refused('acl token create -templated-policy-file=t');
    expect(reported.startsWith('t: ')).toBe(true);
    expect(reported).toContain(reason);
  });

  test('cannot be combined with -templated-policy and -var', async () => {
    for (const other of ['-templated-policy=builtin/dns', '-var=name:x']) {
      expect(await refused(`acl token create -templated-policy-file=t ${other}`)).toMatch(
        /^-templated-policy-file cannot be combined with -templated-policy or -var/,
      );
    }
  });
});

test('acl templated-policy lists, shows and previews', async () => {
  expect(await said('acl templated-policy list')).toMatch(/^builtin\/api-gateway\nbuiltin\/dns\n/);
  const shown = await said('acl templated-policy read -name=builtin/service');
  expect(shown).toContain('Input variables:\n\tName: String - Required\n');
  const preview = await said('acl templated-policy preview -name=builtin/service -var=name:api');
  expect(preview).toMatch(/^Name: {9}synthetic-policy-[\s\S]*service "api"/m);
});

test('acl bootstrap is refused the second time', async () => {
  expect(await refused('acl bootstrap')).toMatch(
    /^Failed ACL bootstrapping: .*403 \(Permission denied: .*\(reset index: 2\)\)/,
  );
  expect(await refused('acl bootstrap secret')).toMatch(/^The secret must come from @FILE/);
});

test('acl set-agent-token changes the tokens of the agent', async () => {
  const host = new FakeHost({ 'PUT /v1/agent/token/agent_recovery': { status: 200, text: '' } });
  host.files = { token: 'x\n' };
  const result = await host.run('acl', 'set-agent-token', 'recovery', '@token');
  expect(result).toMatchObject({ code: 0, stdout: 'ACL token "recovery" set successfully\n' });
  expect(result.sent[0]?.body).toBe('{"Token":"x"}');
  expect(await refused('acl set-agent-token nope x')).toMatch(/^Error! Unknown token type: nope/);
  expect(await refused('acl set-agent-token agent')).toMatch(/^Error! Missing TOKEN argument/);
});

describe('login', () => {
  const keys = generateKeyPairSync('ec', { namedCurve: 'P-256' });

  beforeEach(async () => {
    const handler = new LoginHandler({
      rng: createSystemRng(),
      offload: (work) => work(),
      datacenter: 'dc1',
      ...acl.log,
      clock: acl.api.clock,
      logger: silentLogger,
      metrics: silentMetrics,
    });
    acl.api.requester.served.set('ACL.Login', (request: never) => handler.login(request));
    const pem = keys.publicKey.export({ type: 'spki', format: 'pem' }).toString();
    const config = { JWTValidationPubKeys: [pem], ClaimMappings: { sub: 'name' } };
    files['config.json'] = JSON.stringify(config);
    const now = Math.floor(acl.api.clock.wallMs() / 1000);
    const token = new SignJWT({ sub: 'web', iat: now }).setProtectedHeader({ alg: 'ES256' });
    files['proof'] = `${await token.sign(keys.privateKey)}\n`;
  });

  test('gets a token by the rules of an auth method, and logout deletes it', async () => {
    const create = 'acl auth-method create -name=ci -type=jwt -max-token-ttl=10m';
    expect(await said(`${create} -config=@config.json`)).toMatch(
      /^Name: {10}ci\nType: {10}jwt\nDescription: {3}\nMaxTokenTTL: {3}10m0s\nConfig:\n\{\n {2}"JWT/,
    );
    expect(await json('acl auth-method update -name=ci -description=x')).toMatchObject({
      MaxTokenTTL: '10m0s',
      Description: 'x',
    });
    expect(await said('acl auth-method list')).toBe(
      'ci:\n   Type:         jwt\n   Description:  x\n\n',
    );
    const rule = 'acl binding-rule create -method=ci -bind-name=$'.concat('{value.name}');
    const made = await said(`${rule} -selector=value.name!=db`);
    const id = /^ID: +(\S+)$/m.exec(made)?.[1] ?? '';
    expect(await said(`acl binding-rule read -id=${id.slice(0, 9)}`)).toBe(made);
    expect(await said('acl binding-rule list')).toMatch(/^\S+:\n {3}AuthMethod: {3}ci\n/);
    const updated = await json(`acl binding-rule update -id=${id} -description=y`);
    expect(updated).toMatchObject({ Description: 'y', Selector: 'value.name!=db' });
    const login = 'login -method=ci -bearer-token-file=proof -token-sink-file=sink -meta=pod=p1';
    // `login` must ignore the token in the environment.
    expect(await said(login, { CONSUL_HTTP_TOKEN: 'nonsense' })).toBe('');
    const astray = login.replace('sink ', 'new/sink ');
    const { stderr } = await konsul(astray);
    expect(stderr).toBe('Created the directory new for the token.\n');
    const own = { CONSUL_HTTP_TOKEN: '', CONSUL_HTTP_TOKEN_FILE: 'sink' };
    expect(await said('acl token read -self', own)).toMatch(
      /^Description: {6}token created via login: {"pod":"p1"}\nLocal: {12}true\nAuth Method: {6}ci\n/m,
    );
    expect(await said('logout', own)).toBe('');
    expect(await refused(`logout -token=${files['sink']}`)).toBe(
      'Error destroying token: Unexpected response code: 403 (ACL not found)\n',
    );
    expect(await said(`acl binding-rule delete -id=${id}`)).toMatch(/deleted successfully\n$/);
    expect(await said('acl auth-method delete -name=ci')).toBe(
      'Auth method "ci" deleted successfully\n',
    );
  });

  test.each([
    ['login -bearer-token-file=proof -token-sink-file=s', /^Missing required '-method' flag/],
    ['login -method=ci -token-sink-file=s', /^Missing required '-bearer-token-file' flag/],
    ['login -method=ci -bearer-token-file=x -token-sink-file=s', /^x cannot be read: ENOENT/],
    ['login -method=x -bearer-token-file=proof -token-sink-file=s', /auth method "x" not found/],
  ])('%s is refused', async (line, reason) => {
    expect(await refused(line)).toMatch(reason);
    expect(files).not.toHaveProperty('s');
  });
});

test('writes the token to a file that only its owner can read, and replaces the file as a whole', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'konsul-sink-'));
  try {
    const path = join(folder, 'deep', 'token');
    expect(await writeSecret(path, 'one')).toBe(join(folder, 'deep'));
    await writeFile(path, 'open to all', { mode: 0o644 });
    expect(await writeSecret(path, 'two')).toBeUndefined();
    expect(await readFile(path, 'utf8')).toBe('two');
    expect((await stat(path)).mode & 0o777).toBe(0o600);
    await writeSecret('/dev/null', 'x');
    expect((await stat('/dev/null')).isFile()).toBe(false);
  } finally {
    await rm(folder, { recursive: true });
  }
});
