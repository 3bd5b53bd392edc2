// The files in the operator's folder, by the names that `secure init -datacenter` gives them.
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { inspectSecurityFile } from '../../../config/security-file.js';
import type { SecurityFile } from '../../../config/security-file-fields.js';
import { AgentError } from '../../../errors.js';
import type { CliHost } from '../../command.js';
import { isFile } from '../tls/new-file.js';
import type { RootFile } from './datacenter-files.js';

export const ROOT_FILE = 'konsul-root.json';

export function fileNameOf(datacenter: string, role: SecurityFile['role']): string {
  return `konsul-${datacenter}-${role}.json`;
}

/** Returns undefined if there is no root file. @throws AgentError if it is damaged. */
export async function readRootFile(host: CliHost): Promise<RootFile | undefined> {
  if (!(await isFile(host, ROOT_FILE))) return undefined;
  const root = parseRoot(new TextDecoder().decode(await host.readFile(ROOT_FILE)));
  if (root !== undefined) return root;
  const detail = `${ROOT_FILE} is damaged or no root file: it needs the role "root", a domain, and a certificate with its key`;
  throw new AgentError('INVALID_USAGE', detail);
}

function parseRoot(text: string): RootFile | undefined {
  try {
    const root = JSON.parse(text) as RootFile;
    const isPair = new X509Certificate(root.certificate).checkPrivateKey(
      createPrivateKey(root.key),
    );
    return isPair && root.role === 'root' && typeof root.domain === 'string' ? root : undefined;
  } catch {
    // The parser's message may quote the key.
    return undefined;
  }
}

/** A security file that a command will change. */
export interface OpenedFile {
  readonly path: string;
  readonly file: SecurityFile;
  /** Replaces these fields and keeps all others, also unknown ones of a later version. */
  change(fields: Partial<SecurityFile>): Promise<void>;
}

/** @throws AgentError `INVALID_CONFIG` if the file is missing or damaged. */
export function openFile(host: CliHost, path: string): OpenedFile {
  const { file } = inspectSecurityFile(path, host.configHost);
  const document = JSON.parse(host.configHost.readText(path)) as object;
  return {
    path,
    file,
    async change(fields) {
      const content = `${JSON.stringify({ ...document, ...fields }, undefined, 2)}\n`;
      await host.writeSecret(path, content, { hasFolder: true });
    },
  };
}

/** Whether the root is among those that a file trusts. */
export function trusts({ roots }: SecurityFile, { certificate }: RootFile): boolean {
  return roots.some((root) => root.trim() === certificate.trim());
}
