import { demandAll } from '../../../kit/access-rules.js';
import type { ReadEndpoint } from '../../../request/endpoint.js';
import { many, messageCodec, text, texts } from '../../../store/message.js';
import { residencyOf } from '../../residency.js';
import { destinationDemands, intentionCodec, intentionsTo } from './endpoints.js';
import type { Intention } from './model.js';

/** A service, and the datacenter in which it is called. */
export interface AccessQuestion {
  readonly service: string;
  readonly datacenter: string;
}

/** The rules for the callers of a service. The default is a setting of the agent that asks. */
export interface AccessRules {
  readonly intentions: readonly Intention[];
  readonly regions: readonly { readonly datacenters: readonly string[] }[];
}

/** Everything by which `Intention.Check` authorises the callers of a service, from one state. */
export const intentionAccess: ReadEndpoint<AccessQuestion, AccessRules> = {
  name: 'Intention.Access',
  kind: 'read',
  readsGlobal: () => true,
  rule: demandAll(({ service }, state) => destinationDemands(state, service, 'write')),
  request: messageCodec<AccessQuestion>({ service: text(1), datacenter: text(2) }),
  response: messageCodec<AccessRules>({
    intentions: many(1, intentionCodec),
    regions: many(2, messageCodec<AccessRules['regions'][number]>({ datacenters: texts(1) })),
  }),
  read(state, { service, datacenter }, watch) {
    const { index, value: intentions } = intentionsTo(state, [service], watch);
    const lists = residencyOf(state, datacenter)?.callerDatacenters(service) ?? [];
    return { index, value: { intentions, regions: lists.map((datacenters) => ({ datacenters })) } };
  },
};
