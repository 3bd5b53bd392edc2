import { VirtualClock } from '@konsul/simulation';
import { describe, expect, test } from 'vitest';
import { SerfError } from '../../errors.js';
import type { AgentEvent } from '../../ipc/agent-event.js';
import { LogBook } from '../../ipc/log-book.js';
import { isFor, parseEventScript } from './event-script.js';
import { scriptEnvironment, scriptInput } from './script-input.js';
import type { ScriptRequest, ScriptResult } from './script-process.js';
import { ScriptRunner, type ScriptRunnerOptions } from './script-runner.js';

const self = { name: 'me', tags: { role: 'web', 'build-no': '7' } };
const member = {
  name: 'tab\tbed',
  endpoint: { host: '10.0.0.2', port: 7_946 },
  addressBytes: Uint8Array.of(10, 0, 0, 2),
  tags: { role: 'db', x: 'y' },
  status: 'alive',
  statusTime: 1,
  gossipVersions: { min: 1, max: 5, current: 2 },
  serfVersions: { min: 2, max: 5, current: 5 },
} as const;

function userEvent(name: string, payload = ''): AgentEvent {
  const bytes = Buffer.from(payload);
  return { type: 'user-event', time: 9, name, payload: bytes, canCoalesce: true };
}

function queryEvent(name: string, answers: string[] = []): AgentEvent {
  const respond = async (payload: Uint8Array): Promise<void> => {
    answers.push(Buffer.from(payload).toString());
  };
  const payload = Buffer.from('?');
  return {
    type: 'query',
    query: { name, payload, time: 8, sourceNode: 'o', deadlineMs: 1, respond },
  };
}

describe('an event script', () => {
  test('runs for all events, or for those that its filters name', () => {
    expect(parseEventScript('all.sh', '-event-handler')).toEqual([
      { filter: { kind: '*', name: '' }, script: 'all.sh' },
    ]);
    const [join, deploy] = parseEventScript('member-join,user:deploy=run a=b', '-event-handler');
    expect(join).toEqual({ filter: { kind: 'member-join', name: '' }, script: 'run a=b' });
    expect(deploy !== undefined && isFor(deploy, userEvent('deploy'))).toBe(true);
    expect(deploy !== undefined && isFor(deploy, userEvent('other'))).toBe(false);
  });

  test('is refused if a filter is invalid or the command is missing', () => {
    expect(() => parseEventScript('nonsense=x', '-event-handler')).toThrow(SerfError);
    expect(() => parseEventScript('user=', '-event-handler')).toThrow(SerfError);
    expect(() => parseEventScript('', '-event-handler')).toThrow(SerfError);
  });

  test('gets name, time and payload of a user event, with a line end', () => {
    expect(scriptEnvironment(userEvent('deploy'), self)).toEqual({
      SERF_EVENT: 'user',
      SERF_SELF_NAME: 'me',
      SERF_SELF_ROLE: 'web',
      SERF_TAG_ROLE: 'web',
      SERF_TAG_BUILD_NO: '7',
      SERF_USER_EVENT: 'deploy',
      SERF_USER_LTIME: '9',
    });
    expect(Buffer.from(scriptInput(userEvent('d', 'v1'))).toString()).toBe('v1\n');
    expect(Buffer.from(scriptInput(userEvent('d', 'v1\n'))).toString()).toBe('v1\n');
    expect(scriptInput(userEvent('d'))).toHaveLength(0);
  });

  test('gets name and time of a query', () => {
    expect(scriptEnvironment(queryEvent('who'), self)).toMatchObject({
      SERF_EVENT: 'query',
      SERF_QUERY_NAME: 'who',
      SERF_QUERY_LTIME: '8',
    });
  });

  test('gets one line per member, with escaped tabs and line ends', () => {
    const event: AgentEvent = { type: 'member-join', members: [member, member] };
    const line = 'tab\\tbed\t10.0.0.2\tdb\trole=db,x=y\n';
    expect(Buffer.from(scriptInput(event)).toString()).toBe(line + line);
    expect(scriptEnvironment(event, self)['SERF_EVENT']).toBe('member-join');
  });

  test('gets other control characters in a name as escapes', () => {
    const forged = { ...member, name: 'a\r\u001b[2J' };
    const input = Buffer.from(scriptInput({ type: 'member-join', members: [forged] })).toString();
    expect(input).toMatch(/^a\\u000d\\u001b\[2J\t/);
  });
});

/** A fake for starting scripts. Each script keeps running until the test ends it. */
class FakeScripts {
  readonly started: ScriptRequest[] = [];
  readonly killed: string[] = [];
  readonly #ends: ((result: Partial<ScriptResult>) => void)[] = [];

  start = (request: ScriptRequest): ReturnType<ScriptRunnerOptions['host']['startScript']> => {
    this.started.push(request);
    const result = new Promise<ScriptResult>((resolve) => {
      this.#ends.push((given) => {
        const output = Buffer.from('');
        resolve({ output, outputBytes: output.length, failure: undefined, ...given });
      });
    });
    const end = this.#ends.at(-1);
    const kill = (): void => {
      this.killed.push(request.script);
      end?.({ failure: 'signal: SIGKILL' });
    };
    return { result, kill };
  };

  async end(index: number, result: Partial<ScriptResult> = {}): Promise<void> {
    this.#ends[index]?.(result);
    for (let turn = 0; turn < 10; turn += 1) await Promise.resolve();
  }

  names(): readonly string[] {
    return this.started.map(({ environment }) => {
      return environment['SERF_USER_EVENT'] ?? environment['SERF_QUERY_NAME'] ?? '';
    });
  }
}

function runnerWith(options: Partial<ScriptRunnerOptions> = {}): {
  readonly runner: ScriptRunner;
  readonly scripts: FakeScripts;
  readonly clock: VirtualClock;
  readonly lines: () => string;
} {
  const scripts = new FakeScripts();
  const clock = new VirtualClock();
  const logBook = new LogBook(() => 0);
  const host = { startScript: scripts.start };
  const runner = new ScriptRunner({ host, clock, logBook, self: () => self, ...options });
  runner.update(parseEventScript('run', '-event-handler'));
  const lines = (): string =>
    logBook
      .recent()
      .map(({ text }) => text)
      .join('\n');
  return { runner, scripts, clock, lines };
}

describe('the runner of event scripts', () => {
  test('runs scripts for events one after another', async () => {
    const { runner, scripts } = runnerWith();
    for (const name of ['a', 'b', 'c']) runner.handle(userEvent(name));
    expect(scripts.names()).toEqual(['a']);
    await scripts.end(0);
    expect(scripts.names()).toEqual(['a', 'b']);
    await scripts.end(1, { failure: 'exit status 3' });
    expect(scripts.names()).toEqual(['a', 'b', 'c']);
  });

  test('runs scripts for queries beside them, up to a limit, and sends their output as the answer', async () => {
    const { runner, scripts } = runnerWith({ queryScriptCountMax: 2 });
    const answers: string[] = [];
    runner.handle(userEvent('slow'));
    for (const name of ['q1', 'q2', 'q3']) runner.handle(queryEvent(name, answers));
    expect(scripts.names()).toEqual(['slow', 'q1', 'q2']);
    await scripts.end(2, { output: Buffer.from('fine'), outputBytes: 4 });
    expect(answers).toEqual(['fine']);
    expect(scripts.names()).toEqual(['slow', 'q1', 'q2', 'q3']);
    await scripts.end(1);
    await scripts.end(3, { output: Buffer.from('bad'), outputBytes: 3, failure: 'exit status 1' });
    expect(answers).toEqual(['fine']);
  });

  test('drops waiting scripts above its limit, and reports that', () => {
    const { runner, lines } = runnerWith({ waitingCountMax: 1 });
    for (const name of ['a', 'b', 'c']) runner.handle(userEvent(name));
    expect(lines()).toContain("Too many scripts wait, 'run' not run for user-event: c");
  });

  test('warns about a slow script, and kills one that takes too long', async () => {
    const { runner, scripts, clock, lines } = runnerWith({ scriptTimeoutMs: 5_000 });
    runner.handle(userEvent('a'));
    clock.advanceBy(1_001);
    expect(lines()).toContain("Script 'run' slow, execution exceeding 1s");
    expect(scripts.killed).toEqual([]);
    clock.advanceBy(4_000);
    expect(scripts.killed).toEqual(['run']);
    await scripts.end(0);
    expect(lines()).toContain("Error invoking script 'run': signal: SIGKILL");
  });

  test('waits for running and waiting scripts at the end, but not without limit', async () => {
    const { runner, scripts, clock } = runnerWith();
    await runner.eventsHandled(1_000);
    runner.handle(userEvent('a'));
    runner.handle(userEvent('b'));
    let isHandled = false;
    const note = (): void => {
      isHandled = true;
    };
    const handled = runner.eventsHandled(1_000).then(note);
    await scripts.end(0);
    expect([isHandled, scripts.names()]).toEqual([false, ['a', 'b']]);
    await scripts.end(1);
    await handled;
    runner.handle(userEvent('slow'));
    const givenUp = runner.eventsHandled(1_000);
    clock.advanceBy(1_000);
    await givenUp;
    expect(scripts.killed).toEqual([]);
  });

  test('kills running scripts when it is stopped, and starts no more', async () => {
    const { runner, scripts } = runnerWith();
    runner.handle(userEvent('a'));
    runner.handle(userEvent('b'));
    runner.stop();
    await scripts.end(0);
    runner.handle(userEvent('c'));
    expect(scripts.killed).toEqual(['run']);
    expect(scripts.names()).toEqual(['a']);
  });

  test('uses the new scripts after a reload', () => {
    const { runner, scripts } = runnerWith();
    runner.update([]);
    runner.handle(userEvent('a'));
    expect(scripts.started).toEqual([]);
  });
});
