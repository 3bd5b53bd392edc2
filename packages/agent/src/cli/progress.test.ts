import { VirtualClock } from '@konsul/simulation';
import { expect, test } from 'vitest';
import type { CliHost } from './command.js';
import { runCli } from './program.js';
import { withProgress } from './progress.js';
import { FakeHost } from './testing/fake-host.js';

/** A terminal of 50 columns, on which a command runs in virtual time. */
class Terminal {
  readonly clock = new VirtualClock();
  #written = '';

  /** The visible text: erasing removes the last line. */
  get screen(): string {
    return this.#written.replace(/[^\n]*\r.\[K/g, '');
  }

  screenAfter(durationMs: number): string {
    this.clock.advanceTo(this.clock.nowMs() + durationMs);
    return this.screen;
  }

  run(command: (host: CliHost) => Promise<unknown>, own: Partial<CliHost> = {}): Promise<number> {
    const write = (text: string | Uint8Array): void => {
      this.#written += String(text);
    };
    const host = { ...new FakeHost(), stdout: write, stderr: write, ...own };
    const options = {
      terminal: { write, columns: () => 50 },
      isOutputShown: true,
      clock: this.clock,
    };
    return withProgress(host, options, (shown) => command(shown).then(() => 0));
  }
}

test('a slow command shows whom it waits for after two seconds, and leaves only its output', async () => {
  const terminal = new Terminal();
  const agent = new FakeHost({ 'GET /v1/catalog/datacenters': ['dc1'] });
  const screens: string[] = [];
  const http: CliHost['http'] = (request) => {
    screens.push(terminal.screenAfter(1999), terminal.screenAfter(1200));
    return agent.http(request);
  };
  await terminal.run((host) => runCli(['catalog', 'datacenters'], host), { http });
  expect(screens).toEqual([
    '',
    expect.stringMatching(/^. 3s Waiting for the agent at 127.0.0.1:8500$/),
  ]);
  expect(terminal.screenAfter(10_000)).toBe('dc1\n');
});

test('the line neither wraps nor erases an unfinished line of output', async () => {
  const terminal = new Terminal();
  await terminal.run(async (host) => {
    host.progress?.describe(`Waiting for\n${'x'.repeat(100)}`);
    expect(terminal.screenAfter(2000)).toMatch(/^.{49}$/);
    host.stdout('half');
    expect(terminal.screenAfter(5000)).toBe('half');
    host.stdout(' a line\n');
    expect(terminal.screenAfter(2000)).toMatch(/^half a line\n. 9s Waiting/);
  });
});

test('no line is drawn over a question', async () => {
  const terminal = new Terminal();
  const ask = async (): Promise<string> => terminal.screenAfter(60_000);
  await terminal.run(async (host) => expect(await host.ask?.('Do it?')).toBe(''), { ask });
});

test('a command that runs until a signal has no line, unless it describes its work', async () => {
  const terminal = new Terminal();
  await terminal.run(async (host) => {
    host.onSignal(() => undefined);
    expect(terminal.screenAfter(5000)).toBe('');
    host.progress?.describe('Waiting for the lock');
    expect(terminal.screenAfter(2000)).toContain('Waiting for the lock');
  });
});
