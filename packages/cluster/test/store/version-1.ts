import { onTestFinished, vi } from 'vitest';
import { StoreVersion } from '../../src/store/sending/store-version.js';

/** Has all members send commands of version 1, until the returned function is called. */
export function holdAtVersion1() {
  const spies = ['ofCommands', 'ofFirstCommand'].map((getter) =>
    vi.spyOn(StoreVersion.prototype, getter, 'get').mockReturnValue(1),
  );
  const release = () => {
    for (const spy of spies) spy.mockRestore();
  };
  onTestFinished(release);
  return release;
}
