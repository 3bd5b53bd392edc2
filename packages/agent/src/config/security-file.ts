import { AgentError } from '../errors.js';
import type { AclTokenSettings } from './access-settings.js';
import type { ConfigHost } from './config-host.js';
import type { Findings } from './findings.js';
import { parseJsonDocument } from './json-document.js';
import type { Fragment } from './schema/section.js';
import { readFields, type SecurityFile } from './security-file-fields.js';
import type { AgentSettings } from './settings.js';

/**
 * The subdirectory of the data directory that holds the certificate which the agent presents to
 * others.
 */
export const CERTIFICATE_DIRECTORY = 'certificates';
/** The file holds both the certificate and its key, so that they always match. */
export const CERTIFICATE_FILE = 'agent.pem';
export const AUTHORITY_FILE = 'ca.pem';

const HTTPS_PORT = 8501;

/**
 * Reads a security file. Harmless mistakes are returned as warnings.
 *
 * @throws AgentError `INVALID_CONFIG` with a line for each error.
 */
export function inspectSecurityFile(
  path: string,
  host: Pick<ConfigHost, 'readText' | 'isOpenToAll'>,
): { readonly file: SecurityFile; readonly warnings: readonly string[] } {
  const name = nameOf(path);
  const { file, problems, warnings } = readFields(documentIn(path, host));
  const reported = warnings.map((warning) => `${name}: ${warning}`);
  if (file === undefined) {
    const lines = [...problems.map((problem) => `${name}: ${problem}`), ...reported];
    throw new AgentError('INVALID_CONFIG', lines.join('\n'));
  }
  if (host.isOpenToAll?.(path) !== true) return { file, warnings: reported };
  const held =
    file.role === 'server' ? "the CA's key and the bootstrap token" : 'the keys to join with';
  const text = `every user of this machine can read it, and with it ${held}`;
  return {
    file,
    warnings: [...reported, `${name}: ${text}; run: chmod o= ${JSON.stringify(path)}`],
  };
}

function documentIn(path: string, { readText }: Pick<ConfigHost, 'readText'>): unknown {
  const fail = (reason: string, error: unknown): never => {
    const cause = error instanceof Error ? error.message : String(error);
    throw new AgentError('INVALID_CONFIG', `${nameOf(path)} ${reason}: ${cause}`);
  };
  let text: string;
  try {
    text = readText(path);
  } catch (error) {
    return fail('cannot be read', error);
  }
  try {
    return parseJsonDocument(text);
  } catch (error) {
    return fail('is not JSON', error);
  }
}

function nameOf(path: string): string {
  return `security_file ${JSON.stringify(path)}`;
}

/**
 * Checks that a file is for the agent's role. A client with the servers' file works, but gets a
 * warning, because the file holds secrets that only servers should have.
 *
 * @throws AgentError `INVALID_CONFIG` for a server with the clients' file, which cannot work.
 */
export function misplaced(
  { role }: Pick<SecurityFile, 'role'>,
  { path, isServer }: { readonly path: string; readonly isServer: boolean },
): readonly string[] {
  if (isServer === (role === 'server')) return [];
  const name = nameOf(path);
  if (isServer) {
    const text = `${name} is for client agents; a server needs the one that was written for servers`;
    throw new AgentError('INVALID_CONFIG', text);
  }
  const held = "holds the CA's key and the bootstrap token, which only servers should have";
  return [`${name} ${held}; give this client the one that was written for clients`];
}

/** The settings that follow from a security file. Other files and flags may override them. */
export function securedSettings(
  file: SecurityFile,
  dataDirectory: string,
): Fragment<AgentSettings> {
  const directory = `${dataDirectory}/${CERTIFICATE_DIRECTORY}`;
  const files = {
    caFile: `${directory}/${AUTHORITY_FILE}`,
    certFile: `${directory}/${CERTIFICATE_FILE}`,
    keyFile: `${directory}/${CERTIFICATE_FILE}`,
  };
  const { datacenter, primary_datacenter: primaryDatacenter } = file;
  const { tenant_max_bytes: tenantMaxBytes } = file;
  const domain = file.domain && `${file.domain}.`;
  return {
    ...definedOf({ datacenter, domain, primaryDatacenter }),
    ...(tenantMaxBytes !== undefined && { limits: { tenantMaxBytes } }),
    encryptKey: file.gossip_key,
    ports: { https: HTTPS_PORT },
    tls: {
      internalRpc: {
        ...files,
        verifyIncoming: true,
        verifyOutgoing: true,
        verifyServerHostname: true,
      },
      https: files,
    },
    acl: {
      isEnabled: true,
      defaultPolicy: 'deny',
      tokens: definedOf(tokensOf(file)),
    },
  };
}

/** The token of the agent's own requests. Undefined for a client of format 2, which enrols for one. */
export function agentTokenIn({ join_token, server_token }: SecurityFile): string | undefined {
  return join_token || server_token;
}

function tokensOf(file: SecurityFile): Partial<Omit<AclTokenSettings, 'dnsByDatacenter'>> {
  const agent = agentTokenIn(file);
  if (file.role === 'client') return { agent };
  // Servers send the replication token to the primary, so a datacenter that is no member has none.
  const mayJoin = file.format === 1 || file.primary_datacenter !== undefined;
  return {
    agent,
    initialAgent: agent,
    initialManagement: file.management_token,
    replication: mayJoin ? file.management_token : undefined,
    dns: file.dns_token,
  };
}

function definedOf<Name extends string>(
  values: Partial<Record<Name, string | undefined>>,
): Partial<Record<Name, string>> {
  const entries = Object.entries(values).filter(([, value]) => value !== undefined);
  return Object.fromEntries(entries) as Partial<Record<Name, string>>;
}

/** Refuses a datacenter or a domain for which the authority of the security file cannot sign. */
export function checkPlace(
  settings: Pick<AgentSettings, 'datacenter' | 'domain' | 'securityFile'>,
  file: SecurityFile | undefined,
  findings: Findings,
): void {
  for (const key of ['datacenter', 'domain'] as const) {
    const own = file?.[key];
    if (own === undefined || own === settings[key].toLowerCase().replace(/\.$/, '')) continue;
    const name = nameOf(settings.securityFile ?? '');
    findings.problem(key, key, `is "${settings[key]}", but ${name} was written for "${own}"`);
  }
}
