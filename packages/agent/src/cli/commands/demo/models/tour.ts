import type { DemoModel } from '../demo-model.js';
import { httpAddressOf } from '../places.js';
import { areaSteps } from '../steps/area-steps.js';
import { failoverStep } from '../steps/failover-step.js';
import { federationSteps } from '../steps/federation-steps.js';
import { kvSteps } from '../steps/kv-steps.js';
import { meshStep } from '../steps/mesh-step.js';
import { serviceSteps } from '../steps/service-steps.js';
import { clientOf, tourTopology } from '../tour-topology.js';

/** A demo in which two datacenters are joined, lose a leader and share global data. */
export const tour: DemoModel = {
  topology: tourTopology,
  opening: 'Two datacenters of three servers and a client agent each are started',
  steps: [...areaSteps, ...kvSteps, ...serviceSteps, failoverStep, ...federationSteps, meshStep],
  commandsToTry({ children, places }, program) {
    const one = places(clientOf('dc1'));
    const other = places(clientOf('dc2'));
    const here = `-http-addr=${httpAddressOf(one)}`;
    const there = `-http-addr=${httpAddressOf(other)}`;
    return [
      `${program} members ${here}`,
      `${program} operator area members ${here}`,
      `${program} operator raft list-peers ${there}`,
      `${program} kv put ${here} -datacenter=dc2 greeting hi`,
      `${program} kv get ${there} greeting`,
      `curl '${httpAddressOf(one)}/v1/health/service/web?dc=dc2&pretty'`,
      `dig @${one.address} -p ${one.ports.dns} web.service.dc2.consul SRV`,
      `tail -f ${children[0]?.logPath ?? ''}`,
    ];
  },
};
