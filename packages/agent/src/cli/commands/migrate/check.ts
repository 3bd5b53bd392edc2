import { valueFlags } from '@konsul/runtime/command-line/internal';
import { isAgentError } from '../../../errors.js';
import { openConsulImage } from '../../../features/operations/snapshots/archive.js';
import { attempt } from '../../attempt.js';
import { serverFlags } from '../../client-flags.js';
import type { CliCommand, CommandContext } from '../../command.js';
import { formatFlag, sayJson, wantsJson } from '../../json-output.js';
import { oneLine } from '../../printable.js';
import { type Source, sourceOf } from '../snapshot/import-plan.js';
import { agentTokenObstacles, GlobalKeys } from './federation-obstacles.js';
import { checkFiles } from './file-obstacles.js';
import { type Obstacle, obstaclesIn } from './obstacles.js';
import { type AgentFacts, expectProgram } from './program-of.js';

/** `migrate check`. */
export const migrateCheck: CliCommand = {
  usage: '[options] [FILE_OR_DIRECTORY...]',
  help: 'Reads all datacenters of a running Consul over HTTP, or the one of -datacenter, and the configuration files and the data directory of one of its agents. Lists everything that would not work with Konsul: Envoy as a gateway, settings that no proxy acts on, peers, namespaces, auth methods, keys of the configuration, checks that cannot run, and data that the import would leave out. Prints the order in which to move the datacenters. Changes nothing. Needs a management token of Consul. Exits with 1 if it finds a problem.',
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
    const { client, flags, positionals, say } = context;
    const isJson = wantsJson(flags);
    const consul = await expectProgram(client, 'Consul');
    const all = await client.call('GET /v1/catalog/datacenters');
    // Secondaries need the primary's tokens, so it moves first.
    const rank = (name: string): number => (name === consul.primary ? 0 : 1);
    const order = [...all].sort((one, other) => rank(one) - rank(other) || (one < other ? -1 : 1));
    const only = flags.text('datacenter');
    const checked = only === undefined ? order : [only];
    const files = await checkFiles(context);
    const found = [...files.obstacles];
    const globalKeys = new GlobalKeys();
    const seen = new Set<string>();
    for (const datacenter of checked) {
      const data = await checkDatacenter(context, datacenter, { ...consul, globalKeys });
      if (data.state !== undefined && files.server?.datacenter === datacenter) {
        found.push(...agentTokenObstacles(data.state, files.server));
      }
      for (const { isProblem, text, isCopied } of data.obstacles) {
        if (isCopied === true && seen.has(text)) continue;
        seen.add(text);
        found.push({ isProblem, text: order.length > 1 ? `${datacenter}: ${text}` : text });
      }
    }
    const textsOf = (isProblem: boolean): readonly string[] =>
      found.filter((one) => one.isProblem === isProblem).map(({ text }) => text);
    const [problems, notes] = [textsOf(true), textsOf(false)];
    if (isJson) {
      sayJson(say, { Version: consul.version, Problems: problems, Notes: notes, Order: order });
    } else {
      const paths = positionals.length === 0 ? 'no configuration files' : positionals.join(', ');
      const where = order.length > 1 ? ` in ${checked.join(', ')}` : '';
      say(`Checked the data of Consul ${consul.version}${where}, and ${paths}.`);
      for (const problem of problems) say(`Problem: ${oneLine(problem)}`);
      for (const note of notes) say(`Note: ${oneLine(note)}`);
      if (order.length > 1) say(`Move the datacenters in this order: ${order.join(', ')}`);
      say(problems.length === 0 ? 'No problem was found.' : `Problems: ${problems.length}`);
    }
    return problems.length === 0 ? 0 : 1;
  },
};

async function checkDatacenter(
  context: CommandContext,
  datacenter: string,
  consul: AgentFacts & { readonly globalKeys: GlobalKeys },
): Promise<Partial<ReturnType<typeof obstaclesIn>> & { readonly obstacles: readonly Obstacle[] }> {
  const isPrimary = consul.primary === '' || datacenter === consul.primary;
  try {
    const source = await readSource(context, datacenter);
    const { state, obstacles } = obstaclesIn(source, consul);
    const ofTokens = isPrimary ? [] : await replicationObstacles(context, datacenter);
    const ofKeys = consul.globalKeys.obstaclesIn(source, isPrimary);
    return { state, obstacles: [...obstacles, ...ofKeys, ...ofTokens] };
  } catch (error) {
    if (!isAgentError(error) || datacenter === consul.datacenter) throw error;
    const text = `${error.detail.trim()}. If this datacenter has moved, check the others with -datacenter`;
    return { obstacles: [{ isProblem: true, text }] };
  }
}

async function readSource({ client, host }: CommandContext, dc: string): Promise<Source> {
  const call = client.request('GET /v1/snapshot', { query: { dc } });
  const { body } = await attempt("Error reading Consul's data", call);
  return sourceOf("Consul's snapshot", await openConsulImage(body), host.wallMs());
}

/** A secondary without its own copy of the tokens asks the primary, which will be gone. */
async function replicationObstacles(
  { client }: CommandContext,
  dc: string,
): Promise<readonly Obstacle[]> {
  const call = client.request('GET /v1/acl/replication', { query: { dc }, accepts: [401] });
  const answer = await attempt("Error reading Consul's replication", call);
  if (answer.status === 401) return [];
  const { Running: isRunning, ReplicationType: type } = answer.json();
  if (isRunning && type === 'tokens') return [];
  const text =
    'It does not replicate tokens, so it cannot check them once the primary has moved; set acl.enable_token_replication and acl.tokens.replication on its servers';
  return [{ isProblem: true, text }];
}
