import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { nodeHttpTransport } from '../../src/cli/http-transport.js';
import type { ProgramCall, RunningProgram } from '../../src/cli/run-program.js';
import { type CliResult, FakeHost } from '../../src/cli/testing/fake-host.js';
import { AgentError } from '../../src/errors.js';
import { HttpHarness, parse, until } from './http-harness.js';

/** A program that runs until it is told to end. */
class FakeChild implements RunningProgram {
  readonly signals: string[] = [];
  readonly ended: Promise<number>;
  end: (code: number) => void = () => undefined;

  constructor() {
    this.ended = new Promise((resolve) => {
      this.end = resolve;
    });
  }

  kill(signal: string): void {
    this.signals.push(signal);
    this.end(143);
  }
}

let api: HttpHarness;

/** Runs command lines against a real HTTP API. Time stands still. */
class LockHost extends FakeHost {
  readonly children: (FakeChild & { readonly call: ProgramCall })[] = [];
  override http = nodeHttpTransport;
  override env = { CONSUL_HTTP_ADDR: `${api.endpoint.host}:${api.endpoint.port}` };
  override pause = (_durationMs: number, signal?: AbortSignal): Promise<void> =>
    new Promise((resolve) => signal?.addEventListener('abort', () => resolve()));
  override runProgram = (call: ProgramCall): RunningProgram => {
    const child = Object.assign(new FakeChild(), { call });
    this.children.push(child);
    return child;
  };
}

beforeEach(async () => {
  api = await new HttpHarness().start();
  const check = { CheckID: 'serfHealth', Name: 'Serf', Status: 'passing' };
  const node = { Node: 'node-1', Address: '10.0.0.1', Check: check };
  await api.put('/v1/catalog/register', node);
});

afterEach(() => api.stop());

function begin(...argv: string[]): { host: LockHost; result: Promise<CliResult> } {
  const host = new LockHost();
  return { host, result: host.run('lock', ...argv) };
}

const hasChild = (host: LockHost): Promise<void> => until(() => host.children.length === 1);
const keys = async (): Promise<unknown> => parse(await api.get('/v1/kv/?keys'));

describe('konsul lock', () => {
  test('warns that a lock below Global/ is local', async () => {
    const { host, result } = begin('Global/job', 'backup');
    await hasChild(host);
    host.children[0]?.end(0);
    expect((await result).stderr).toContain('Global/job/.lock stays in this datacenter');
  });

  test("runs a program under the lock with the program's own flags, and leaves no key behind", async () => {
    const { host, result } = begin('/jobs/nightly/', 'backup', '-help', '--all');
    await hasChild(host);
    expect(host.children[0]?.call).toEqual({
      command: ['/bin/sh', '-c', 'backup -help --all'],
      env: { CONSUL_LOCK_HELD: 'true' },
      input: '',
      isGroup: true,
    });
    const { body } = await api.get('/v1/kv/jobs/nightly/.lock');
    expect(body).toContain(`"LockIndex":1,"Key":"jobs/nightly/.lock","Flags":3304740253564472344,`);
    host.children[0]?.end(1);
    expect(await result).toMatchObject({ code: 2, stderr: '' });
    expect([await keys(), parse(await api.get('/v1/session/list'))]).toEqual([[], []]);
  });

  test.each([
    [[], 2],
    [['-child-exit-code'], 2],
    [['-child-exit-code=false'], 0],
  ])('after a failed program, with %j, exits with %i', async (flags, code) => {
    const { host, result } = begin(...flags, '-shell=false', 'jobs', 'backup', '-v');
    await hasChild(host);
    expect(host.children[0]?.call).toMatchObject({ command: ['backup', '-v'] });
    host.children[0]?.end(9);
    expect(await result).toMatchObject({ code });
  });

  test.each([
    ['SIGTERM', [], 0],
    ['SIGTERM', ['-child-exit-code'], 2],
    ['SIGINT', [], 2],
  ] as const)(
    'after %s has ended the program, with %j, exits with %i',
    async (signal, flags, code) => {
      const { host, result } = begin(...flags, 'jobs', 'serve');
      await hasChild(host);
      host.signal(signal);
      expect(await result).toMatchObject({ code });
      expect(await keys()).toEqual([]);
    },
  );

  test('lets the next holder begin when the program has ended', async () => {
    const first = begin('jobs', 'a');
    await hasChild(first.host);
    const second = begin('jobs', 'b');
    await until(() => api.requester.waiterCount >= 2);
    expect(second.host.children).toEqual([]);
    first.host.children[0]?.end(0);
    await hasChild(second.host);
    second.host.children[0]?.end(0);
    expect([(await first.result).code, (await second.result).code]).toEqual([0, 0]);
  });

  test.each([
    ['one', []],
    ['several', ['-n=2']],
  ])('ends the program when the lock is lost, with %s', async (_case, flags) => {
    const { host, result } = begin(...flags, 'jobs', 'a');
    await hasChild(host);
    const [session] = parse(await api.get('/v1/session/list')) as { ID: string }[];
    await api.put(`/v1/session/destroy/${session?.ID}`);
    expect(await result).toMatchObject({ code: 2 });
    expect(host.children[0]?.signals).toEqual(['SIGTERM']);
  });

  test('allows as many holders as -n says, if all callers use the same number', async () => {
    const holders = [begin('-n=2', 'jobs', 'a'), begin('-n=2', 'jobs', 'b')];
    for (const { host } of holders) await hasChild(host);
    const [shared] = parse(await api.get('/v1/kv/jobs/.lock')) as { Value: string }[];
    const record = JSON.parse(Buffer.from(shared?.Value ?? '', 'base64').toString());
    expect([record.Limit, Object.values(record.Holders)]).toEqual([2, [true, true]]);
    const other = await begin('-n=3', 'jobs', 'c').result;
    const text =
      'Lock acquisition failed: semaphore limit conflict (lock: 2, local: 3); give -n=2 as its holders do\n';
    expect(other).toMatchObject({ code: 1, stderr: text });
    const single = await begin('jobs', 'c').result;
    expect(single.stderr).toContain(
      'Existing key does not match lock use: "jobs/.lock" is a lock that several share, and this asks for one',
    );
    for (const { host } of holders) host.children[0]?.end(0);
    for (const { result } of holders) expect((await result).code).toBe(0);
    expect(await keys()).toEqual([]);
  });

  test('refuses a semaphore on a key that is a plain lock, or that has another content', async () => {
    const { host, result } = begin('jobs', 'a');
    await hasChild(host);
    const { stderr } = await begin('-n=3', 'jobs', 'b').result;
    expect(stderr).toContain('"jobs/.lock" is a lock for one, and -n=3 asks for one that several');
    host.children[0]?.end(0);
    await result;
    await api.put('/v1/kv/other/.lock', 'text');
    const other = await begin('other', 'b').result;
    expect(other.stderr).toContain('"other/.lock" was written by something else');
  });

  test('ends even if the agent does not answer any more', async () => {
    const { host, result } = begin('jobs', 'a');
    await hasChild(host);
    host.http = async ({ url, timeoutMs }) => {
      if (timeoutMs === undefined) return new Promise(() => undefined);
      throw new AgentError('UNREACHABLE', `${url.pathname}: no answer in time`);
    };
    host.children[0]?.end(0);
    const { code, stderr } = await result;
    expect([code, stderr]).toEqual([1, expect.stringContaining('Lock release failed')]);
  });

  test.each([
    [['jobs'], 'Key prefix and child command must be specified'],
    [['-n=0', 'jobs', 'a'], 'Lock holder limit must be positive'],
    [['-timeout=soon', 'jobs', 'a'], '-timeout must be a duration'],
  ])('refuses what it cannot do: %j', async (argv, text) => {
    const { code, stderr } = await begin(...argv).result;
    expect([code, stderr.split(text).length]).toEqual([1, 2]);
  });

  test('stops waiting when it is interrupted', async () => {
    const first = begin('jobs', 'a');
    await hasChild(first.host);
    const second = begin('jobs', 'b');
    await until(() => api.requester.waiterCount >= 2);
    second.host.signal('SIGINT');
    const text = 'Shutdown triggered or timeout during lock acquisition\n';
    expect(await second.result).toMatchObject({ code: 1, stderr: text });
    first.host.children[0]?.end(0);
    await first.result;
  });
});
