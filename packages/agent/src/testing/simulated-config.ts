import { loadAgentConfig } from '../agent/load-agent-config.js';
import type { AgentConfig } from '../config/agent-config.js';
import {
  type AgentPlace,
  type FederationPlan,
  MANAGEMENT_TOKEN,
  serverAddresses,
} from './federation-options.js';

/** The configuration of one agent of a simulated federation. */
export function loadSimulatedConfig(plan: FederationPlan, place: AgentPlace): Promise<AgentConfig> {
  const { name, datacenter, address, isServer } = place;
  const common = `
    node_name = "${name}"
    datacenter = "${datacenter}"
    data_dir = "/data"
    insecure = true
    bind_addr = "${address}"
    client_addr = "${address}"
    retry_join = ${JSON.stringify(serverAddresses(plan, [datacenter]))}
    retry_interval = "1s"
    limits { http_max_conns_per_client = 0 }
    connect { enabled = false }`;
  const own = plan.config(place) ?? '';
  // An empty value overrides no earlier one, so the default must be left out.
  const hasNoPrimary = /\bprimary_datacenter\s*=\s*""/.test(own);
  const hcl = [
    common,
    hasNoPrimary ? '' : `primary_datacenter = "${plan.datacenters[0]}"`,
    isServer ? serverSettings(plan) : '',
    plan.acl ? accessSettings(isServer) : '',
    own,
  ];
  return loadAgentConfig(
    { hcl: hcl.filter((text) => text !== '') },
    { preparesDataDirectory: false },
  );
}

function serverSettings(plan: FederationPlan): string {
  const { serverCount, topology, datacenters } = plan;
  const wan =
    topology === 'wan'
      ? `retry_join_wan = ${JSON.stringify(serverAddresses(plan, datacenters))}
         retry_interval_wan = "1s"`
      : 'ports { serf_wan = -1 }';
  return `
    server = true
    bootstrap_expect = ${serverCount}
    ${wan}`;
}

function accessSettings(isServer: boolean): string {
  const uses = isServer ? ['agent', 'dns', 'initial_management', 'replication'] : ['agent', 'dns'];
  return `
    acl {
      enabled = true
      default_policy = "deny"
      tokens { ${uses.map((use) => `${use} = "${MANAGEMENT_TOKEN}"`).join(', ')} }
    }`;
}
