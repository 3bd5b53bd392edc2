import { chmodSync, mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';

const PREFIX = 'konsul-run-';

/**
 * Gives this process, and all processes that it starts, their own folder for temporary files,
 * unless it has inherited such a folder. The folder is removed when the process ends, so nothing is
 * left behind even after a failure.
 */
export function useTemporaryFolder() {
  if (basename(tmpdir()).startsWith(PREFIX)) return;
  // The folder of macOS is so deep that a Unix socket in it exceeds the 103 bytes of its path. It is
  // also behind a link, and that of Windows may have a short name; tests compare paths.
  const above = realpathSync.native(process.platform === 'darwin' ? '/tmp' : tmpdir());
  const folder = mkdtempSync(join(above, PREFIX));
  // Let other users pass through the folder, as through any temporary folder: some tests act as
  // another user.
  chmodSync(folder, 0o711);
  process.env[process.platform === 'win32' ? 'TEMP' : 'TMPDIR'] = folder;
  process.on('exit', () => {
    try {
      rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
    } catch (error) {
      process.stderr.write(`${folder} stays behind: ${error}\n`);
    }
  });
}
