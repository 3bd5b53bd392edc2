import { applyFaultPlan, type DeploymentPlan, deploymentPlans, World } from '@konsul/simulation';
import * as fc from 'fast-check';

/** A client greets its server every second. @returns whether only the server gets the last greeting. */
async function reachesServer(plan: DeploymentPlan, resolves: 'once' | 'always'): Promise<boolean> {
  const world = new World({ seed: 1 });
  world.dns.set('server.example', ['server']);
  const greeted: string[] = [];
  for (const name of ['server', 'stranger']) {
    world.addNode(name, (node) => void node.openDatagrams(7000, () => greeted.push(name)));
  }
  world.addNode('client', async ({ clock, lookup, openDatagrams }) => {
    const send = openDatagrams(7000, () => undefined);
    let host: string | undefined;
    for (;;) {
      if (host === undefined || resolves === 'always') {
        [host] = await lookup('server.example').catch(() => []);
      }
      if (host !== undefined) send({ host, port: 7000 }, Uint8Array.of(1));
      await new Promise<void>((resolve) => clock.schedule(clock.nowMs() + 1000, resolve));
    }
  });
  await world.runAsync(applyFaultPlan(world, plan) + 2000);
  greeted.length = 0;
  await world.runForAsync(2000);
  return greeted.at(-1) === 'server';
}

const plans = deploymentPlans(fc, {
  nodes: ['server', 'client'],
  strangers: ['stranger'],
  dnsNames: ['server.example'],
  durationMs: 10_000,
});
const property = (resolves: 'once' | 'always') =>
  fc.property(plans, (plan) => reachesServer(plan, resolves));

const failure = await fc.assert(property('once'), { seed: 1 }).catch((error: Error) => error);
if (failure === undefined) throw new Error('a client that resolves once must lose its server');
console.log(`a client that resolves once loses its server: ${failure.message}`);
await fc.assert(property('always'), { seed: 1, numRuns: 30 });
