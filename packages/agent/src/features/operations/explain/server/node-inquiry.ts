import type { RouterServer } from '@konsul/federation-router';
import { ADDRESS_LOST_TAG } from '../../../../cluster/gossip/agent-tags.js';
import { decodeServerTags } from '../../../../cluster/gossip/member-tags.js';
import type { PoolMember } from '../../../../cluster/gossip/pool-member.js';
import type { ServerParts } from '../../../../cluster/server-module.js';
import type { RequestCaller } from '../../../../request/server-role.js';
import { tableKey } from '../../../../store/byte-string.js';
import { allOf } from '../../../../store/filtered.js';
import { treeOf } from '../../../../store/state.js';
import { ignoredWatches } from '../../../../store/watch-set.js';
import { awaitedNode } from '../../../data/catalog/awaited-nodes.js';
import { checksOfNode } from '../../../data/catalog/checks.js';
import { nodeTable } from '../../../data/catalog/table.js';
import { reachServer } from '../../../links/reach/server/reach-server.js';
import { machineServer } from '../../machines/server/machine-server.js';
import { checkAgeTexts } from '../check-age.js';
import { explainHiddenNode } from '../explain-agentless.js';
import { causesOfServer, type Diagnosis } from '../explain-datacenter.js';
import { explainNode, nodeVerdict } from '../explain-node.js';
import { leftServers } from './left-servers.js';
import { lostAddress } from './link-cause.js';
import { askLostServers } from './lost-servers.js';
import type { Prober } from './prober.js';
import { DISK_IS_FULL, DISK_TAG } from './self-watch.js';

/** Examines a node of this datacenter, or a server of another one. */
export class NodeInquiry {
  readonly #server: ServerParts;
  readonly #prober: Prober;

  constructor(server: ServerParts, prober: Prober) {
    this.#server = server;
    this.#prober = prober;
  }

  /** Returns undefined if no node that the caller may learn of has this name. */
  async explain(name: string, asker: RequestCaller): Promise<Diagnosis | undefined> {
    const { holder, members, router } = this.#server;
    const { state } = holder;
    const key = tableKey(name);
    const member = members.find(name);
    const far = router
      .datacenters()
      .filter(({ datacenter }) => this.#mayLearn(asker, datacenter))
      .flatMap(({ servers }) => servers)
      .find((server) => tableKey(server.name) === key);
    const known = treeOf(state, nodeTable).get(key);
    const ownName = member?.name ?? known?.node;
    if (ownName === undefined || !asker.may({ resource: 'node', name: ownName, access: 'read' }))
      return far === undefined
        ? (this.#leftServer(key, asker) ?? explainHiddenNode(state, name, asker.may))
        : await this.#farServer(far);
    const checks = allOf(checksOfNode(state, name, ignoredWatches).value).filter(
      ({ serviceId }) => serviceId === '',
    );
    const awaited = awaitedNode(state, ownName);
    const machines = this.#server.use(machineServer);
    const lost = member?.status === 'left' ? await askLostServers(this.#server, asker.token) : [];
    const diagnosis = explainNode({
      name: ownName,
      lost: lost.find((one) => one.name === ownName),
      isShutOut: member !== undefined && machines.isShutOut(member),
      refusals: machines.refusalsOf(ownName),
      wait: machines.waitFor(ownName),
      status: member?.status,
      awaitedMs: awaited && awaited.untilMs - this.#server.context.clock.wallMs(),
      isDiskFull: member?.tags[DISK_TAG] === DISK_IS_FULL,
      failure: member && (await this.#touch(member)),
      checks,
    });
    const isTouched = member && member.status !== 'left' && !(ADDRESS_LOST_TAG in member.tags);
    const checked = [
      member ? `its status in gossip, which is ${member.status}` : 'its entry in the catalog',
      ...(isTouched ? ['a TCP connection from a server to its agent'] : []),
      ...checkAgeTexts([{ checks }]),
    ];
    return {
      ...diagnosis,
      checked,
      unchecked: member ? [] : ['whether its machine runs: it has no agent'],
    };
  }

  /** Explains a server of another datacenter that has left. Returns undefined if there is none. */
  #leftServer(key: string, asker: RequestCaller): Diagnosis | undefined {
    const left = leftServers(this.#server).find(
      ({ name, tags }) => tableKey(name) === key && this.#mayLearn(asker, tags['dc'] ?? ''),
    );
    return left && explainNode({ name: left.name, status: 'left', isDiskFull: false, checks: [] });
  }

  async #farServer(server: RouterServer): Promise<Diagnosis> {
    const finding = await this.#prober.look(server);
    const isWorking = finding.condition !== undefined;
    const verdict = nodeVerdict([], isWorking ? 'there' : 'down');
    return {
      isWorking,
      causes: causesOfServer(finding),
      verdict,
      checked: ['a new connection from a server of this datacenter'],
    };
  }

  /**
   * Tests whether a member accepts connections: on its server port if it is a server, or on its
   * gossip port if it is a client.
   */
  #touch({ endpoint, status, tags }: PoolMember): ReturnType<Prober['touch']> {
    if (status === 'left') return Promise.resolve(undefined);
    if (ADDRESS_LOST_TAG in tags) return Promise.resolve(lostAddress(endpoint.host));
    const port = decodeServerTags(tags)?.rpcPort ?? endpoint.port;
    return this.#prober.touch({ host: endpoint.host, port });
  }

  #mayLearn({ neighbour }: RequestCaller, datacenter: string): boolean {
    return this.#server.use(reachServer).mayLearn(neighbour, datacenter);
  }
}
