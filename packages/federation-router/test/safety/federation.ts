import { type DefinedMethod, defineMethod, methodError } from '@konsul/rpc';
import { World } from '@konsul/simulation';
import { expect } from 'vitest';
import {
  type FederatedServer,
  type FederatedServerOptions,
  startFederatedServer,
} from '../../src/index.js';

export const who: DefinedMethod<undefined, undefined> = defineMethod({ name: 'who' });
export const fail: DefinedMethod<undefined, undefined> = defineMethod({ name: 'fail' });
export const hang: DefinedMethod<undefined, undefined> = defineMethod({ name: 'hang' });
const NAMES = ['hub', 'hub2', 'hub3', 'east', 'west', 'spare', 'west2'];
const hostOf = (name: string): string => `10.0.0.${NAMES.indexOf(name) + 1}`;
export const addressOf = (name: string): string => `${hostOf(name)}:8300`;
export const SPOKE: Pick<FederatedServerOptions, 'peers' | 'hubs'> = {
  peers: { hub: [addressOf('hub')] },
  hubs: ['hub'],
};
export const HUB: Pick<FederatedServerOptions, 'peers' | 'mayRelay'> = {
  peers: { east: [], west: [] },
  mayRelay: () => true,
};

export interface Federation {
  readonly world: World;
  at(name: string): FederatedServer;
  wait(ms: number): Promise<unknown>;
  /** The result, or the error. */
  end(work: Promise<unknown>): Promise<unknown>;
  ask(from: string, to: string): Promise<unknown>;
  /** The signals of the calls of `hang`. */
  readonly hung: readonly AbortSignal[];
}

/** A server's datacenter is its name without a digit. */
export function network(
  all: Record<string, Partial<FederatedServerOptions>>,
  seed = 1,
): Federation {
  const world = new World({ seed });
  const servers = new Map<string, FederatedServer>();
  const hung: AbortSignal[] = [];
  const methods = [
    who.handle((_, { origin, peer, method, metadata }) => ({
      origin,
      peer: peer.datacenter,
      method,
      metadata,
    })),
    fail.handle((isNotRun) =>
      Promise.reject(methodError('MINE', 'no', { isNotRun: isNotRun === true })),
    ),
    hang.handle((_, { signal }) => new Promise(() => hung.push(signal))),
  ];
  for (const [name, options] of Object.entries(all)) {
    const bind = { host: hostOf(name), port: 8300 };
    const usual = { datacenter: name.replace(/\d/, ''), name, bind, peers: {}, methods };
    world.addNode(
      name,
      async ({ network, clock, rng }) => {
        servers.set(
          name,
          await startFederatedServer({ network, clock, rng, ...usual, ...options }),
        );
      },
      { address: bind.host },
    );
  }
  const at = (name: string): FederatedServer => servers.get(name) ?? expect.unreachable();
  const wait = (ms: number) => world.runAsync(world.clock.nowMs() + ms);
  const end = (work: Promise<unknown>) =>
    world.complete(
      work.catch((error: unknown) => error),
      60_000,
    );
  const ask = (from: string, to: string) => end(at(from).call(to, who, 0));
  return { world, at, wait, end, ask, hung };
}
