import type { FederationOptions } from '../../src/testing/index.js';
import { inFederation } from '../federation/simulated-calls.js';
import { eraseDisk } from '../support/erase-disk.js';
import { type Elected, electedOf } from './elected-federation.js';

/** Destroys the data of a datacenter. @returns a function that starts it, and waits for its leader. */
export async function destroy(scenario: Elected, name: string): Promise<() => Promise<void>> {
  const { federation, crash, until, at } = scenario;
  const restart = crash(name);
  for (const server of federation.namesIn(name)) await eraseDisk(federation.world.disk(server));
  return async () => {
    restart();
    await federation.sleep(1000);
    await until(async () => (await at(name).ask('GET status/leader')).text.includes(':'));
  };
}

/** Runs a test in linked datacenters that start without data, and that no operator federates. */
export function withoutFederation(
  options: Partial<FederationOptions>,
  play: (scenario: Elected) => Promise<void>,
): Promise<void> {
  return inFederation({ acl: false, ...options }, async (plain) => {
    const scenario = electedOf(plain);
    const starts = [];
    for (const name of plain.federation.datacenters) starts.push(await destroy(scenario, name));
    await Promise.all(starts.map((start) => start()));
    await play(scenario);
  });
}
