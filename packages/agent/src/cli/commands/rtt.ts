import { booleanFlags } from '@konsul/runtime/command-line';
import { AgentError } from '../../errors.js';
import type { NetworkPosition } from '../../features/data/catalog/coordinates.js';
import { estimateRttSeconds } from '../../features/data/catalog/coordinates.js';
import { type Positions, sharedSegment } from '../../features/data/catalog/node-order.js';
import { view } from '../attempt.js';
import { clientFlags } from '../client-flags.js';
import type { CliCommand, CommandContext } from '../command.js';
import type { JsonView } from '../json-view.js';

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
  const self = await view('Unable to look up agent info', client, { path: 'agent/self' });
  const config = self.field('Config');
  const name = config.field('NodeName').text();
  return isWan ? `${name}.${config.field('Datacenter').text()}` : name;
}

/**
 * The coordinates of two nodes in a segment that contains both. Coordinates of different segments
 * cannot be compared.
 */
async function positionsInLan(
  client: CommandContext['client'],
  names: Pair<string>,
): Promise<Places> {
  const entries = (await view(WORDS, client, { path: 'coordinate/nodes' })).items();
  const positionsOf = (name: string): Positions =>
    new Map(
      entries
        .filter((entry) => isSameName(entry.field('Node').text(), name))
        .map((entry) => [entry.field('Segment').text(), positionOf(entry)]),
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
  const maps = (await view(WORDS, client, { path: 'coordinate/datacenters' })).items();
  const positionIn = (area: string, index: number): NetworkPosition | undefined => {
    const map = maps.find(
      (found) =>
        found.field('AreaID').text() === area &&
        isSameName(found.field('Datacenter').text(), places[index]?.datacenter ?? ''),
    );
    const entries = map?.field('Coordinates').items() ?? [];
    const node = places[index]?.node ?? '';
    const entry = entries.find((found) => isSameName(found.field('Node').text(), node));
    return entry === undefined ? undefined : positionOf(entry);
  };
  const areas = [...new Set(maps.map((map) => map.field('AreaID').text()))];
  const pairs = areas.map((area): Places => [positionIn(area, 0), positionIn(area, 1)]);
  const both = pairs.find(([from, to]) => from !== undefined && to !== undefined);
  // If only the first node has a coordinate, report the second one as missing.
  return both ?? [pairs.find(([from]) => from !== undefined)?.[0], undefined];
}

function positionOf(entry: JsonView): NetworkPosition {
  const coordinate = entry.field('Coord');
  const numberOf = (name: string): number => coordinate.field(name).number() ?? 0;
  return {
    vector: coordinate
      .field('Vec')
      .items()
      .map((item) => item.number() ?? 0),
    error: numberOf('Error'),
    adjustment: numberOf('Adjustment'),
    height: numberOf('Height'),
  };
}

function isSameName(left: string, right: string): boolean {
  return left.toLowerCase() === right.toLowerCase();
}
