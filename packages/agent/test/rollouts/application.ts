import { checkTable } from '../../src/features/catalog/table.js';
import { tableKey } from '../../src/store/byte-string.js';
import { treeOf } from '../../src/store/state.js';
import { deregister, register } from './requests.js';
import type { Site } from './site.js';
import type { World } from './world.js';

/**
 * The ways in which a bad value breaks a service:
 *
 * - `check`: its check becomes critical.
 * - `silent`: the same, but the check has no output.
 * - `vanish`: the instance deregisters itself.
 * - `restart`: the instance comes back with a new check that never passes.
 * - `node`: the whole machine fails.
 */
export const FAULTS = ['check', 'vanish', 'node', 'silent', 'restart'] as const;
export type Fault = (typeof FAULTS)[number];

export interface ApplicationOptions {
  /** The name of the service, and of its node. */
  readonly service: string;
  readonly fault: Fault;
  /** Time from a change of the value to its effect on the service. */
  readonly delayMs: number;
  /** Whether the datacenter serves the bad value. */
  readonly isBad: (site: Site) => boolean;
}

/**
 * Runs a service in a datacenter. The service is broken for as long as the datacenter serves a bad
 * value.
 */
export async function runApplication(
  world: World,
  site: Site,
  { service, fault, delayMs, isBad }: ApplicationOptions,
): Promise<void> {
  const own = { node: service, service };
  const machine = { node: service, service: '', checkId: 'serfHealth' };
  const passing = [`${service}-check`, 'serfHealth', 'restarted'];
  const isHealthy = (): boolean => {
    const checks = passing.map((id) => treeOf(site.state, checkTable).get(tableKey(service, id)));
    return checks[0] !== undefined && checks.every((check) => check?.status !== 'critical');
  };
  const heal = async (): Promise<void> => {
    await register(site, own);
    await register(site, machine);
    if (!isHealthy()) await register(site, { ...own, checkId: 'restarted' });
  };
  const harm: Readonly<Record<Fault, () => Promise<unknown>>> = {
    check: () => register(site, { ...own, status: 'critical', output: 'crashed' }),
    silent: () => register(site, { ...own, status: 'critical', output: '' }),
    vanish: () => deregister(site, own),
    restart: () => register(site, { ...own, checkId: 'restarted', status: 'critical' }),
    node: () => register(site, { ...machine, status: 'critical', output: 'not reachable' }),
  };
  let isBusy = false;
  const react = async (): Promise<void> => {
    if (isBusy) return;
    isBusy = true;
    while (isBad(site) === isHealthy()) {
      await world.pause(delayMs);
      // Without a leader the report fails. The loop repeats it, as an agent does.
      await (isBad(site) ? harm[fault]() : heal()).catch(() => undefined);
    }
    isBusy = false;
  };
  await heal();
  site.holder.onChanged(() => void react());
}
