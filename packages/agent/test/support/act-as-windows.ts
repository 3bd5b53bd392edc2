import { onTestFinished, vi } from 'vitest';

/** Until the test ends, `process` reports Windows and cannot signal process groups, as there. */
export function actAsWindows(): void {
  const kill = process.kill.bind(process);
  const spies = [
    vi.spyOn(process, 'platform', 'get').mockReturnValue('win32'),
    vi.spyOn(process, 'kill').mockImplementation((id, signal) => {
      if (id < 0) throw new Error('kill ESRCH');
      return kill(id, signal);
    }),
  ];
  onTestFinished(() => {
    for (const spy of spies) spy.mockRestore();
  });
}
