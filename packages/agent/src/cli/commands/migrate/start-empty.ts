import { AgentError } from '../../../errors.js';
import { isAwaitingImport } from '../../../features/operations/snapshots/import/awaited.js';
import { serverFlags } from '../../client-flags.js';
import type { CliCommand } from '../../command.js';
import { confirmFlags, isConfirmed } from '../../confirm.js';
import { endWait, readTarget } from '../snapshot/import-target.js';

/** `migrate start-empty`. */
export const migrateStartEmpty: CliCommand = {
  usage: '[options]',
  help: "Lets a datacenter that waits for Consul's data answer without it. A new datacenter waits if its servers start on Consul's data directories or with -await-import. Needs acl:write.",
  flags: [...serverFlags, ...confirmFlags],
  async run(context) {
    const { flags, positionals, say } = context;
    if (positionals.length > 0)
      throw new AgentError('INVALID_USAGE', 'This command takes no argument');
    const { state, datacenter } = await readTarget(context, undefined);
    const wasWaiting = isAwaitingImport(state) === true;
    if (wasWaiting) {
      const plan = `${datacenter} will tell its callers that Consul's services and keys do not exist.`;
      if (!(await isConfirmed(context, [plan]))) return 2;
      await endWait(context, datacenter);
    }
    if (flags.text('format') === 'json') say(JSON.stringify({ WasWaiting: wasWaiting }));
    else
      say(
        wasWaiting
          ? `${datacenter} answers with the data that it has.`
          : `${datacenter} waits for no import.`,
      );
    return 0;
  },
};
