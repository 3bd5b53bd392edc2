import { randomRatio } from '@konsul/runtime/core';
import type { NetworkEvent } from '@konsul/simulation';
import { onTestFinished, vi } from 'vitest';
import { Applications } from '../../../../test/support/load/machines/applications.mjs';
import { Client } from '../../src/cluster/client.js';
import { Server } from '../../src/cluster/server.js';
import {
  type FederationOptions,
  type SimulatedAgent,
  type SimulatedFederation,
  simulateFederation,
} from '../../src/testing/index.js';
import { addTarget } from '../agentless/simulated-target.js';
import { CallLog, type LoggedCall } from './call-log.js';

const SERVER_PORT = 8300;
const CHECK_TARGET = '10.9.0.1';
/** By then the servers know all registrations. */
const REGISTRATION_MS = 5000;

export interface MachinesOptions
  extends Partial<Pick<FederationOptions, 'seed' | 'config' | 'onLog' | 'heap' | 'world'>> {
  readonly serverCount: number;
  readonly machineCount: number;
  /**
   * The size of the datacenter by which the agents pace their pings, moves and periodic calls.
   * Default 10,000.
   */
  readonly fleetSize?: number;
}

export type Counts = Readonly<Record<string, number>>;

/** The calls and packets that all machines have sent to the servers during some time. */
export interface Traffic {
  readonly seconds: number;
  readonly callCount: number;
  /** See `LoggedCall` for the kinds. */
  readonly byKind: Counts;
  /** By the name of the server. A server without calls is missing. */
  readonly byServer: Counts;
  /** The TCP segments to the servers' RPC ports. Calls of one turn may share one. */
  readonly packetCount: number;
  /** The times that a machine has sent a confirmation to another server than the one before. */
  readonly moveCount: number;
  /** The messages of the applications' calls that have failed. */
  readonly failures: readonly string[];
}

/** A datacenter whose client agents each serve the applications of ten instances. */
export interface Machines {
  readonly federation: SimulatedFederation;
  readonly servers: readonly SimulatedAgent[];
  readonly clients: readonly SimulatedAgent[];
  /** Their calls have started. Nothing changes before `startChanges`. */
  readonly applications: Applications;
  /** All calls of the machines so far. */
  readonly calls: readonly LoggedCall[];
  /** Counts while `during` runs, or for that many ms. Call it inside `federation.run`. */
  count(during: number | (() => Promise<unknown>)): Promise<Traffic>;
  /** The answers that servers now track for all machines, by consistency mode and endpoint. */
  heldAnswers(): Counts;
}

/** Starts servers and machines on virtual time. Call it once in a test. */
export async function startMachines(options: MachinesOptions): Promise<Machines> {
  const { machineCount, fleetSize = 10_000, ...others } = options;
  pretendSize(fleetSize);
  const log = new CallLog((name) => name.includes('client'));
  let packetCount = 0;
  const federation = await simulateFederation({
    seed: 1,
    ...others,
    datacenters: ['dc1'],
    clientCount: machineCount,
    world: {
      tracesNetwork: false,
      ...options.world,
      observeNetwork(event) {
        if (isPacketToServer(event)) packetCount += 1;
        options.world?.observeNetwork?.(event);
      },
    },
  });
  const { agents, world } = federation;
  const applications = await startApplications(federation);
  const nameAt = (address: string) => agents.find((one) => one.address === address)?.name ?? '';
  return {
    federation,
    servers: agents.filter(({ isServer }) => isServer),
    clients: agents.filter(({ isServer }) => !isServer),
    applications,
    calls: log.calls,
    heldAnswers: () => tally(log.heldAnswers()),
    async count(during) {
      const before = {
        atMs: world.clock.nowMs(),
        callCount: log.calls.length,
        moveCount: countMoves(log),
        failureCount: applications.failures.length,
        packetCount,
      };
      await (typeof during === 'number' ? federation.sleep(during) : during());
      const calls = log.calls.slice(before.callCount);
      return {
        seconds: (world.clock.nowMs() - before.atMs) / 1000,
        callCount: calls.length,
        byKind: tally(calls.map(({ kind }) => kind)),
        byServer: tally(calls.map(({ to }) => nameAt(to))),
        packetCount: packetCount - before.packetCount,
        moveCount: countMoves(log) - before.moveCount,
        failures: applications.failures.slice(before.failureCount),
      };
    },
  };
}

/** No simulation runs thousands of agents, but their number sets how often each one calls. */
function pretendSize(memberCount: number): void {
  const spies = [Client, Server].map(({ prototype }) =>
    vi.spyOn(prototype, 'datacenterSize', 'get').mockReturnValue(memberCount),
  );
  onTestFinished(() => {
    for (const spy of spies) spy.mockRestore();
  });
}

async function startApplications(federation: SimulatedFederation): Promise<Applications> {
  const { world, agents, sleep } = federation;
  addTarget(world, CHECK_TARGET);
  const rng = world.rng('applications');
  const applications = new Applications({
    agents: agents
      .filter(({ isServer }) => !isServer)
      .map(({ request, resolve }) => ({
        request,
        resolve: async (name) => (await resolve(name)).answers,
      })),
    // A test may stop any server, so the writes go to one that runs.
    server: {
      request: (...call) =>
        (agents.find(({ running }) => running) ?? federation.agent('dc1')).request(...call),
    },
    managementSecret: federation.token,
    checkTarget: `${CHECK_TARGET}:80`,
    nowMs: () => world.clock.nowMs(),
    sleep,
    random: () => randomRatio(rng),
  });
  await federation.run(async () => {
    await applications.writeData();
    await applications.register();
    await sleep(REGISTRATION_MS);
    await applications.startCalls();
  });
  return applications;
}

function isPacketToServer({ type, from, to }: NetworkEvent): boolean {
  return type === 'stream-delivered' && to.port === SERVER_PORT && from.host.startsWith('10.1.1.');
}

function countMoves({ calls }: CallLog): number {
  const serverOf = new Map<string, string>();
  let count = 0;
  for (const { from, to } of calls.filter(({ kind }) => kind.endsWith('confirmation'))) {
    if ((serverOf.get(from) ?? to) !== to) count += 1;
    serverOf.set(from, to);
  }
  return count;
}

function tally(names: readonly string[]): Counts {
  const counts: Record<string, number> = {};
  for (const name of [...names].sort()) counts[name] = (counts[name] ?? 0) + 1;
  return counts;
}
