import type { NodeDefinition } from './model.js';

const SOURCE = 'konsul-agentless';

/** The metadata of the nodes that hold services without an agent. Consul's web interface shows the source. */
export const AGENTLESS_META: Readonly<Record<string, string>> = { 'external-source': SOURCE };

/** Whether the servers manage a node. An agent that has the same name has nothing to do with it. */
export function isAgentlessNode(node: NodeDefinition | undefined): boolean {
  return node?.meta['external-source'] === SOURCE && node.id === '';
}

/** Whether a node asks for its checks to be run from elsewhere, as it does for consul-esm. */
export function isMarkedExternal(node: NodeDefinition | undefined): boolean {
  return node?.meta['external-node'] === 'true';
}
