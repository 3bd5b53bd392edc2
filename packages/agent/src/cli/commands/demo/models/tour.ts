import type { DemoModel } from '../demo-model.js';
import { httpAddressOf } from '../places.js';
import { CURRENCY_KEY } from '../shop.js';
import { failoverStep } from '../steps/failover-step.js';
import { federateStep, promotionStep } from '../steps/federation-steps.js';
import { healthStep } from '../steps/health-step.js';
import { mirrorStep } from '../steps/mirror-step.js';
import { rolloutStep } from '../steps/rollout-step.js';
import { explainStep, globalNameStep } from '../steps/service-steps.js';
import { clientOf, tourTopology } from '../tour-topology.js';

/** The default demo: two datacenters survive a series of failures, and end up healthy. */
export const tour: DemoModel = {
  topology: tourTopology,
  opening: 'Two datacenters and a witness start on this machine',
  explanation: [
    'dc1 and dc2 each have three servers, which store their data and elect a leader, and a client,',
    'which runs beside your services. "(dc1) $" marks a command that is sent to the client of dc1.',
    'The witness dc3 is one server: it gives a third vote on which datacenter is the primary.',
  ],
  steps: [
    federateStep,
    promotionStep,
    rolloutStep,
    globalNameStep,
    explainStep,
    failoverStep,
    mirrorStep,
    healthStep,
  ],
  commandsToTry({ places }, program) {
    const place = places(clientOf('dc1'));
    return [
      `export KONSUL_HTTP_ADDR=${httpAddressOf(place)}`,
      `${program} datacenter list`,
      `${program} service get -all-datacenters shop`,
      `${program} rollout start -wave=dc1 -hold=5s -wait ${CURRENCY_KEY}=GBP`,
      `${program} -help`,
    ];
  },
};
