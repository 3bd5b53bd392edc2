import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

/**
 * Like `withRealHub`, but on virtual time, with one checkout and without TLS. `bytes` counts only
 * the payload.
 */
export async function withSimulatedHub({ checkout, spokeCount, delayMs, ...more }, use) {
  const entry = pathToFileURL(join(checkout, 'packages/agent/dist/testing.js'));
  const { simulateFederation } = await import(entry.href);
  const datacenters = Array.from({ length: spokeCount + 1 }, (_, at) => `dc${at + 1}`);
  const carried = new Map();
  const observeNetwork = ({ type, from, to, bytes }) => {
    if (!type.endsWith('delivered')) return;
    const ends = [from, to].map(({ host }) => `dc${host.split('.')[1]}`);
    if (ends[0] === ends[1] || ends.includes('dc0')) return;
    for (const end of ends) carried.set(end, (carried.get(end) ?? 0) + bytes.length);
  };
  let log = '';
  const federation = await simulateFederation({
    seed: 1,
    datacenters,
    topology: 'hub',
    latency: { type: 'uniform', minMs: delayMs * 0.9, maxMs: delayMs * 1.1 },
    world: { observeNetwork, tracesNetwork: false },
    onLog: (_, line) => {
      log += `${line}\n`;
    },
    ...more,
  });
  const { world, namesIn } = federation;
  const [hub, spokes] = [namesIn('dc1'), namesIn(...datacenters.slice(1))];
  const controls = {
    federation,
    request: (name, method, path, body) => federation.agent(name).request(method, path, { body }),
    resolve: (name, question) => federation.agent(name).resolve(question),
    nowMs: () => world.clock.nowMs(),
    sleep: federation.sleep,
    log: () => log,
    limit(kbitPerS) {
      world.degrade({ bandwidthBytesPerMs: kbitPerS / 8 }, { from: hub, to: spokes });
      world.degrade({ bandwidthBytesPerMs: kbitPerS / 8 }, { from: spokes, to: hub });
    },
    bytes: (name) => carried.get(name) ?? 0,
  };
  return await federation.run(() => use(controls), 7_200_000);
}
