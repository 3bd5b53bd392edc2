// The network of the pods: a bridge in this process's network, and a namespace for each pod.
import { emptyNetwork, ip } from '../federation/separate-network.mjs';

/** The address of this process on the bridge. */
export const MACHINE_ADDRESS = '10.92.0.1';

let podCount = 0;

export function createBridge() {
  ip('link set lo up');
  ip('link add pods type bridge');
  ip(`address add ${MACHINE_ADDRESS}/24 dev pods`);
  ip('link set pods up');
}

/**
 * Creates the network of a pod. As in Kubernetes, no pod gets the address of the one it replaces.
 *
 * @returns its address, the command that runs a program in it, and a function that unplugs it.
 */
export async function createPodNetwork() {
  podCount += 1;
  const [port, address] = [`pod${podCount}`, `10.92.0.${10 + podCount}`];
  const { id, entry } = await emptyNetwork();
  ip(`link add ${port} type veth peer name eth0 netns ${id}`);
  ip(`link set ${port} master pods up`);
  ip(`address add ${address}/24 dev eth0`, entry);
  ip('link set eth0 up', entry);
  return { address, entry, remove: () => ip(`link delete ${port}`) };
}
