import { randomUUID } from 'node:crypto';
import { valueFlags } from '@konsul/runtime/command-line/internal';
import { parseGoDurationMs } from '@konsul/runtime/internal';
import { AgentError } from '../../../errors.js';
import { attempt } from '../../attempt.js';
import { clientFlags } from '../../client-flags.js';
import type { CliCommand } from '../../command.js';
import { openDatacenterFiles } from '../secure/operator-files.js';

export const machineReplaceSecret: CliCommand = {
  usage: '[options] FILE...',
  help: "Makes a new enrolment secret, writes it into these security files, and gives it to the servers of the files' datacenter. Without -keep-former, all old secrets become invalid at once, whichever file a server has. Enrolled machines keep running, and need no new file until they lose their data. Name the servers' file, too: its secret applies again if the datacenter loses its data.",
  flags: [
    ...clientFlags,
    ...valueFlags({
      'keep-former':
        'Time for which machines can still enrol with the old secret, such as 24h: until your images have the new file. Never use it for a stolen secret.',
    }),
  ],
  async run({ client, host, flags, positionals, say }) {
    const kept = flags.text('keep-former');
    if (kept !== undefined && (parseGoDurationMs(kept) ?? 0) <= 0)
      refuse(`-keep-former must be a duration above 0, such as 24h, got ${JSON.stringify(kept)}`);
    const files = openDatacenterFiles(host, positionals);
    const datacenters = [...new Set(files.map(({ file }) => file.datacenter ?? ''))];
    const [dc = ''] = datacenters;
    if (datacenters.length > 1)
      refuse(`The files are of ${datacenters.join(' and ')}; each has a secret of its own`);
    if (!files.some(({ file }) => file.role === 'client'))
      refuse('Name the client file, too: new machines need the new secret');
    const secret = randomUUID();
    const call = client.call('PUT /v1/operator/machines/secret', {
      body: { Secret: secret, ...(kept !== undefined && { KeepFormer: kept }) },
      query: { dc },
    });
    await attempt('Error replacing the enrolment secret', call);
    say(`==> Replaced the enrolment secret of ${dc}`);
    for (const { path, change } of files) {
      const words = `Error writing ${path}, so it has the old secret; run this command again`;
      await attempt(words, change({ enrolment_secret: secret }));
      say(`==> Updated ${path}`);
    }
    const when = kept === undefined ? '' : ` in ${kept}, when the old secret expires`;
    say(`Enrolled machines keep running. New and rebuilt ones need the new client file${when}.`);
    return 0;
  },
};

function refuse(detail: string): never {
  throw new AgentError('INVALID_USAGE', detail);
}
