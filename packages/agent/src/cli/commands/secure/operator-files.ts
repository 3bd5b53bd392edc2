// The files in the operator's folder, by the names that `secure init` gives them.
import { createPrivateKey, X509Certificate } from 'node:crypto';
import type { Days } from '../../../certificates/agent-certificates.js';
import { inspectSecurityFile } from '../../../config/security-file.js';
import type { SecurityFile } from '../../../config/security-file-fields.js';
import type { CliHost } from '../../command.js';
import { readText } from '../../given-data.js';
import { isFile, type NewFile } from '../tls/new-file.js';
import { clientFileOf, createRootFile, type RootFile } from './datacenter-files.js';
import { refuse } from './file-options.js';
import { textOf } from './security-files.js';

export const ROOT_FILE = 'konsul-root.json';

export function fileNameOf(datacenter: string, role: SecurityFile['role']): string {
  return `konsul-${datacenter}-${role}.json`;
}

/** Returns undefined if there is no such file. @throws AgentError if it is damaged. */
export async function readRootFile(
  host: CliHost,
  path: string = ROOT_FILE,
): Promise<RootFile | undefined> {
  if (!(await isFile(host, path))) return undefined;
  return (
    parseRoot(await readText(path, host)) ??
    refuse(`${path} is damaged: it needs the role "root", a domain, and a certificate with its key`)
  );
}

export async function neededRoot(host: CliHost): Promise<RootFile> {
  return (
    (await readRootFile(host)) ??
    refuse(`${ROOT_FILE} cannot be read; run the command in the directory that has it`)
  );
}

/** The root that signs new files. A new one has not been written yet. */
export interface ChosenRoot {
  readonly root: RootFile;
  readonly isNew: boolean;
}

/** @throws AgentError `INVALID_USAGE` if the existing root is for another domain than a given one. */
export async function findOrCreateRoot(
  host: CliHost,
  { domain, ...life }: Days & { readonly domain: string | undefined },
): Promise<ChosenRoot> {
  const root = await readRootFile(host);
  if (root === undefined) {
    return { root: await createRootFile({ ...life, domain: domain ?? 'consul' }), isNew: true };
  }
  if (domain === undefined || domain === root.domain) return { root, isNew: false };
  return refuse(`${ROOT_FILE} was written for the domain "${root.domain}", not for "${domain}"`);
}

/** The files of the servers, those of their clients, and the root's if it is new. */
export function newFilesOf(
  { root, isNew }: ChosenRoot,
  servers: readonly SecurityFile[],
): readonly NewFile[] {
  const named = servers
    .flatMap((server) => [server, clientFileOf(server)])
    .map((file) => ({ path: fileNameOf(file.datacenter ?? '', file.role), content: textOf(file) }));
  const ofRoot = isNew ? [{ path: ROOT_FILE, content: textOf(root) }] : [];
  return [...ofRoot, ...named].map((file) => ({ ...file, isSecret: true }));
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

export function openFiles(host: CliHost, paths: readonly string[]): readonly OpenedFile[] {
  if (paths.length === 0) refuse('Name the security files, of servers and of clients');
  return paths.map((path) => openFile(host, path));
}

/** Like {@link openFiles}, but refuses files of format 1. */
export function openDatacenterFiles(
  host: CliHost,
  paths: readonly string[],
): readonly OpenedFile[] {
  const files = openFiles(host, paths);
  const shared = files.find(({ file }) => file.format === 1);
  if (shared === undefined) return files;
  return refuse(
    `${shared.path} is not the file of one datacenter; "konsul secure move" writes those`,
  );
}

/** The server file with the secrets that the members of a federation share. */
export async function openPrimaryFile(host: CliHost, primary: string): Promise<OpenedFile> {
  const path = fileNameOf(primary, 'server');
  if (!(await isFile(host, path))) {
    refuse(
      `-primary needs ${path} in this directory, because it holds the tokens of the federation`,
    );
  }
  const opened = openFile(host, path);
  if (opened.file.datacenter === primary && opened.file.role === 'server') return opened;
  return refuse(`${path} is not the server file of ${primary}`);
}

/** Whether the root is among those that a file trusts. */
export function trusts(
  { roots }: SecurityFile,
  { certificate }: Pick<RootFile, 'certificate'>,
): boolean {
  return roots.some((root) => root.trim() === certificate.trim());
}
