import { expect } from 'vitest';
import type { ApiAnswer } from '../../src/testing/index.js';
import { DatacenterCalls, type Scenario, startScenario } from '../federation/simulated-calls.js';
import type { PathOptions } from '../support/write-paths.js';

/** Only data that must stay in the region contains this word. */
export const SECRET = 'resident';

export const EU = {
  Kind: 'region',
  Name: 'eu',
  Datacenters: ['eu-*'],
  KeyPrefixes: ['data/eu/'],
  Services: ['payments'],
} as const;

type SceneOptions = Partial<PathOptions>;

export interface RegionScene extends Pick<Scenario, 'federation' | 'until'> {
  readonly us: DatacenterCalls;
  readonly eu1: DatacenterCalls;
  readonly eu2: DatacenterCalls;
}

/** Starts three datacenters. Unless the options say otherwise, the primary is outside of `EU`. */
export async function startRegionScene(options: SceneOptions): Promise<RegionScene> {
  const { federation, until } = await startScenario({
    datacenters: ['us-1', 'eu-1', 'eu-2'],
    config: () => 'acl { default_policy = "allow" }',
    ...options,
  });
  const at = (name: string): DatacenterCalls => new DatacenterCalls(federation, name);
  return { federation, until, us: at('us-1'), eu1: at('eu-1'), eu2: at('eu-2') };
}

export async function inRegionScene(
  options: SceneOptions,
  play: (scene: RegionScene) => Promise<void>,
): Promise<void> {
  const scene = await startRegionScene(options);
  await scene.federation.run(() => play(scene));
}

/** Registers an instance on the node `host`. Its id, its tag and its check contain `mark`. */
export async function register(
  at: DatacenterCalls,
  Service: string,
  { mark = SECRET, Status = 'passing', ...more }: Record<string, unknown> = {},
): Promise<void> {
  const ID = `${Service}-${mark}`;
  await at.ok('PUT catalog/register', {
    Node: 'host',
    Address: `10.9.${at.name.startsWith('us') ? 0 : at.name.at(-1)}.1`,
    Service: { ID, Service, Port: 80, Tags: [mark], ...more },
    Check: { CheckID: ID, Name: ID, ServiceID: ID, Status, Output: mark },
  });
}

/** Writes data of the region, and other data beside it. */
export async function fill(at: DatacenterCalls): Promise<void> {
  await at.ok('PUT kv/data/eu/customer', SECRET);
  await at.ok(`PUT kv/data/eu/${SECRET}`, 'x');
  await at.ok('PUT kv/data/open', 'x');
  await register(at, 'Payments');
  await register(at, 'till', {
    Kind: 'connect-proxy',
    Proxy: { DestinationServiceName: 'payments' },
  });
  await register(at, 'web', { mark: 'open' });
}

export function expectRefusal({ status, headers, text }: ApiAnswer, part = ''): void {
  expect([status, headers['x-konsul-error']], text).toEqual([403, 'REGION']);
  expect(text).toContain('Permission denied by region "eu" (eu-*): ');
  expect(text).toContain(part);
}
