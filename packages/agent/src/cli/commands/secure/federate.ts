import { valueFlags } from '@konsul/runtime/command-line/internal';
import type { CliCommand } from '../../command.js';
import { secretsOf } from './datacenter-files.js';
import { readPrimary, refuse } from './file-options.js';
import { openDatacenterFiles, openPrimaryFile } from './operator-files.js';

/** `secure federate`. Not a command of Consul, which has no such files. */
export const secureFederate: CliCommand = {
  usage: '-primary=DATACENTER FILE...',
  help: "Changes the server files of datacenters that were written without -primary into those of members of a federation. Each gets the name of the primary, and the tokens of its server file, which must be in the current directory. They replace its own. Members can read and change each other's data, so never name the file of a tenant. The command calls no agent.",
  flags: valueFlags({ primary: 'The primary datacenter of the federation.' }),
  async run({ host, flags, positionals, say }) {
    const primary = readPrimary(flags) ?? refuse('-primary is missing');
    const files = openDatacenterFiles(host, positionals);
    const source = await openPrimaryFile(host, primary);
    for (const { path, file } of files) {
      if (file.role !== 'server')
        refuse(`${path} is for client agents, whose files stay as they are`);
      if (!file.roots.some((root) => source.file.roots.includes(root))) {
        refuse(`${path} and ${source.path} have no root in common`);
      }
      const isMember = (file.primary_datacenter ?? primary) !== primary;
      if (isMember && file.server_token !== source.file.server_token) {
        refuse(
          `${path} is for a member of the federation of ${file.primary_datacenter}, whose tokens it would lose; nothing was written`,
        );
      }
    }
    for (const { path, file, change } of files) {
      const secrets = secretsOf(source.file, { hasDns: file.dns_token !== undefined });
      // The running servers have stored their WAN key, and a further one must find them with it.
      const { wan_gossip_key } = file;
      await change({ ...secrets, wan_gossip_key, primary_datacenter: primary });
      say(`==> Saved ${path} for a member of the federation of ${primary}`);
      if (file.management_token !== secrets.management_token) {
        say(
          `${path} no longer holds its own bootstrap token. Keep a copy of the file that its servers have until they have joined: if the join fails, only that token works there.`,
        );
      }
      if (file.dns_token !== undefined && secrets.dns_token === undefined) {
        say(`${path} has lost its token for DNS, because ${source.path} has none.`);
      }
    }
    say('Copy the files to their servers, and restart these one by one.');
    return 0;
  },
};
