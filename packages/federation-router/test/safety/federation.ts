import { defineMethod, methodError } from '@konsul/rpc';
import { World } from '@konsul/simulation';
import { expect } from 'vitest';
import {
  type FederatedServer,
  type FederatedServerOptions,
  startFederatedServer,
} from '../../src/index.js';

export const who = defineMethod({ name: 'who' });
export const fail = defineMethod({ name: 'fail' });
export const hang = defineMethod({ name: 'hang' });
const NAMES = ['hub', 'hub2', 'hub3', 'east', 'west', 'spare', 'west2'];
export const hostOf = (name: string): string => `10.0.0.${NAMES.indexOf(name) + 1}`;
export const addressOf = (name: string): string => `${hostOf(name)}:8300`;
export const SPOKE = { peers: { hub: [addressOf('hub')] }, hubs: ['hub'] };
export const HUB = { peers: { east: [], west: [] }, mayRelay: () => true };

/** A server's datacenter is its name without a digit. */
export function network(all: Record<string, Partial<FederatedServerOptions>>, seed = 1) {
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
  /** The result, or the error. */
  const end = (work: Promise<unknown>) =>
    world.complete(
      work.catch((error: unknown) => error),
      60_000,
    );
  const ask = (from: string, to: string) => end(at(from).call(to, who, 0));
  return { world, at, wait, end, ask, hung };
}
