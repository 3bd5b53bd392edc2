// The network of the pods: a bridge in this process's network, and a namespace for each pod.
import { emptyNetwork, ip } from '../../support/processes/separate-network.mjs';

const FAMILIES = {
  4: { prefix: '10.92.0.', suffix: '/24', serviceRange: '10.96.0.0/16' },
  6: { prefix: 'fd00:92::', suffix: '/64 nodad', serviceRange: 'fd00:96::/112' },
};

/** A network with the addresses of one family. */
export class PodNetwork {
  #family;
  #podCount = 0;

  constructor(version = 4) {
    this.#family = FAMILIES[version];
    /** The address of this process on the bridge. */
    this.machineAddress = `${this.#family.prefix}1`;
    this.serviceRange = this.#family.serviceRange;
    // The network of each pod listens for the end of this process.
    process.setMaxListeners(0);
    ip('link set lo up');
    ip('link add pods type bridge');
    // A bridge otherwise takes the hardware address of a pod, and changes it when that pod ends.
    ip('link set pods address 02:00:00:00:00:01');
    ip(`address add ${this.machineAddress}${this.#family.suffix} dev pods`);
    ip('link set pods up');
  }

  /**
   * Creates the network of a pod. As in Kubernetes, no pod gets the address of the one it replaces.
   *
   * @returns its address, the command that runs a program in it, and a function that unplugs it.
   */
  async addPod() {
    this.#podCount += 1;
    const [port, address] = [
      `pod${this.#podCount}`,
      `${this.#family.prefix}${10 + this.#podCount}`,
    ];
    const { id, entry } = await emptyNetwork();
    ip(`link add ${port} type veth peer name eth0 netns ${id}`);
    ip(`link set ${port} master pods up`);
    ip(`address add ${address}${this.#family.suffix} dev eth0`, entry);
    ip('link set eth0 up', entry);
    return { address, entry, remove: () => ip(`link delete ${port}`) };
  }
}

/**
 * Drops all packets that a pod and some others send to each other, as a network policy does. The machine
 * still reaches them all.
 *
 * @returns a function that ends the cut.
 */
export function cutOff(pod, others) {
  for (const other of others) {
    ip(`xfrm policy add src ${other.address} dir in action block`, pod.entry);
    ip(`xfrm policy add src ${pod.address} dir in action block`, other.entry);
  }
  return () => {
    for (const { entry } of [pod, ...others]) ip('xfrm policy flush', entry);
  };
}

/** An address as it stands before a port. */
export function hostOf(address) {
  return address.includes(':') ? `[${address}]` : address;
}
