import { onTestFinished, vi } from 'vitest';

/** Collects the lines that the default logger prints until the running test ends. */
export function loggedLines(): string[] {
  const lines: string[] = [];
  const spy = vi.spyOn(console, 'error').mockImplementation((_format, line) => {
    lines.push(String(line));
  });
  onTestFinished(() => spy.mockRestore());
  return lines;
}
