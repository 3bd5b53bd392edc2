import type * as api from '@konsul/client/api';
import type { FederationOptions } from '../../src/testing/index.js';
import { DatacenterCalls, inFederation, type Scenario } from '../federation/simulated-calls.js';
import type { PathOptions } from '../support/write-paths.js';

export const VOTER = 'global_data { automatic_failover = true }';
/** A voter that acknowledges writes which a failover can lose. */
export const ASYNCHRONOUS_VOTER =
  'global_data { automatic_failover = true, durable_writes = false }';
export const WITNESS = 'global_data { witness = true }';
/** A voter that learns of another reports their link at once. The report needs this long to arrive. */
const REPORT_MS = 200;

/** A federation that elects its primary. */
export interface Elected extends Scenario {
  at(datacenter: string): DatacenterCalls;
  status(datacenter: string): Promise<api.FederationStatus | undefined>;
  /** Waits until one of these datacenters accepts global writes. @returns its name. */
  primaryOf(...datacenters: readonly string[]): Promise<string>;
  /** Waits until the primary reaches exactly these voters, and they know it. */
  untilVoters(...datacenters: readonly string[]): Promise<void>;
  /** Each returns a function that ends the fault. */
  crash(...datacenters: readonly string[]): () => void;
  cutOff(...datacenters: readonly string[]): () => void;
}

type Options = Partial<PathOptions> & { readonly voters?: readonly string[] };

/** Runs a test once three datacenters, or those in `voters`, vote. */
export function withElections(
  { voters, ...options }: Options,
  play: (scenario: Elected) => Promise<void>,
): Promise<void> {
  const { datacenters = ['dc1', 'dc2', 'dc3'] } = options;
  const config: FederationOptions['config'] = ({ isServer }) => (isServer ? VOTER : '');
  return inFederation({ datacenters, config, ...options }, async (scenario) => {
    const elected = electedOf(scenario);
    await elected.untilVoters(...(voters ?? datacenters));
    await play(elected);
  });
}

export function electedOf(scenario: Scenario): Elected {
  const { federation, until } = scenario;
  const { world, datacenters: all } = federation;
  const at = (datacenter: string): DatacenterCalls => new DatacenterCalls(federation, datacenter);
  const status: Elected['status'] = async (datacenter) => {
    if (!world.isRunning(federation.agent(datacenter).name)) return undefined;
    const answer = await at(datacenter)
      .ask('GET operator/federation')
      .catch(() => undefined);
    return answer?.status === 200 ? (answer.json() as api.FederationStatus) : undefined;
  };
  const findOpen = async (names: readonly string[]): Promise<api.FederationStatus | undefined> =>
    (await Promise.all(names.map(status))).find((one) => one?.State === 'open');
  return {
    ...scenario,
    at,
    status,
    async primaryOf(...names) {
      let primary = '';
      await until(async () => {
        primary = (await findOpen(names))?.Datacenter ?? '';
        return primary !== '';
      });
      return primary;
    },
    async untilVoters(...names) {
      await until(async () => {
        const voters = (await findOpen(all))?.Election?.Voters ?? [];
        const isSame = voters.map(({ Datacenter }) => Datacenter).join() === names.join();
        if (!isSame || !voters.every(({ Reachable }) => Reachable)) return false;
        // The primary lists a voter from the moment of its proposal, before the others have that.
        const views = await Promise.all(names.map(status));
        return views.every((view) => view?.Election?.Voters.length === names.length);
      });
      await federation.sleep(REPORT_MS);
    },
    crash(...names) {
      for (const name of federation.namesIn(...names)) world.crash(name);
      return () => {
        for (const name of federation.namesIn(...names)) world.restart(name);
      };
    },
    cutOff: (...names) =>
      world.partition([
        federation.namesIn(...names),
        federation.namesIn(...all.filter((name) => !names.includes(name))),
      ]),
  };
}
