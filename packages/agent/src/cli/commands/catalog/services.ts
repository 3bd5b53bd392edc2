import type * as api from '@konsul/client/api';
import {
  booleanFlags,
  formatTable,
  listFlags,
  valueFlags,
} from '@konsul/runtime/command-line/internal';
import { attempt, refuseMore } from '../../attempt.js';
import { serverFlags } from '../../client-flags.js';
import type { CliCommand } from '../../command.js';
import { formatFlag, sayJson, wantsJson } from '../../json-output.js';
import { nodeNames } from '../../name-lists.js';
import { oneLine } from '../../printable.js';
import { sortedEntries } from '../../sorted-entries.js';
import { nodeMetaQuery } from './node-meta.js';

/** `catalog services`. Source: Consul's command of that name. */
export const catalogServices: CliCommand = {
  usage: '[options]',
  help: 'Lists all services of a datacenter.',
  flags: [
    ...serverFlags,
    ...formatFlag,
    ...booleanFlags({ tags: 'Show the tags of each service.' }),
    ...listFlags({ 'node-meta': 'Only services of nodes with this key=value.' }),
    ...valueFlags({ node: 'Only services of this node.' }),
  ],
  async run({ client, flags, positionals, suggestions, say }) {
    refuseMore(positionals, 0);
    const isJson = wantsJson(flags);
    const node = flags.text('node');
    const query = { 'node-meta': nodeMetaQuery(flags) };
    const services = await attempt(
      'Error listing services',
      node === undefined
        ? client.call('GET /v1/catalog/services', { query }).then(sortedEntries)
        : client
            .call('GET /v1/catalog/node/*name', { params: { name: node } })
            .then(servicesOfNode),
    );
    if (services.length === 0) suggestions.notFound(nodeNames, node);
    const tagged = services.map(([name, tags]) => [name, [...new Set(tags)].sort()] as const);
    if (isJson) return sayJson(say, Object.fromEntries(tagged));
    if (services.length === 0) {
      say('No services match the given query - try expanding your search.');
      return 0;
    }
    if (!flags.isOn('tags')) for (const [name] of services) say(oneLine(name));
    else say(formatTable(tagged.map(([name, tags]) => [name, tags.join(',')])));
    return 0;
  },
};

/** The name of a service, and the tags of its instances. */
type TaggedName = readonly [name: string, tags: readonly string[]];

function servicesOfNode(node: api.CatalogNode | null): readonly TaggedName[] {
  const tagsByName = new Map<string, string[]>();
  for (const { Service: name, Tags } of Object.values(node?.Services ?? {})) {
    const tags = tagsByName.get(name) ?? [];
    tags.push(...(Tags ?? []));
    tagsByName.set(name, tags);
  }
  return [...tagsByName].sort(([a], [b]) => (a < b ? -1 : 1));
}
