import { EventEmitter } from 'node:events';
import { expect, onTestFinished, test, vi } from 'vitest';
import { type CommandProcess, commandProcess, type ProcessSignal } from './process.js';

class FakeStream extends EventEmitter {
  text = '';
  writableLength = 0;

  write(text: string | Uint8Array): void {
    this.text += String(text);
  }
}

class FakeProcess extends EventEmitter {
  readonly env = { HOME: '/home/a' };
  readonly stdout = new FakeStream();
  readonly stderr = new FakeStream();
  exitCount = 0;

  exit(): void {
    this.exitCount += 1;
  }
}

function begun(): { node: FakeProcess; host: CommandProcess } {
  const node = new FakeProcess();
  return { node, host: commandProcess(node) };
}

const failure = (code: string): Error => Object.assign(new Error(code), { code });

test('arguments and environment are those of the process', () => {
  const { node, host } = begun();
  host.stdout('a');
  host.stderr('b');
  expect([node.stdout.text, node.stderr.text, host.env]).toEqual(['a', 'b', { HOME: '/home/a' }]);
});

test('signals are delivered until the last listener is removed', () => {
  const { node, host } = begun();
  const heard: ProcessSignal[] = [];
  const cancel = host.onSignal((signal) => heard.push(signal));
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) node.emit(signal);
  cancel();
  expect(node.emit('SIGINT')).toBe(false);
  expect(heard).toEqual(['SIGINT', 'SIGTERM', 'SIGHUP']);
});

test('a listener for SIGHUP alone leaves the other ways to end the process as they are', () => {
  const { node, host } = begun();
  const heard: ProcessSignal[] = [];
  host.onSignal((signal) => heard.push(signal), { only: ['SIGHUP'] });
  expect([node.emit('SIGHUP'), node.emit('SIGTERM')]).toEqual([true, false]);
  node.stdout.emit('error', failure('EPIPE'));
  expect([heard, node.exitCount]).toEqual([['SIGHUP'], 1]);
});

test('SIGQUIT ends the process at once, unless a command listens for it', () => {
  const { node, host } = begun();
  const heard: ProcessSignal[] = [];
  host.onSignal((signal) => heard.push(signal));
  expect(node.emit('SIGQUIT')).toBe(false);
  const cancel = host.onSignal((signal) => heard.push(signal), { hasQuit: true });
  expect(node.emit('SIGQUIT')).toBe(true);
  cancel();
  expect(node.emit('SIGQUIT')).toBe(false);
  expect(heard).toEqual(['SIGTERM']);
});

test.each([
  ['stdout', 'EPIPE'],
  ['stderr', 'EIO'],
] as const)(
  'when the reader of %s is gone (%s), a command with nothing to clean up ends',
  (stream, code) => {
    const { node, host } = begun();
    host.onSignal(() => undefined)();
    node[stream].emit('error', failure(code));
    node[stream].emit('error', failure(code));
    expect(node.exitCount).toBe(1);
  },
);

test('when the reader of the output is gone, a command that listens for signals is told once, and ends itself', () => {
  const { node, host } = begun();
  const heard: ProcessSignal[] = [];
  host.onSignal((signal) => heard.push(signal));
  node.stdout.emit('error', failure('EPIPE'));
  node.stderr.emit('error', failure('EPIPE'));
  expect([heard, node.exitCount]).toEqual([['SIGTERM'], 0]);
});

test('another error of the output is not treated as a missing reader', () => {
  const { node } = begun();
  expect(() => node.stdout.emit('error', failure('ENOSPC'))).toThrow('ENOSPC');
  expect(node.exitCount).toBe(0);
});

test.each(['ENOSPC', 'EPIPE', 'EIO', 'EFBIG', 'ECONNRESET'])(
  'a daemon outlives %s of its log, also while it stops',
  (code) => {
    const { node, host } = begun();
    const heard: ProcessSignal[] = [];
    const cancel = host.onSignal((signal) => heard.push(signal), { isDaemon: true });
    node.stdout.emit('error', failure(code));
    cancel();
    node.stderr.emit('error', failure(code));
    expect([heard, node.exitCount]).toEqual([[], 0]);
  },
);

test('a server outlives a full disk under its log', () => {
  const { node, host } = begun();
  const heard: ProcessSignal[] = [];
  host.onSignal((signal) => heard.push(signal), { isDaemon: true });
  node.stdout.emit('error', failure('ENOSPC'));
  expect([heard, node.exitCount]).toEqual([[], 0]);
});

test('a daemon drops its log while much of it is unread, and then says how many lines', () => {
  const { node, host } = begun();
  host.onSignal(() => undefined, { isDaemon: true });
  for (const [line, unreadBytes] of Object.entries({ a: 1e6, b: 1e7, c: 1, d: 0, e: 1e6 })) {
    node.stdout.writableLength = unreadBytes;
    host.stdout(line);
  }
  expect(node.stdout.text).toBe('ade');
  expect(node.stderr.text).toBe('Log lines were dropped, because nothing read them: 2\n');
});

test.each([
  ['a daemon ends', true, 1, 'b'],
  ['a command drops nothing, and waits', false, 0, 'ab'],
])('%s while its output is unread', (_, isDaemon, exitCount, text) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const { node, host } = begun();
  const cancel = host.onSignal(() => undefined, { isDaemon });
  node.stdout.writableLength = 1e7;
  host.stdout('a');
  host.stderr('b');
  cancel();
  vi.runAllTimers();
  expect([node.exitCount, node.stdout.text + node.stderr.text]).toEqual([exitCount, text]);
});

test.each(['SIGUSR1', 'SIGUSR2', 'SIGALRM'])('%s is caught, and has no effect', (signal) => {
  const { node, host } = begun();
  const heard: ProcessSignal[] = [];
  host.onSignal((signal) => heard.push(signal));
  expect([node.emit(signal), heard, node.exitCount]).toEqual([true, [], 0]);
});
