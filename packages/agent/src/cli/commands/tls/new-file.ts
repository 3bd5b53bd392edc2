import { AgentError } from '../../../errors.js';
import type { CliHost } from '../../command.js';

/** Permissions of a file with a private key: only its owner may read it. */
const SECRET_MODE = 0o600;
const PUBLIC_MODE = 0o644;

/** A file that a command will create. */
export interface NewFile {
  readonly path: string;
  readonly content: string;
  readonly isSecret: boolean;
}

/** Whether a readable file exists at the path. */
export async function isFile(host: CliHost, path: string): Promise<boolean> {
  return await host.readFile(path).then(
    () => true,
    () => false,
  );
}

/** @throws AgentError `INVALID_USAGE` if one of the files exists already. */
export async function refuseExisting(host: CliHost, files: readonly NewFile[]): Promise<void> {
  for (const { path } of files) {
    if (await isFile(host, path)) throw new AgentError('INVALID_USAGE', `${path} already exists.`);
  }
}

/**
 * Writes files that must not exist yet.
 * @throws AgentError `INVALID_USAGE` if a file cannot be written, or if one exists already; in the
 * latter case none is written.
 */
export async function writeNewFiles(host: CliHost, files: readonly NewFile[]): Promise<void> {
  await refuseExisting(host, files);
  for (const { path, content, isSecret } of files) {
    const mode = isSecret ? SECRET_MODE : PUBLIC_MODE;
    await host.writeFile(path, content, { mode, flag: 'wx' }).catch((error: unknown) => {
      const reason = error instanceof Error ? error.message : String(error);
      throw new AgentError('INVALID_USAGE', `${path} cannot be written: ${reason}`);
    });
  }
}
