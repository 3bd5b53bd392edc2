import { randomUuid, writeFileAtomically } from '@konsul/runtime/internal';
import type { SimulatedFederation } from '../../src/testing/index.js';
import { eraseDisk } from '../support/erase-disk.js';

/** The only server of a datacenter loses its disk, and returns as another cluster. */
export async function rebuild(federation: SimulatedFederation, datacenter: string): Promise<void> {
  const [name = ''] = federation.namesIn(datacenter);
  federation.world.crash(name);
  await startEmpty(federation, name);
  await federation.sleep(10_000);
}

/** Starts an agent that is down with an empty disk and a new id. */
export async function startEmpty({ world }: SimulatedFederation, name: string): Promise<void> {
  const disk = world.disk(name);
  await eraseDisk(disk);
  const { clusterId: _, ...identity } = JSON.parse(
    `${Buffer.from(await disk.readFile('/data/konsul.json'))}`,
  );
  identity.nodeId = randomUuid(world.rng(`node after ${identity.nodeId}`));
  await writeFileAtomically(disk, '/data', 'konsul.json', Buffer.from(JSON.stringify(identity)));
  world.restart(name);
}
