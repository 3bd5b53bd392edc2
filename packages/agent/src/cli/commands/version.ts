import { versions } from 'node:process';
import { valueFlags } from '@konsul/runtime/command-line/internal';
import { VERSION } from '../../version.js';
import { refuseMore } from '../attempt.js';
import type { CliCommand } from '../command.js';
import { PRODUCT_NAME } from '../product.js';

/** Versions of Serf's gossip protocol, by Consul's numbers. */
const PROTOCOL = { Default: 2, Min: 2, Max: 3 };

/** `version`. Source: Consul's command of that name. */
export const version: CliCommand = {
  usage: '[options]',
  help: 'Prints the version, and that of the Node that runs the command.',
  flags: valueFlags({ format: 'pretty or json.' }),
  async run({ flags, positionals, say, complain }) {
    refuseMore(positionals, 0);
    const format = flags.text('format') ?? 'pretty';
    if (format === 'json') {
      const [Version = '', Prerelease = ''] = VERSION.split('-');
      const fields = {
        Version,
        Revision: '',
        Prerelease,
        RPC: PROTOCOL,
        NodeVersion: versions.node,
      };
      say(JSON.stringify(fields, undefined, 4));
      return 0;
    }
    if (format !== 'pretty') {
      complain(`Invalid format, valid formats are {pretty|json}, got ${format}`);
      return 1;
    }
    const { Default, Min, Max } = PROTOCOL;
    say(`${PRODUCT_NAME} v${VERSION}`);
    say(
      `Protocol ${Default} spoken by default, understands ${Min} to ${Max} (agent will automatically use protocol >${Default} when speaking to compatible agents)`,
    );
    // Last, and without a "v": scripts find Konsul's version by its line or by that letter.
    say(`Node ${versions.node}`);
    return 0;
  },
};
