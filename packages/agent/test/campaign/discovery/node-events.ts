import { oneWayCut } from '@konsul/simulation/internal';
import { startAgent } from '../../../src/agent/start-agent.js';
import { createAgentLogger } from '../../../src/telemetry/agent-logger.js';
import { planFederation } from '../../../src/testing/federation-options.js';
import { loadSimulatedConfig } from '../../../src/testing/simulated-config.js';
import { loopback, noDnsToken, redirect } from './caller-faults.js';
import type { Fleet } from './fleet.js';
import { registerWithNewToken, withoutToken } from './instance-events.js';
import { instancesAt, type NodeEvent } from './layout.js';
import { excuseLookupsAt, reload, whileDown } from './machine-faults.js';
import { BOUNDS_MS } from './promises.js';
import { demandReport } from './reports.js';
import { longList, rateLimit } from './server-limits.js';

const SERVER_PORT = 8300;

type Play = (fleet: Fleet, node: string, durationMs: number) => Promise<void>;

/** Each event lasts for its step's duration, and then repairs what it broke. */
export const nodeEvents: Readonly<Record<NodeEvent, Play>> = {
  redirect,
  loopback,
  'no-dns-token': noDnsToken,

  async reload(fleet, node) {
    await reload(fleet, node, { nodeMeta: { reloaded: fleet.context.nowMs().toFixed(0) } });
  },

  /** A restart by a service manager: the node leaves the catalogue with all its services. */
  async leave(fleet, node, durationMs) {
    const { federation, timeline, nowMs, sleep } = fleet.context;
    const disturbance = timeline.begin('leave', [node], nowMs());
    const end = fleet.note({
      kind: 'missing',
      reason: 'a stopped agent',
      place: node,
      erases: true,
    });
    await whileDown(fleet, node, async () => {
      await federation.agent(node).running?.leave();
      await sleep(durationMs + 1);
      federation.world.restart(node);
    });
    end();
    disturbance.untilMs = nowMs();
  },

  /** A firewall drops the agent's packets to the server port. Gossip goes on. */
  async 'cut-port'(fleet, node, durationMs) {
    const { world, agents } = fleet.context.federation;
    const reason = 'a cut server port';
    const ends = [
      fleet.note({ kind: 'late', reason, place: node }),
      excuseLookupsAt(fleet, node, reason),
    ];
    const servers = agents.filter(({ isServer }) => isServer).map(({ address }) => address);
    const undo = world.network.cut(oneWayCut([world.addressOf(node)], servers), SERVER_PORT);
    await demandReport(fleet, node, durationMs);
    undo();
    for (const end of ends) end(BOUNDS_MS.reconnect);
  },

  /** The token in the configuration only loses its rights, since a restart would bring it back. */
  async 'delete-all-tokens'(fleet, node, durationMs) {
    const end = fleet.note({ kind: 'late', reason: 'an agent without any token', place: node });
    await fleet.deleteToken(node);
    const instances = instancesAt(node);
    const ends = await Promise.all(
      instances.map((one) =>
        withoutToken(fleet, one, 0, () =>
          one.kind === 'tcp' ? fleet.setRights(one.id, false) : fleet.deleteToken(one.id),
        ),
      ),
    );
    await demandReport(fleet, node, durationMs);
    for (const one of instances)
      await (one.kind === 'tcp' ? fleet.setRights(one.id, true) : registerWithNewToken(fleet, one));
    await fleet.replaceToken(node);
    await fleet.giveAgentToken(node);
    for (const each of [end, ...ends]) each();
  },

  'long-list': longList,
  'rate-limit': rateLimit,

  clone: cloneNamed((node) => `${node}-copy`),
  'clone-with-name': cloneNamed((node) => node),
};

/**
 * Starts a second machine with the node's id and no services. It has the management token, so that
 * access control does not hide its effects. It excuses nothing.
 */
function cloneNamed(nameOf: (node: string) => string): Play {
  return async (fleet, node, durationMs) => {
    const { world, agent, datacenters } = fleet.context.federation;
    await fleet.awaitAgent(node);
    const { datacenter, running } = agent(node);
    const plan = planFederation({
      seed: 0,
      datacenters,
      config: () => `node_id = "${running?.nodeId}"`,
    });
    const number = world.nodeNames().length;
    const place = { name: nameOf(node), datacenter, isServer: false, address: `10.0.1.${number}` };
    const machine = `clone${number}`;
    world.addNode(
      machine,
      async (host) => {
        const config = await host.offload(() => loadSimulatedConfig(plan, place));
        const logger = createAgentLogger({
          clock: host.clock,
          level: config.logLevel,
          isJson: false,
          write: host.trace,
        });
        await startAgent(config, { logger, host });
      },
      { address: place.address },
    );
    await fleet.context.sleep(durationMs);
    world.crash(machine);
  };
}
