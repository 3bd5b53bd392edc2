import { type FlagSpec, listFlags, valueFlags } from '@konsul/runtime/command-line/internal';
import type { ConfiguredService, ConfiguredServiceAddress } from '../../../config/definitions.js';
import { fieldsOf } from '../../../config/plain-fields.js';
import { serviceFields } from '../../../config/service-fields.js';
import { AgentError } from '../../../errors.js';
import { attempt } from '../../attempt.js';
import { serverFlags } from '../../client-flags.js';
import type { CliCommand, CommandContext } from '../../command.js';
import { registrationOf, servicesOfFiles } from './service-files.js';

/** The simple fields of a service that can be set by a flag. Each flag's value is a string. */
const plainOptions = fieldsOf(serviceFields).filter(({ option }) => option !== undefined);

/** Flags that describe a service, so that no file is needed. */
const describingFlags: readonly FlagSpec[] = [
  ...valueFlags({
    address: 'Address of the service. Default: the address of the node.',
    id: 'Id of the service, unique on this machine. Default: the name.',
    kind: 'Kind of proxy or gateway; none for an ordinary service.',
    name: 'Name of the service.',
    port: 'Port of the service.',
    ...Object.fromEntries(plainOptions.map(({ option, meaning }) => [option, meaning])),
  }),
  ...listFlags({
    meta: 'key=value to show in the catalog; may be repeated.',
    tag: 'Tag; may be repeated.',
    'tagged-address': 'NAME=ADDRESS:PORT, such as wan=203.0.113.7:80; may be repeated.',
  }),
];

/** `services register`. Source: Consul's command of that name. */
export const servicesRegister: CliCommand = {
  usage: '[options] [FILE_OR_DIRECTORY...]',
  help: 'Registers services with the agent: those that the given files and directories define, or one that the flags describe. They stay until they are deregistered.',
  flags: [...serverFlags, ...describingFlags],
  async run(context) {
    const { client, flags, host, positionals, say } = context;
    const isNamed = flags.text('name') !== undefined;
    const described = describingFlags.find(({ name }) => flags.text(name) !== undefined)?.name;
    if (!isNamed && described !== undefined) {
      const detail = `-${described} describes a service: give its -name, too`;
      throw new AgentError('INVALID_USAGE', detail);
    }
    if (!isNamed && positionals.length === 0) {
      const detail = 'Service registration requires at least one argument or flags.';
      throw new AgentError('INVALID_USAGE', detail);
    }
    if (isNamed && positionals.length > 0) {
      throw new AgentError('INVALID_USAGE', 'Service registration takes files or -name, not both.');
    }
    const services = isNamed ? [describedBy(context)] : await servicesOfFiles(positionals, host);
    for (const service of services) {
      await refuseOtherDatacenter(context, service);
      const body = registrationOf(service);
      const call = client.call('PUT /v1/agent/service/register', { body });
      await attempt(`Error registering service ${JSON.stringify(service.name)}`, call);
      say(`Registered service: ${service.name}`);
    }
    return 0;
  },
};

/** A file may name the datacenter of its service. The API has no field for it. */
async function refuseOtherDatacenter(
  { client }: CommandContext,
  { name, datacenter }: ConfiguredService,
): Promise<void> {
  if (datacenter === undefined) return;
  const words = `Error comparing the datacenter of service ${JSON.stringify(name)} with the agent's`;
  const own = (await attempt(words, client.call('GET /v1/agent/self'))).Config.Datacenter;
  if (datacenter.toLowerCase() === own) return;
  const detail = `Service ${JSON.stringify(name)} belongs to the datacenter of the agent, "${own}", not to "${datacenter}"`;
  throw new AgentError('INVALID_CONFIG', detail);
}

function describedBy({ flags }: CommandContext): ConfiguredService {
  const texts = { id: 'id', address: 'address', kind: 'kind' };
  const port = flags.text('port');
  if (port !== undefined && !/^\d{1,5}$/.test(port)) {
    throw new AgentError('INVALID_USAGE', `-port must be a port, not ${JSON.stringify(port)}`);
  }
  const plain = plainOptions.map(({ name, option = '' }) => [name, option] as const);
  const given = [...Object.entries(texts), ...plain].flatMap(([field, flag]) => {
    const text = flags.text(flag);
    return text === undefined ? [] : [[field, text] as const];
  });
  return {
    ...Object.fromEntries(given),
    name: flags.text('name') ?? '',
    ...(port === undefined ? {} : { port: Number(port) }),
    tags: flags.list('tag'),
    meta: Object.fromEntries(flags.list('meta').map((text) => pairOf(text, 'meta'))),
    taggedAddresses: Object.fromEntries(
      flags.list('tagged-address').map((text) => {
        const [name, address] = pairOf(text, 'tagged-address');
        return [name, addressOf(address)] as const;
      }),
    ),
  };
}

function pairOf(text: string, flag: string): readonly [string, string] {
  const at = text.indexOf('=');
  if (at > 0) return [text.slice(0, at), text.slice(at + 1)];
  throw new AgentError('INVALID_USAGE', `-${flag} must be key=value, not ${JSON.stringify(text)}`);
}

/** Reads `ADDRESS`, `ADDRESS:PORT` or `[ADDRESS]:PORT`. */
function addressOf(text: string): ConfiguredServiceAddress {
  const parts = /^(?:\[(?<inBrackets>[^\]]+)\]|(?<plain>[^:]+)):(?<port>\d{1,5})$/.exec(
    text,
  )?.groups;
  if (parts === undefined) return { address: text };
  return { address: parts['inBrackets'] ?? parts['plain'] ?? '', port: Number(parts['port']) };
}
