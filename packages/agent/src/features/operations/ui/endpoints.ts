import { listOf } from '../../../kit/access-rules.js';
import {
  type NameRequest,
  type NoRequest,
  nameRequestCodec,
  noRequestCodec,
} from '../../../kit/plain-codecs.js';
import type { AclDemand } from '../../../request/access-rule.js';
import type { ReadEndpoint, ServerEndpoint } from '../../../request/endpoint.js';
import { toByteString } from '../../../store/byte-string.js';
import type { Filtered } from '../../../store/filtered.js';
import { listCodec } from '../../../store/message.js';
import { visibleReason } from '../../governance/rollouts/visible-reason.js';
import { kindNamed } from '../../mesh/config-entries/kinds.js';
import { showCauses, singleCauses } from './causes.js';
import { countSharing } from './count-sharing.js';
import { countedServices, countServices } from './counted-services.js';
import {
  type Causes,
  type Change,
  type CountedService,
  causesCodec,
  changesCodec,
  countedServicesCodec,
  type ShortInstance,
  shortInstanceCodec,
} from './messages.js';
import { shortInstances } from './short-instances.js';

/**
 * Lists every service with the number of its instances in each health status. The size of the
 * answer does not depend on the number of instances.
 */
export const uiServices: ReadEndpoint<
  NoRequest,
  readonly CountedService[],
  Filtered<CountedService>
> = {
  name: 'Ui.Services',
  kind: 'read',
  rule: listOf(({ service }, may) => may({ resource: 'service', name: service, access: 'read' })),
  request: noRequestCodec,
  response: countedServicesCodec,
  sharing: countSharing<CountedService>(({ service }) => service, countedServices),
  read: (state, _request, watch) => countServices(state, watch),
};

/** The instances of a service, with only the fields that the web interface's table needs. */
export const uiInstances: ReadEndpoint<
  NameRequest,
  readonly ShortInstance[],
  Filtered<ShortInstance>
> = {
  name: 'Ui.Instances',
  kind: 'read',
  rule: listOf(
    ({ node, service }, may) =>
      may({ resource: 'node', name: node, access: 'read' }) &&
      may({ resource: 'service', name: service, access: 'read' }),
  ),
  request: nameRequestCodec,
  response: listCodec(shortInstanceCodec),
  read: (state, { name }, watch) => shortInstances(state, name, watch),
};

/** The reasons why checks are critical or have a warning. */
export const uiCauses: ReadEndpoint<NoRequest, Causes> = {
  name: 'Ui.Causes',
  kind: 'read',
  rule: { authorise: () => undefined, show: showCauses },
  request: noRequestCodec,
  response: causesCodec,
  read: (state, _request, watch) => singleCauses(state, watch),
};

/**
 * The latest changes in the cluster. The leader answers, so that all callers get the same list.
 * Without a leader, any server answers.
 */
export const uiChanges: ServerEndpoint<NoRequest, readonly Change[]> = {
  name: 'Ui.Changes',
  kind: 'server',
  rule: {
    authorise: () => undefined,
    show(changes, may) {
      const value = changes
        .filter((change) => demandsFor(change).every((demand) => may(demand)))
        .map((one) =>
          one.kind === 'rollout' ? { ...one, detail: visibleReason(one.detail, may) } : one,
        );
      return { value, isTrimmed: value.length < changes.length };
    },
  },
  request: noRequestCodec,
  response: changesCodec,
  isLeaderOnly: true,
  standsIn: 'no-leader',
  isRepeatable: true,
};

/** The rights that a caller needs to see a change: the rights to read the changed object. */
function demandsFor({ kind, subject, node, service }: Change): readonly AclDemand[] {
  const read = (resource: AclDemand['resource'], name: string): AclDemand => ({
    resource,
    name,
    access: 'read',
  });
  switch (kind) {
    case 'check':
    case 'service':
    case 'instance':
      return [read('node', node), ...(service === '' ? [] : [read('service', service)])];
    case 'member':
    case 'leader':
      return [read('node', subject)];
    case 'key':
      return [read('key', toByteString(subject))];
    case 'policy':
    case 'role':
    case 'token':
      return [read('acl', '')];
    case 'entry':
      return kindNamed(subject)?.read(service) ?? [read('operator', '')];
    default:
      return [read('operator', '')];
  }
}
