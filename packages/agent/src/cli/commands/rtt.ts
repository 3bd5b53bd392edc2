import type * as api from '@konsul/client/api';
import { booleanFlags } from '@konsul/runtime/command-line/internal';
import { AgentError } from '../../errors.js';
import type { NetworkPosition } from '../../features/data/catalog/coordinates.js';
import { estimateRttSeconds } from '../../features/data/catalog/coordinates.js';
import { type Positions, sharedSegment } from '../../features/data/catalog/node-order.js';
import { attempt } from '../attempt.js';
import { clientFlags } from '../client-flags.js';
import type { CliCommand, CommandContext } from '../command.js';
import { memberNames } from '../name-lists.js';

const WORDS = 'Error getting coordinates';

/** `rtt`. Source: Consul's command of that name. */
export const rtt: CliCommand = {
  usage: '[options] NODE [NODE]',
  help: 'Estimates the round-trip time between two nodes by their network coordinates. The second node defaults to this agent.',
  flags: [
    ...clientFlags,
    ...booleanFlags({ wan: 'The nodes are servers of any datacenter, named NAME.DATACENTER.' }),
  ],
  async run(context) {
    const { client, flags, positionals, say, complain } = context;
    const [first] = positionals;
    if (first === undefined || positionals.length > 2) {
      throw new AgentError('INVALID_USAGE', 'One or two node names must be specified');
    }
    const isWan = flags.isOn('wan');
    const second = positionals[1] ?? (await ownName(context, isWan));
    const places = isWan
      ? await positionsInWan(context, [first, second])
      : await positionsInLan(client, [first, second]);
    const missing = [first, second].find((_name, at) => places[at] === undefined);
    const [from, to] = places;
    if (missing !== undefined || from === undefined || to === undefined) {
      context.suggestions.notFound(memberNames(isWan), missing);
      complain(`Could not find a coordinate for node ${JSON.stringify(missing)}`);
      return 1;
    }
    const ms = (estimateRttSeconds(from, to) * 1000).toFixed(3);
    const source = isWan ? 'WAN' : 'LAN';
    say(`Estimated ${first} <-> ${second} rtt: ${ms} ms (using ${source} coordinates)`);
    return 0;
  },
};

type Pair<Item> = readonly [Item, Item];
type Places = Pair<NetworkPosition | undefined>;

async function ownName({ client }: CommandContext, isWan: boolean): Promise<string> {
  const call = client.call('GET /v1/agent/self');
  const { NodeName, Datacenter } = (await attempt('Unable to look up agent info', call)).Config;
  return isWan ? `${NodeName}.${Datacenter}` : NodeName;
}

/**
 * The coordinates of two nodes in a segment that contains both. Coordinates of different segments
 * cannot be compared.
 */
async function positionsInLan(
  client: CommandContext['client'],
  names: Pair<string>,
): Promise<Places> {
  const entries = await attempt(WORDS, client.call('GET /v1/coordinate/nodes'));
  const positionsOf = (name: string): Positions =>
    new Map(
      entries
        .filter((entry) => isSameName(entry.Node, name))
        .map((entry) => [entry.Segment, positionOf(entry)]),
    );
  const [from, to] = [positionsOf(names[0]), positionsOf(names[1])];
  const segment = sharedSegment(from, to);
  return [from.get(segment), to.get(segment)];
}

/**
 * The coordinates of two servers in an area that contains both. Coordinates of different areas
 * cannot be compared.
 */
async function positionsInWan({ client }: CommandContext, names: Pair<string>): Promise<Places> {
  const places = names.map((name) => {
    const at = name.lastIndexOf('.');
    if (at > 0) return { node: name.slice(0, at), datacenter: name.slice(at + 1) };
    const detail = 'Node names must be specified as <node name>.<datacenter> with -wan';
    throw new AgentError('INVALID_USAGE', detail);
  });
  const maps = await attempt(WORDS, client.call('GET /v1/coordinate/datacenters'));
  const positionIn = (area: string, index: number): NetworkPosition | undefined => {
    const map = maps.find(
      (found) =>
        found.AreaID === area && isSameName(found.Datacenter, places[index]?.datacenter ?? ''),
    );
    const entries = map?.Coordinates ?? [];
    const node = places[index]?.node ?? '';
    const entry = entries.find((found) => isSameName(found.Node, node));
    return entry === undefined ? undefined : positionOf(entry);
  };
  const areas = [...new Set(maps.map((map) => map.AreaID))];
  const pairs = areas.map((area): Places => [positionIn(area, 0), positionIn(area, 1)]);
  const both = pairs.find(([from, to]) => from !== undefined && to !== undefined);
  // If only the first node has a coordinate, report the second one as missing.
  return both ?? [pairs.find(([from]) => from !== undefined)?.[0], undefined];
}

function positionOf({
  Coord: { Vec, Error: error, Adjustment, Height },
}: api.CoordinateEntry): NetworkPosition {
  return { vector: Vec, error, adjustment: Adjustment, height: Height };
}

function isSameName(left: string, right: string): boolean {
  return left.toLowerCase() === right.toLowerCase();
}
