import { once } from 'node:events';
import { mkdtemp, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { eventually } from '../../../test/support/eventually.js';
import { freePort } from '../../../test/support/free-port.js';
import { runCommand, TestAgent } from './support/command-line.js';

const KEY = 'MDEyMzQ1Njc4OWFiY2RlZg==';
const NEXT_KEY = 'ZmVkY2JhOTg3NjU0MzIxMA==';
// The time limit allows for slow steps: agents collect events for at least a second, and a leave
const running: TestAgent[] = [];
const directories: string[] = [];

async function started(name: string, ...args: readonly string[]): Promise<TestAgent> {
  const agent = new TestAgent(name, { args });
  running.push(agent);
  return await agent.ready();
}

async function directory(): Promise<string> {
  const path = await mkdtemp(join(tmpdir(), 'konsul-serf-'));
  directories.push(path);
  return path;
}

afterEach(async () => {
  for (const agent of running.splice(0)) {
    // If the agent is leaving already, this second signal ends it.
    agent.line.signal('SIGTERM');
    await agent.line.exitCode;
  }
  for (const path of directories.splice(0)) await rm(path, { recursive: true, force: true });
});

describe('two agents', () => {
  test('join, and list each other', async () => {
    const a = await started('a', '-tag=role=web');
    const b = await started('b', `-join=${a.gossipAddress}`);
    expect(b.line.stdout).toContain('Join completed. Synced with 1 initial agents');
    const { stdout } = await a.ask('members');
    expect(stdout.split('\n').sort().slice(1)).toEqual([
      `a  ${a.gossipAddress}  alive  role=web`,
      `b  ${b.gossipAddress}  alive  `.trimEnd(),
    ]);
    const filtered = await b.ask('members', '-tag=role=w.*', '-status=alive', '-name=.');
    expect(filtered.stdout).toBe(`a  ${a.gossipAddress}  alive  role=web\n`);
    const detailed = await b.ask('members', '-detailed', '-name=a');
    expect(detailed.stdout).toContain('Protocol Version: 5  Available Protocol Range: [2, 5]');
    const json = JSON.parse((await b.ask('members', '-format=json', '-name=a')).stdout);
    expect(json.members[0]).toMatchObject({ name: 'a', status: 'alive', tags: { role: 'web' } });
    expect(JSON.parse((await b.ask('members', '-format=json', '-name=z')).stdout)).toEqual({
      members: null,
    });
  });

  test('pass on an event, a query and tags to each other', async () => {
    const path = await directory();
    const file = join(path, 'events');
    const a = await started(
      'a',
      '-log-level=debug',
      `-event-handler=user:deploy=(echo "$SERF_USER_EVENT"; cat) > ${file}`,
      '-event-handler=query:who=echo "$SERF_SELF_NAME"',
    );
    const b = await started('b');
    expect((await b.ask('join', a.gossipAddress)).stdout).toContain('contacting 1 nodes');

    const event = await b.ask('event', '-coalesce=false', 'deploy', 'v1');
    expect(event.stdout).toBe("Event 'deploy' dispatched! Coalescing enabled: false\n");
    await a.line.printed("Event 'user' script output");
    expect(await readFile(file, 'utf8')).toBe('deploy\nv1\n');

    // Set a long timeout, because the script may be slow to start on a busy machine.
    await b.open('query', '-timeout=1h', 'who', 'payload').printed("Response from 'a': a\n");
    const answer = await b.ask('query', 'unhandled');
    expect(answer.stdout.split('\n').sort()).toEqual([
      '',
      "Ack from 'a'",
      "Ack from 'b'",
      "Query 'unhandled' dispatched",
      'Total Acks: 2',
      'Total Responses: 0',
    ]);
    const filtered = await b.ask(
      'query',
      '-node=b',
      '-no-ack',
      '-timeout=200ms',
      '-format=json',
      'who',
    );
    expect(JSON.parse(filtered.stdout)).toEqual({ Acks: null, Responses: {} });

    expect((await a.ask('tags', '-set=x=1', '-set=y=2')).stdout).toContain('Successfully updated');
    await a.ask('tags', '-delete=x');
    expect((await a.ask('members', '-name=a')).stdout).toContain('y=2');
    expect((await b.ask('reachability')).stdout).toContain('Successfully contacted all live nodes');
    expect((await a.ask('rtt', 'a')).stdout).toMatch(/^Estimated a <-> a rtt: \d\.\d{3} ms\n$/);
    expect((await a.ask('force-leave', 'nobody')).exitCode).toBe(0);
  });

  test('change their keys together', async () => {
    const ring = join(await directory(), 'ring');
    await writeFile(ring, JSON.stringify([KEY]));
    const a = await started('a', `-encrypt=${KEY}`);
    const b = await started('b', `-keyring-file=${ring}`, `-join=${a.gossipAddress}`);
    expect(b.line.stdout).toContain('Encrypted: true');
    expect((await a.ask('keys', `-install=${NEXT_KEY}`)).stdout).toContain('installed key!');
    expect((await a.ask('keys', `-use=${NEXT_KEY}`)).stdout).toContain('changed primary key!');
    const refused = await a.ask('keys', `-remove=${NEXT_KEY}`);
    expect(refused.exitCode).toBe(1);
    expect(refused.stderr).toMatch(/^failed: {2}a {2}.*\nfailed: {2}b/);
    expect(refused.stderr).toContain('Error removing key: 2/2 nodes reported failure');
    expect((await a.ask('keys', `-remove=${KEY}`)).stdout).toContain('removed key!');
    expect((await b.ask('keys', '-list')).stdout).toContain(`${NEXT_KEY}  [2/2]`);
    expect(JSON.parse(await readFile(ring, 'utf8'))).toEqual([NEXT_KEY]);
    expect((await stat(ring)).mode & 0o777).toBe(0o600);
  });
});

describe('one agent', () => {
  test('cannot forge log lines by its name', async () => {
    const agent = await started('a\nforged\u001b[2J\u007f');
    const { stdout } = await agent.ask('members');
    expect(stdout).toMatch(/^a\\u000aforged\\u001b\[2J\\u007f {2}127\S+ {2}alive *\n$/);
    const json = JSON.parse((await agent.ask('members', '-format=json')).stdout);
    expect(json.members[0].name).toBe('a\nforged\u001b[2J\u007f');
  });

  test('prints its own state', async () => {
    const a = await started('a', '-tag=x=1', '-event-handler=user:d=true');
    const { stdout } = await a.ask('info');
    expect(stdout).toContain('agent:\n\tname = a\nevent_handlers:\n\tuser:d = true\nruntime:\n');
    expect(stdout).toContain('\tencrypted = false\n');
    expect(stdout.endsWith('tags:\n\tx = 1\n')).toBe(true);
    const json = JSON.parse((await a.ask('info', '-format=json')).stdout);
    expect(Object.keys(json)).toEqual(['agent', 'event_handlers', 'runtime', 'serf', 'tags']);
    expect(Object.keys(json.runtime)).toEqual([
      'arch',
      'cpu_count',
      'goroutines',
      'max_procs',
      'os',
      'version',
    ]);
  });

  test.each([
    [['members', '-name=('], 'Error retrieving members: Failed to compile regex of name: '],
    [['event', 'x'.repeat(600)], 'user event exceeds configured limit of 512 bytes'],
    [['query', '_serf_x'], "Error sending query: Queries cannot contain the '_serf_' prefix"],
    [['query', '-timeout=soon', 'x'], '-timeout=soon is not a duration'],
    [['query', '-relay-factor=300', 'x'], 'Relay factor must be between 0 and 255'],
    [['rtt', 'nobody'], 'Could not find a coordinate for node "nobody"'],
    [['rtt'], 'One or two names of members are required.'],
    [['keys'], 'one of -install, -use, -remove and -list is required, not 0'],
    [['keys', '-list', '-use=x'], 'is required, not 2'],
    [['keys', '-install=xx'], 'Error installing key: illegal base64 data at input byte 0'],
    [['tags'], 'One of -set and -delete is required.'],
    [['tags', '-set=x'], "Error: Invalid tag: 'x'"],
    [['monitor', '-log-level=foo'], 'Error starting monitor: Unknown log level: FOO'],
    [['join', '127.0.0.1:1'], 'Error joining the cluster: no peer agreed: 127.0.0.1:1'],
    [['info', '-format=xml'], 'Invalid output format "xml"'],
    [['members', 'extra'], 'This command takes no arguments. (see konsul-serf members -help)'],
  ])('refuses %j with the reason', async ([command = '', ...args], reason) => {
    const a = await started('a');
    const { exitCode, stderr } = await a.ask(command, ...args);
    expect(exitCode).toBe(1);
    expect(stderr).toContain(reason);
  });

  test('requires its key', async () => {
    const config = join(await directory(), 'c.json');
    await writeFile(config, JSON.stringify({ rpc_auth: 's3cret' }));
    const a = await started('a', `-config-file=${config}`);
    expect((await a.ask('info')).stderr).toContain('Authentication required');
    expect((await a.ask('info', '-rpc-auth=no')).stderr).toContain('Invalid authentication token');
    expect((await a.ask('info', '-rpc-auth=s3cret')).exitCode).toBe(0);
  });

  test('leaves after a command, and ends', async () => {
    const a = await started('a');
    expect((await a.ask('leave')).stdout).toBe('Graceful leave complete\n');
    expect(await a.line.exitCode).toBe(0);
  });

  test('leaves on SIGINT, but not on SIGTERM', async () => {
    const [a, b] = [await started('a'), await started('b')];
    a.line.signal('SIGINT');
    b.line.signal('SIGTERM');
    expect([await a.line.exitCode, await b.line.exitCode]).toEqual([0, 1]);
    expect(a.line.stdout).toContain('==> Gracefully shutting down agent...');
    expect(b.line.stdout).not.toContain('Gracefully');
  });

  test('does the opposite if it is configured so, and a second signal ends the wait', async () => {
    const [a, b] = [
      await started('a', '-skip-leave-on-interrupt'),
      await started('b', '-leave-on-term'),
    ];
    a.line.signal('SIGINT');
    b.line.signal('SIGTERM');
    b.line.signal('SIGINT');
    expect([await a.line.exitCode, await b.line.exitCode]).toEqual([1, 1]);
    expect(b.line.stdout).toContain('Gracefully');
  });

  test('handles the signals that arrive while it starts', async () => {
    const readSettings = vi.fn(async () => '{}');
    const host = { list: async () => undefined, readFile: readSettings };
    const agent = new TestAgent('a', { args: ['-config-file=c.json'], host });
    running.push(agent);
    readSettings.mockImplementationOnce(async () => {
      agent.line.signal('SIGHUP');
      return '{}';
    });
    await agent.line.printed('Starting Serf agent');
    agent.line.signal('SIGTERM');
    await agent.ready().catch(() => undefined);
    expect(agent.line.stdout).toMatch(/Reloading configuration.*Caught signal: terminated/s);
    expect(await agent.line.exitCode).toBe(1);
  });

  test('leaves on SIGINT while it waits for the answer to its join', async () => {
    const silent = createServer((socket) => socket.resume()).listen(0, '127.0.0.1');
    onTestFinished(() => void silent.close());
    await once(silent, 'listening');
    const { port } = silent.address() as AddressInfo;
    const { line } = new TestAgent('a', { args: [`-join=127.0.0.1:${port}`] });
    await once(silent, 'connection');
    line.signal('SIGINT');
    expect({ code: await line.exitCode, stderr: line.stderr }).toEqual({ code: 0, stderr: '' });
  });

  test('loads tags, scripts and log level on SIGHUP, unless they are invalid', async () => {
    const config = join(await directory(), 'c.json');
    await writeFile(config, JSON.stringify({ tags: { x: '1' } }));
    const a = await started('a', `-config-file=${config}`);
    const reloaded = {
      tags: { x: '2' },
      event_handlers: ['user=true'],
      log_level: 'DEBUG',
    };
    await writeFile(config, JSON.stringify(reloaded));
    a.line.signal('SIGHUP');
    await a.line.printed('serf: EventMemberUpdate: a');
    expect((await a.ask('members')).stdout).toContain('x=2');
    expect((await a.ask('info')).stdout).toContain('user: = true');
    await a.ask('event', 'deploy');
    await a.line.printed('[DEBUG] agent: Requesting user event send: deploy');
    const wrong = [
      [
        { event_handlers: ['x=true'] },
        `configs: ${config}: event_handlers must be [filter=]script`,
      ],
      [{ tags: { x: '3'.repeat(600) } }, 'configs: tags take 607 bytes, at most 512 are allowed'],
    ] as const;
    for (const [settings, complaint] of wrong) {
      await writeFile(config, JSON.stringify({ log_level: 'ERR', ...settings }));
      a.line.signal('SIGHUP');
      await eventually(() => expect(a.line.stderr).toContain(complaint));
    }
    expect((await a.ask('members')).stdout).toContain('x=2');
    await a.ask('event', 'again');
    await a.line.printed('[DEBUG] agent: Requesting user event send: again');
  });

  test('changes tags one after another, and none that it cannot store', async () => {
    const path = await directory();
    const file = join(path, 'tags.json');
    const a = await started('a', `-tags-file=${file}`);
    const tags = Object.fromEntries(Array.from({ length: 8 }, (_, index) => [`t${index}`, 'x']));
    await Promise.all(Object.keys(tags).map((tag) => a.ask('tags', `-set=${tag}=x`)));
    expect(JSON.parse(await readFile(file, 'utf8'))).toEqual(tags);
    const shown = (await a.ask('members')).stdout;
    for (const tag of Object.keys(tags)) expect(shown).toContain(`${tag}=x`);
    await rm(path, { recursive: true });
    expect(await a.ask('tags', '-set=lost=x')).toMatchObject({
      exitCode: 1,
      stderr: expect.stringContaining('ENOENT'),
    });
    expect((await a.ask('members')).stdout).not.toContain('lost');
  });

  test('stores its tags in a file', async () => {
    const file = join(await directory(), 'tags.json');
    const a = await started('a', `-tags-file=${file}`);
    await a.ask('tags', '-set=x=1');
    expect(JSON.parse(await readFile(file, 'utf8'))).toEqual({ x: '1' });
    const b = await started('b', `-tags-file=${file}`);
    expect((await b.ask('members')).stdout).toContain('x=1');
  });

  test('sends its log to a monitor, then events, until it ends', async () => {
    const a = await started('a');
    const monitor = a.open('monitor', '-log-level=debug');
    await monitor.printed('[INFO] agent: Serf agent starting');
    await a.ask('event', '-coalesce=false', 'deploy', 'v1');
    await monitor.printed('\tName: "deploy"');
    await monitor.printed('[DEBUG] agent: Requesting user event send: deploy');
    await a.ask('leave');
    expect(await monitor.exitCode).toBe(1);
    expect(monitor.stdout).toContain('Remote side ended the monitor!');
  });

  test('goes on joining if only its own address has answered', async () => {
    const [own, other] = [`127.0.0.1:${await freePort()}`, `127.0.0.1:${await freePort()}`];
    const joining = [`-retry-join=${own}`, `-retry-join=${other}`, '-retry-interval=1s'];
    const a = await started('a', `-bind=${own}`, ...joining);
    await a.line.printed('Synced with 1 initial agents');
    await started('b', `-bind=${other}`);
    await a.line.printed('Synced with 1 further agents');
  });

  test('tries to join until the allowed number of attempts is reached', async () => {
    const agent = new TestAgent('a', {
      args: ['-retry-join=127.0.0.1:1', '-retry-max=1', '-retry-interval=0s'],
    });
    expect(await agent.line.exitCode).toBe(1);
    expect(agent.line.stdout).toContain("Warning: 'RetryInterval' is too low. Setting to 1s");
    expect(agent.line.stdout).toContain('maximum retry join attempts made, exiting');
  });

  test('refuses a snapshot file with other content, or of another agent', async () => {
    const folder = await directory();
    const diary = join(folder, 'diary');
    await writeFile(diary, 'dear diary\n');
    const wrong = new TestAgent('a', { args: [`-snapshot=${diary}`] });
    expect(await wrong.line.exitCode).toBe(1);
    expect(wrong.line.stderr).toContain(
      `Failed to start the Serf agent: snapshot ${diary} holds nothing that a snapshot holds`,
    );
    expect(await readFile(diary, 'utf8')).toBe('dear diary\n');
    const path = join(folder, 'snapshot');
    await started('b', `-snapshot=${path}`);
    const second = new TestAgent('c', { args: [`-snapshot=${path}`] });
    expect(await second.line.exitCode).toBe(1);
    expect(second.line.stderr).toContain(`snapshot ${path} is in use: `);
  });

  test('ends with an error code if another member has its name', async () => {
    const twin = await started('twin');
    const other = await started('other', `-join=${twin.gossipAddress}`);
    const late = await started('twin');
    await late.ask('join', other.gossipAddress);
    expect(await late.line.exitCode).toBe(1);
    expect(late.line.stdout).toMatch(/another member has this name.*Serf shutdown detected/s);
  });

  test.each([
    [['-join=127.0.0.1:1'], 'no peer agreed'],
    [['-encrypt=short'], 'Invalid encryption key'],
    [['-bind=127.0.0.1:x'], 'Invalid bind address'],
    [['-event-handler=nonsense=x'], '-event-handler must be [filter=]script'],
    [['-bnid=x'], 'flag provided but not defined: -bnid; did you mean -bind?'],
    [['-discover=x'], '-discover is not offered'],
    [['-tags-file=/nowhere', '-tag=x=1'], 'Tags config not allowed while using tag files'],
    [['-iface=nosuch0'], 'Invalid network interface: there is no nosuch0'],
    [['-bind=203.0.113.1:0'], 'Failed to start the Serf agent'],
    [['-advertise=0.0.0.0'], 'advertise.host must be the address of one machine; it is "0.0.0.0"'],
  ])('does not start with %j, and says why in one line', async (args, reason) => {
    const agent = new TestAgent('a', { args });
    expect(await agent.line.exitCode).toBe(1);
    expect(agent.line.stderr).toContain(reason);
    expect(agent.line.stderr.trimEnd().split('\n')).toHaveLength(1);
  });
});

describe('the program', () => {
  test('lists its commands, and suggests the most similar one', async () => {
    const listed = await runCommand('--help');
    expect(listed.exitCode).toBe(0);
    expect(listed.stdout).toContain('reachability');
    const unknown = await runCommand('mebmers');
    expect(unknown.exitCode).toBe(127);
    expect(unknown.stderr).toBe(
      '"mebmers" is not a command of konsul-serf; did you mean "members"?\n\nFor the list of commands: konsul-serf -help\n',
    );
  });

  test('explains each command', async () => {
    const { exitCode, stdout } = await runCommand('agent', '-help');
    expect(exitCode).toBe(0);
    expect(stdout).toContain('-retry-interval=<value>');
  });

  test('creates keys and prints its version', async () => {
    const { stdout } = await runCommand('keygen');
    expect(Buffer.from(stdout.trim(), 'base64')).toHaveLength(32);
    expect((await runCommand('version')).stdout).toContain('Agent Protocol: 5');
  });

  test('reports if there is no agent', async () => {
    const { exitCode, stderr } = await runCommand('members', '-rpc-addr=127.0.0.1:1');
    expect(exitCode).toBe(1);
    expect(stderr).toBe(
      'Error connecting to Serf agent: dial tcp 127.0.0.1:1: connect: connection refused\n',
    );
  });
});
