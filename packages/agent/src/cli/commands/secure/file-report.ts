import type { SecurityFile } from '../../../config/security-file-fields.js';
import type { CommandContext } from '../../command.js';
import { type ChosenRoot, fileNameOf, ROOT_FILE } from './operator-files.js';

/** Says where each new file belongs, and what the files allow. They differ only in their datacenters. */
export function sayFiles(
  say: CommandContext['say'],
  { isNew }: ChosenRoot,
  servers: readonly SecurityFile[],
): void {
  say(
    isNew
      ? `==> Saved ${ROOT_FILE}: for no agent. It signs for every datacenter; keep it safe, for renewals and further datacenters`
      : `==> Using ${ROOT_FILE}`,
  );
  for (const { datacenter = '' } of servers) {
    say(`==> Saved ${fileNameOf(datacenter, 'server')}: only for the servers of ${datacenter}`);
    say(`==> Saved ${fileNameOf(datacenter, 'client')}: for the client agents of ${datacenter}`);
  }
  const [first] = servers;
  if (first === undefined) return;
  const { datacenter = '', primary_datacenter: primary, services = [], dns_token } = first;
  const example = `security_file = "/etc/konsul/${fileNameOf(datacenter, 'server')}"`;
  say(`Give each agent its file, for example by ${example}, or with -security-file.`);
  if (primary !== undefined) {
    say(`The servers share the tokens and the WAN key of the federation of ${primary}.`);
  }
  const place = primary === undefined ? 'its datacenter' : 'the federation';
  say(
    dns_token === undefined
      ? 'DNS is closed: the files have no token for it, so it finds only what acl.tokens.dns or acl.tokens.default may read.'
      : `DNS is open: everybody who reaches the DNS port of an agent, or has a client file, can read the nodes, services and prepared queries of ${place}. -no-dns leaves it closed.`,
  );
  say(
    services.length === 0
      ? 'A machine needs a further token to register a service. To allow a service without one, run: konsul machine services add NAME'
      : `Every machine may register these services on its own node: ${services.join(', ')}.`,
  );
}
