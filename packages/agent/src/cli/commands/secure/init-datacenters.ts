import { X509Certificate } from 'node:crypto';
import { NEW_TENANT_BYTES_MAX, type SecurityFile } from '../../../config/security-file-fields.js';
import type { CommandContext } from '../../command.js';
import { readDomain } from '../tls/days.js';
import { writeNewFiles } from '../tls/new-file.js';
import { createDatacenterFile, createSecrets, secretsOf } from './datacenter-files.js';
import { readDatacenters, readLife, readPrimary, readServices, refuse } from './file-options.js';
import { sayFiles } from './file-report.js';
import {
  findOrCreateRoot,
  newFilesOf,
  openPrimaryFile,
  ROOT_FILE,
  trusts,
} from './operator-files.js';

/** `secure init` without `-shared`. */
export async function initDatacenters(context: CommandContext): Promise<number> {
  const { host, flags, say } = context;
  const datacenters = flags.all().has('datacenter') ? readDatacenters(flags) : ['dc1'];
  const listed = flags.all().has('services') ? readServices(flags) : undefined;
  const primary = readPrimary(flags);
  const life = readLife(context);
  const hasDns = !flags.isOn('no-dns');
  const domain = flags.all().has('domain') ? readDomain(flags).toLowerCase() : undefined;
  const chosen = await findOrCreateRoot(host, { ...life, domain });
  const isLater = primary !== undefined && !datacenters.includes(primary);
  const former = isLater ? await openPrimaryFile(host, primary) : undefined;
  if (former !== undefined && !trusts(former.file, chosen.root)) {
    refuse(
      `${former.path} was written with another ${ROOT_FILE}; put that one into this directory`,
    );
  }
  const shared = former ? secretsOf(former.file, { hasDns }) : createSecrets(host.rng, { hasDns });
  const tenantBytesMax = NEW_TENANT_BYTES_MAX;
  const services = listed ?? former?.file.services;
  const servers: SecurityFile[] = [];
  for (const datacenter of datacenters) {
    const secrets = primary === undefined ? createSecrets(host.rng, { hasDns }) : shared;
    const form = { ...life, datacenter, services, primary, secrets, tenantBytesMax };
    servers.push(await createDatacenterFile(chosen.root, form, host.rng));
  }
  await writeNewFiles(host, newFilesOf(chosen, servers));
  sayFiles(say, chosen, servers);
  sayExpiry(say, servers);
  if (former !== undefined && former.file.primary_datacenter === undefined) {
    const command = `konsul secure federate -primary=${primary} ${former.path}`;
    say(`${former.path} names no federation yet. To create one in ${primary}, run: ${command}`);
  }
  if (primary !== undefined) sayAreas(say, primary, { datacenters, isLater });
  sayTokens(say, servers);
  return 0;
}

function sayExpiry(say: CommandContext['say'], [first]: readonly SecurityFile[]): void {
  if (first === undefined) return;
  const day = new Date(new X509Certificate(first.certificate).validTo).toISOString().slice(0, 10);
  say(`The CA in each server file expires on ${day}. Before then, run: konsul secure renew FILE`);
}

/** Only the spokes get addresses, so that a copy of the hub's files dials nobody. */
function sayAreas(
  say: CommandContext['say'],
  hub: string,
  { datacenters, isLater }: { readonly datacenters: readonly string[]; readonly isLater: boolean },
): void {
  const spokes = datacenters.filter((name) => name !== hub);
  if (spokes.length === 0) return;
  const names = spokes.map((name) => `"${name}"`).join(', ');
  say(
    `To link them with ${hub} as their hub, add ${isLater ? 'a further' : 'this'} block to the configuration of its servers:`,
  );
  say(`    area { peer_datacenter = [${names}], relay_to = ["*"] }`);
  say(
    `Give the servers of ${spokes.join(', ')} this block, with the addresses of the hub's servers:`,
  );
  say(`    area { peer_datacenter = "${hub}", retry_join = ["${hub}.example.com"] }`);
}

function sayTokens(say: CommandContext['say'], servers: readonly SecurityFile[]): void {
  const isShared = servers[0]?.primary_datacenter !== undefined;
  for (const { datacenter, management_token: token } of isShared ? servers.slice(0, 1) : servers) {
    if (token === undefined) continue;
    const place = isShared ? 'the federation' : datacenter;
    say(`The bootstrap token of ${place}, which has all permissions there:`);
    say(`    export CONSUL_HTTP_TOKEN=${token}`);
  }
}
