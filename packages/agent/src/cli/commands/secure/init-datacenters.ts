import type { FlagValues } from '@konsul/runtime/command-line';
import type { SecurityFile } from '../../../config/security-file-fields.js';
import { AgentError } from '../../../errors.js';
import type { CommandContext } from '../../command.js';
import { readDays, readDomain } from '../tls/days.js';
import { isFile, type NewFile, writeNewFiles } from '../tls/new-file.js';
import {
  clientFileOf,
  createDatacenterFile,
  createRootFile,
  createSecrets,
  type RootFile,
  type SharedSecrets,
} from './datacenter-files.js';
import { fileNameOf, openFile, ROOT_FILE, readRootFile, trusts } from './operator-files.js';
import { textOf } from './security-files.js';

export const INTERMEDIATE_DAYS = 1095;
const ROOT_DAYS = 3650;

/** A label of a DNS name, since it becomes one in certificates. */
const DATACENTER = /^[a-z0-9_][a-z0-9_-]{0,62}$/i;
/** The name of one service; `*` would suggest a pattern. */
const SERVICE = /^[^\s"*/\\\p{Cc}]{1,255}$/u;

/** `secure init -datacenter`. */
export async function initDatacenters(context: CommandContext): Promise<number> {
  const { host, flags } = context;
  const datacenters = [...new Set(namesOf(flags, 'datacenter').map(datacenterOf))];
  const services = [...new Set(namesOf(flags, 'services').map(serviceOf))];
  const primaryText = flags.text('primary');
  const primary = primaryText === undefined ? undefined : datacenterOf(primaryText);
  const life = { nowMs: host.wallMs(), days: readDays(flags, INTERMEDIATE_DAYS) };
  const domain = readDomain(flags).toLowerCase();
  const found = await readRootFile(host);
  if (found !== undefined && flags.all().has('domain') && found.domain !== domain) {
    refuse(`-domain is "${domain}", but ${ROOT_FILE} was written for "${found.domain}"`);
  }
  const root =
    found ?? (await createRootFile({ ...life, domain, days: Math.max(life.days, ROOT_DAYS) }));
  const hasDns = !flags.isOn('no-dns');
  const shared =
    primary === undefined || datacenters.includes(primary)
      ? undefined
      : await secretsOfPrimary(context, primary, root);
  const ofFederation = shared ?? createSecrets(host.rng, { hasDns });
  const servers: SecurityFile[] = [];
  for (const datacenter of datacenters) {
    const secrets = primary === undefined ? createSecrets(host.rng, { hasDns }) : ofFederation;
    const form = { ...life, datacenter, services, primary, secrets };
    servers.push(await createDatacenterFile(root, form, host.rng));
  }
  const files = servers.flatMap((server) => [server, clientFileOf(server)]);
  await writeNewFiles(host, [
    ...(found === undefined ? [secretFile(ROOT_FILE, root)] : []),
    ...files.map((file) => secretFile(fileNameOf(file.datacenter ?? '', file.role), file)),
  ]);
  for (const server of servers)
    context.say(`    export CONSUL_HTTP_TOKEN=${server.management_token}`);
  return 0;
}

async function secretsOfPrimary(
  { host, flags }: CommandContext,
  primary: string,
  root: RootFile,
): Promise<SharedSecrets> {
  const path = fileNameOf(primary, 'server');
  if (!(await isFile(host, path))) refuse(`${path} is missing`);
  const { file } = openFile(host, path);
  if (!trusts(file, root)) refuse(`${path} is of another root`);
  const { wan_gossip_key, management_token, server_token } = file;
  const dns_token = flags.isOn('no-dns') ? undefined : file.dns_token;
  return { wan_gossip_key, management_token, server_token, dns_token };
}

function secretFile(path: string, content: object): NewFile {
  return { path, content: textOf(content), isSecret: true };
}

function namesOf(flags: FlagValues, flag: string): readonly string[] {
  return flags.list(flag).flatMap((text) => text.split(',').map((name) => name.trim()));
}

function datacenterOf(name: string): string {
  if (DATACENTER.test(name)) return name.toLowerCase();
  return refuse(
    `The name of a datacenter has 1 to 63 letters, digits, - and _, and begins with no -; got ${JSON.stringify(name)}`,
  );
}

function serviceOf(name: string): string {
  if (SERVICE.test(name)) return name;
  return refuse(`-services takes whole names of services, got ${JSON.stringify(name)}`);
}

function refuse(detail: string): never {
  throw new AgentError('INVALID_USAGE', detail);
}
