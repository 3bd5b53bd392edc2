import type * as api from '@konsul/client/api';
import { booleanFlags, listFlags, valueFlags } from '@konsul/runtime/command-line/internal';
import type { SecurityFile } from '../../../config/security-file-fields.js';
import { agentPolicy } from '../../../features/access/acl/built-in.js';
import { attempt } from '../../attempt.js';
import { clientFlags } from '../../client-flags.js';
import type { CliCommand, CommandContext } from '../../command.js';
import { statusOf } from '../datacenter/federation-status.js';
import { refuseExisting, writeNewFiles } from '../tls/new-file.js';
import { bridgedTrust, createDatacenterFile, createSecrets } from './datacenter-files.js';
import { readLife, readServices, refuse } from './file-options.js';
import { sayFiles } from './file-report.js';
import { finishMove } from './finish-move.js';
import { refuseOutdated } from './move-readiness.js';
import { findOrCreateRoot, newFilesOf, openFile } from './operator-files.js';

/** `secure move`. Not a command of Consul, which has no such files. */
export const secureMove: CliCommand = {
  usage: '[options] FILE',
  help: "Moves a running cluster from the security files that all datacenters share to files for each datacenter. FILE is the servers' present file, konsul-server-security.json. The command writes new files into the current directory, for the agent's datacenter and all members of its federation, and creates their tokens. The new files keep the gossip key and the bootstrap token, and trust both the old and the new root, so that agents can take them one by one. Run it with the bootstrap token.",
  flags: [
    ...clientFlags,
    ...listFlags({
      services:
        'Services that every machine may register on its own node, separated by commas. May be repeated. Default none.',
    }),
    ...valueFlags({ days: "Days for which each datacenter's CA is valid. Default 1095." }),
    ...booleanFlags({
      'no-dns': 'Makes no token for DNS.',
      finish:
        'Once all agents have their new files: deletes the join token of FILE, and takes its root out of the new files.',
      force: 'With -finish: continue even if that cuts agents off.',
    }),
  ],
  async run(context) {
    const { client, host, flags, positionals } = context;
    const [path, ...more] = positionals;
    if (path === undefined || more.length > 0) {
      return refuse("Name one file: the servers' present one, konsul-server-security.json");
    }
    const hasFileFlags =
      flags.text('days') !== undefined || flags.list('services').length > 0 || flags.isOn('no-dns');
    if (flags.isOn('finish') && hasFileFlags)
      refuse('-days, -services and -no-dns are for the first step; -finish writes no new files');
    const { file: former } = openFile(host, path);
    if (former.format !== 1 || former.role !== 'server') {
      refuse(`${path} is not the servers' file of "konsul secure init -shared"`);
    }
    const status = await statusOf(client);
    const datacenters = [...new Set([status.Datacenter, ...status.Members])].sort();
    if (flags.isOn('finish')) return await finishMove(context, former, datacenters);
    const primary = status.Role === 'none' ? undefined : status.Home || status.Primary;
    return await beginMove(context, former, { datacenters, primary });
  },
};

async function beginMove(
  context: CommandContext,
  former: SecurityFile,
  cluster: { readonly datacenters: readonly string[]; readonly primary: string | undefined },
): Promise<number> {
  const { client, host, flags, say } = context;
  const [life, services] = [readLife(context), readServices(flags)];
  for (const datacenter of cluster.datacenters) await refuseOutdated(context, datacenter);
  const known = client.call('GET /v1/acl/token/self', { token: former.join_token });
  await attempt('Error checking that this cluster knows the join token of the file', known);
  const self = await attempt('Error asking for the DNS domain', client.call('GET /v1/agent/self'));
  const domain = String(self.DebugConfig['DNSDomain']).replace(/\.$/, '');
  const chosen = await findOrCreateRoot(host, { ...life, domain });
  const { management_token, gossip_key, tenant_max_bytes } = former;
  const made = createSecrets(host.rng, { hasDns: !flags.isOn('no-dns') });
  const secrets = { ...made, management_token, wan_gossip_key: gossip_key };
  const trust = await bridgedTrust(chosen.root, { file: former, signer: former }, life.nowMs);
  const servers: SecurityFile[] = [];
  for (const datacenter of cluster.datacenters) {
    const form = { ...life, datacenter, services, secrets, primary: cluster.primary };
    const file = await createDatacenterFile(chosen.root, form, host.rng);
    servers.push({ ...file, ...trust, gossip_key, tenant_max_bytes });
  }
  const files = newFilesOf(chosen, servers);
  await refuseExisting(host, files);
  // A server needs these tokens as soon as it has its new file, when the leader may have the old one.
  for (const body of tokensOf(secrets)) {
    await attempt('Error creating a token', client.call('PUT /v1/acl/token', { body }));
  }
  await writeNewFiles(host, files);
  sayFiles(say, chosen, servers);
  say(
    'The files keep the bootstrap token. Datacenters that had the same old files, but are not members, have it too: replace it in each of them after the move.',
  );
  say(
    'Give all servers their new files, and then all client agents. After that, run this command with -finish.',
  );
  return 0;
}

function tokensOf({
  server_token = '',
  dns_token,
}: Pick<SecurityFile, 'server_token' | 'dns_token'>): readonly api.AclTokenDefinition[] {
  const ofServers = {
    SecretID: server_token,
    Description: 'Initial Agent Token',
    Policies: [{ ID: agentPolicy.id }],
  };
  if (dns_token === undefined) return [ofServers];
  const TemplatedPolicies = [{ TemplateName: 'builtin/dns' }];
  return [ofServers, { SecretID: dns_token, Description: 'Initial DNS Token', TemplatedPolicies }];
}
