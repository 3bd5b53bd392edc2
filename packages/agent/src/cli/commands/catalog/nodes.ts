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
import { serviceNames } from '../../name-lists.js';
import { sortedEntries } from '../../sorted-entries.js';
import { nodeMetaQuery } from './node-meta.js';

const SHORT_ID_LENGTH = 8;

type ListedNode = api.Node | api.CatalogService;

/** `catalog nodes`. Source: Consul's command of that name. */
export const catalogNodes: CliCommand = {
  usage: '[options]',
  help: 'Lists all nodes of a datacenter.',
  flags: [
    ...serverFlags,
    ...formatFlag,
    ...booleanFlags({ detailed: 'Show ids in full, tagged addresses and meta.' }),
    ...listFlags({ 'node-meta': 'Only nodes with this key=value.' }),
    ...valueFlags({
      filter: 'Filter expression that nodes must match.',
      near: 'Sort by round-trip time from this node; _agent means the node of the agent.',
      service: 'Only nodes with this service.',
    }),
  ],
  async run({ client, flags, positionals, suggestions, say, complain }) {
    refuseMore(positionals, 0);
    const isJson = wantsJson(flags);
    const service = flags.text('service');
    const query = {
      near: flags.text('near'),
      filter: flags.text('filter'),
      'node-meta': nodeMetaQuery(flags),
    };
    const nodes = await attempt<readonly ListedNode[]>(
      'Error listing nodes',
      service === undefined
        ? client.call('GET /v1/catalog/nodes', { query })
        : client.call('GET /v1/catalog/service/*name', { params: { name: service }, query }),
    );
    if (nodes.length === 0) suggestions.notFound(serviceNames, service);
    if (isJson) return sayJson(say, nodes);
    if (nodes.length === 0) {
      complain('No nodes match the given query - try expanding your search.');
      return 0;
    }
    const isDetailed = flags.isOn('detailed');
    const head = [
      'Node',
      'ID',
      'Address',
      'DC',
      ...(isDetailed ? ['TaggedAddresses', 'Meta'] : []),
    ];
    say(formatTable([head, ...nodes.map((node) => row(node, isDetailed))]));
    return 0;
  },
};

function row(node: ListedNode, isDetailed: boolean): string[] {
  const id = isDetailed ? node.ID : node.ID.slice(0, SHORT_ID_LENGTH);
  const columns = [node.Node, id, node.Address, node.Datacenter];
  if (!isDetailed) return columns;
  const meta = 'ServiceID' in node ? node.NodeMeta : node.Meta;
  return [...columns, pairs(node.TaggedAddresses), pairs(meta)];
}

function pairs(map: api.TextMap | null): string {
  return sortedEntries(map)
    .map(([key, value]) => `${key}=${value}`)
    .join(', ');
}
