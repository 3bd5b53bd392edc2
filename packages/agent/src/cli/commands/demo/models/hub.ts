import type { DemoModel } from '../demo-model.js';
import { httpAddressOf } from '../places.js';
import type { CommandLineResult, DemoStage } from '../stage.js';
import { parseTable } from '../table-text.js';
import { type DemoNode, datacenter } from '../topology.js';

const SPOKES = ['shop', 'billing', 'partner'];
const nodes = ['hub', ...SPOKES].flatMap((name) => datacenter(name, 1));
const [hubNode, shopNode] = nodes as [DemoNode, DemoNode];

/**
 * A demo of datacenters that reach each other only through a hub, which decides which calls it
 * relays.
 */
export const hub: DemoModel = {
  topology: { nodes, hasWanPool: false, segments: [] },
  opening: 'A hub and three other datacenters are started, with a server each',
  steps: [
    {
      title: 'Each datacenter is connected to the hub, and to nobody else',
      expectation: 'the hub knows the servers of all',
      agents: nodes,
      async run(stage) {
        const { address, ports } = stage.cluster.places(hubNode);
        const joinFlag = `-retry-join=${address}:${ports.server}`;
        for (const spoke of SPOKES) {
          await stage.konsul('hub', 'operator', 'area', 'create', `-peer-datacenter=${spoke}`);
          await stage.konsul(spoke, 'operator', 'area', 'create', '-peer-datacenter=hub', joinFlag);
        }
        const areLinked = await stage.until(async () => {
          const { text } = await stage.ask(hubNode, 'operator', 'area', 'members');
          const alive = parseTable(text).filter((member) => member['Status'] === 'alive');
          return alive.length === 2 * SPOKES.length ? true : undefined;
        });
        const { text } = await stage.konsul('hub', 'operator', 'area', 'members');
        return { holds: areLinked === true, saw: text };
      },
    },
    {
      title: 'Everybody reaches the hub. The others do not reach each other',
      expectation: 'shop reads from hub, and has no path to billing',
      agents: nodes,
      async run(stage) {
        await stage.konsul('hub', 'kv', 'put', 'motd', 'welcome');
        await stage.konsul('billing', 'kv', 'put', 'vat', '19');
        const near = await read(stage, 'shop', 'hub', 'motd');
        const far = await read(stage, 'shop', 'billing', 'vat');
        return {
          holds: near.text === 'welcome' && isRefused(far),
          saw: `${near.text}; ${far.text}`,
        };
      },
    },
    {
      title: 'The hub lets shop and billing reach each other',
      expectation: 'shop reads from billing, through the hub',
      agents: nodes,
      async run(stage) {
        const update = ['operator', 'area', 'update'];
        await stage.konsul('hub', ...update, '-peer-datacenter=shop', '-relay-to=billing');
        await stage.konsul('hub', ...update, '-peer-datacenter=billing', '-relay-to=shop');
        await stage.until(async () => {
          const answer = await stage.ask(shopNode, 'kv', 'get', '-datacenter=billing', 'vat');
          return answer.exitCode === 0 ? true : undefined;
        });
        const { text } = await read(stage, 'shop', 'billing', 'vat');
        const path = '/v1/kv/vat?dc=billing';
        const { headers } = await stage.http(shopNode, path);
        const route = `X-Konsul-Route: ${headers.get('X-Konsul-Route')}`;
        const url = `${stage.httpAddressOf(shopNode)}${path}`;
        stage.show('shop', `curl --silent --include '${url}' | grep Route`, route);
        return { holds: text === '19' && route.endsWith(' hub billing'), saw: `${text}; ${route}` };
      },
    },
    {
      title: 'The hub allows partner nothing',
      expectation: 'partner reaches the hub alone, and nobody reaches partner',
      agents: nodes,
      async run(stage) {
        const near = await read(stage, 'partner', 'hub', 'motd');
        const out = await read(stage, 'partner', 'billing', 'vat');
        const back = await read(stage, 'shop', 'partner', 'vat');
        return {
          holds: near.text === 'welcome' && isRefused(out) && isRefused(back),
          saw: `${near.text}; ${out.text}; ${back.text}`,
        };
      },
    },
  ],
  commandsToTry({ places }, program) {
    const here = `-http-addr=${httpAddressOf(places(hubNode))}`;
    return [
      `${program} operator area list ${here}`,
      `${program} operator area update ${here} -peer-datacenter=partner -relay-to=billing`,
      `curl ${httpAddressOf(places(shopNode))}/v1/operator/reach`,
    ];
  },
};

/** Reads a key of another datacenter, and shows the command and its output. */
function read(stage: DemoStage, from: string, to: string, key: string): Promise<CommandLineResult> {
  return stage.konsul(from, 'kv', 'get', `-datacenter=${to}`, key);
}

function isRefused({ exitCode, text }: CommandLineResult): boolean {
  return exitCode === 1 && text.includes('No path to datacenter');
}
