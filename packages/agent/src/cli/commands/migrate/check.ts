import { valueFlags } from '@konsul/runtime/command-line';
import { problemsInDirectory } from '../../../agent/check-consul-directory.js';
import { loadAgentConfig } from '../../../agent/load-agent-config.js';
import { isAgentError } from '../../../errors.js';
import { openConsulImage } from '../../../features/operations/snapshots/archive.js';
import { attempt } from '../../attempt.js';
import { serverFlags } from '../../client-flags.js';
import type { CliCommand, CommandContext } from '../../command.js';
import { readFormat } from '../../config-format.js';
import { formatFlag, sayJson, wantsJson } from '../../json-output.js';
import { sourceOf } from '../snapshot/import-plan.js';
import { type Obstacle, obstaclesIn } from './obstacles.js';
import { expectProgram } from './program-of.js';

/** `migrate check`. */
export const migrateCheck: CliCommand = {
  usage: '[options] [FILE_OR_DIRECTORY...]',
  help: 'Reads a running Consul over HTTP, and the configuration files and the data directory of one of its agents, and lists everything that would not work with Konsul: Envoy, peers, namespaces, auth methods, keys of the configuration, checks that cannot run, and data that the import would leave out. Changes nothing. Needs a management token of Consul. Exits with 1 if it finds a problem.',
  flags: [
    ...serverFlags,
    ...formatFlag,
    ...valueFlags({
      'config-format': 'Format of all files, whatever their names: json or hcl.',
      'data-dir':
        "The data directory of this machine's Consul agent. Default: data_dir of the files.",
    }),
  ],
  async run(context) {
    const { client, flags, host, positionals, say } = context;
    const isJson = wantsJson(flags);
    const consul = await expectProgram(client, 'Consul');
    const { body } = await attempt(
      "Error reading Consul's data",
      client.request('GET /v1/snapshot'),
    );
    const source = sourceOf("Consul's snapshot", await openConsulImage(body), host.wallMs());
    const datacenters = await client.call('GET /v1/catalog/datacenters');
    const found = [
      ...(await obstaclesInFiles(context)),
      ...obstaclesIn(source, { ...consul, datacenters }),
    ];
    const textsOf = (isProblem: boolean): readonly string[] =>
      found.filter((one) => one.isProblem === isProblem).map(({ text }) => text);
    const [problems, notes] = [textsOf(true), textsOf(false)];
    if (isJson) {
      sayJson(say, { Version: consul.version, Problems: problems, Notes: notes });
    } else {
      const files = positionals.length === 0 ? 'no configuration files' : positionals.join(', ');
      say(`Checked the data of Consul ${consul.version}, and ${files}.`);
      for (const problem of problems) say(`Problem: ${problem}`);
      for (const note of notes) say(`Note: ${note}`);
      say(problems.length === 0 ? 'No problem was found.' : `Problems: ${problems.length}`);
    }
    return problems.length === 0 ? 0 : 1;
  },
};

const asProblem = (text: string): Obstacle => ({ isProblem: true, text });

async function obstaclesInFiles({
  flags,
  host,
  positionals: paths,
}: CommandContext): Promise<readonly Obstacle[]> {
  const given = flags.text('data-dir');
  if (paths.length === 0) {
    if (given === undefined) return [];
    const settings = { nodeName: '', enableScriptChecks: true, enableLocalScriptChecks: true };
    const text = 'Script checks are taken as allowed, since no configuration file was given';
    return [
      ...problemsInDirectory(given, settings, host.configHost).map(asProblem),
      { isProblem: false, text },
    ];
  }
  const format = readFormat(flags.text('config-format'));
  try {
    const agentFlags = new Map(given === undefined ? [] : [['data-dir', [given]]]);
    const sources = { paths, flags: agentFlags, ...(format === undefined ? {} : { format }) };
    const options = { host: host.configHost, preparesDataDirectory: false };
    const config = await loadAgentConfig(sources, options);
    const directory = given ?? config.consulDirectory;
    const notes = config.warnings.map((text) => ({ isProblem: false, text }));
    if (directory !== undefined) {
      return [...problemsInDirectory(directory, config, host.configHost).map(asProblem), ...notes];
    }
    const text = `Services and checks that were registered over the API are not checked, since data_dir "${config.dataDirectory}" is unreadable or not Consul's; run this as Consul's user, or give -data-dir`;
    return [{ isProblem: false, text }, ...notes];
  } catch (error) {
    if (!isAgentError(error, 'INVALID_CONFIG')) throw error;
    return error.detail.split('\n').map(asProblem);
  }
}
