import { randomUUID } from 'node:crypto';
import { AgentError } from '../../../errors.js';
import { attempt } from '../../attempt.js';
import { clientFlags } from '../../client-flags.js';
import type { CliCommand } from '../../command.js';
import { openDatacenterFiles } from '../secure/operator-files.js';

export const machineReplaceSecret: CliCommand = {
  usage: '[options] FILE...',
  help: "Makes a new enrolment secret, writes it into these security files, and gives it to the servers of the files' datacenter. The former secret ends at once, whichever file a server has. Enrolled machines keep running, and need no new file until they lose their data. Name the servers' file, too: its secret counts again if the datacenter loses its data.",
  flags: clientFlags,
  async run({ client, host, positionals, say }) {
    const files = openDatacenterFiles(host, positionals);
    const datacenters = [...new Set(files.map(({ file }) => file.datacenter ?? ''))];
    const [dc = ''] = datacenters;
    if (datacenters.length > 1)
      refuse(`The files are of ${datacenters.join(' and ')}; each has a secret of its own`);
    if (!files.some(({ file }) => file.role === 'client'))
      refuse('Name the client file, too: new machines need the new secret');
    const secret = randomUUID();
    const call = client.call('PUT /v1/operator/machines/secret', {
      body: { Secret: secret },
      query: { dc },
    });
    await attempt('Error replacing the enrolment secret', call);
    say(`==> Replaced the enrolment secret of ${dc}`);
    for (const { path, change } of files) {
      const words = `Error writing ${path}, so it has the former secret; run this command again`;
      await attempt(words, change({ enrolment_secret: secret }));
      say(`==> Updated ${path}`);
    }
    say('Enrolled machines keep running. New and rebuilt ones need the new client file.');
    return 0;
  },
};

function refuse(detail: string): never {
  throw new AgentError('INVALID_USAGE', detail);
}
