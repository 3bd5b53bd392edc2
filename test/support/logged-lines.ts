import { expect, onTestFinished, vi } from 'vitest';

/** Collects the lines that the default logger prints until the running test ends. */
export function loggedLines(): string[] {
  const lines: string[] = [];
  const spy = vi.spyOn(console, 'error').mockImplementation((_format, line) => {
    lines.push(String(line));
  });
  onTestFinished(() => spy.mockRestore());
  return lines;
}

/** Fails the running test unless the default logger prints this text from here on. */
export function expectLogged(text: string): void {
  const lines = loggedLines();
  onTestFinished(() => expect(lines).toContainEqual(expect.stringContaining(text)));
}
