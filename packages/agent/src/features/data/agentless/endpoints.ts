import { oneOf, required } from '@konsul/rpc/protobuf/internal';
import type { CheckRegistration } from '../../../config/definitions.js';
import { demandAll } from '../../../kit/access-rules.js';
import { outcomeCodec } from '../../../kit/plain-codecs.js';
import type { AclDemand } from '../../../request/access-rule.js';
import type { ServerEndpoint } from '../../../request/endpoint.js';
import { flag, many, maybe, messageCodec, nested, text, texts } from '../../../store/message.js';
import type { State } from '../../../store/state.js';
import type { CheckStatus, ServiceDefinition } from '../catalog/model.js';
import { statusField } from '../catalog/records.js';
import { findByCheck, findInstance, serviceInMaintenance } from './holders.js';
import type { Instance } from './model.js';
import { definitionCodec, serviceDefinitionCodec } from './records.js';

/** The part of each request that the server adds which has taken it from the HTTP API. */
export interface FromCaller {
  /** The caller's address. It selects among instances with equal ids, and is no access control. */
  readonly caller: string;
}

/** A request that may define checks. */
export interface WithCheckTargets {
  /** The `agentless.check_targets` of the server that has taken it. */
  readonly checkTargets?: readonly string[];
}

export interface Heartbeat extends FromCaller {
  readonly checkId: string;
  readonly status: CheckStatus;
  readonly output: string;
}

/** Reports the status of a TTL check. Answers false if the caller finds no check with this id. */
export const agentlessHeartbeat: ServerEndpoint<Heartbeat, boolean> = {
  name: 'Agentless.Heartbeat',
  kind: 'server',
  isUrgent: true,
  isLeaderOnly: true,
  isRepeatable: true,
  failsWhenCutOff: true,
  rule: demandAll(({ checkId, caller }, state) => toChange(findByCheck(state, checkId, caller))),
  request: messageCodec<Heartbeat>({
    caller: text(1),
    checkId: text(2),
    status: statusField(3),
    output: text(4),
  }),
  response: outcomeCodec,
};

export interface RegisterRequest extends FromCaller, WithCheckTargets {
  readonly service: ServiceDefinition;
  readonly checks: readonly CheckRegistration[];
  readonly replacesChecks: boolean;
}

/** Adds an instance, or updates it. The reducer refuses ids that other services hold. */
export const agentlessRegister: ServerEndpoint<RegisterRequest, boolean> = {
  name: 'Agentless.Register',
  kind: 'server',
  isWrite: true,
  isLeaderOnly: true,
  isRepeatable: true,
  refusalIn: () => undefined,
  rule: demandAll(({ service }) => toChange({ service })),
  request: messageCodec<RegisterRequest>({
    caller: text(1),
    service: nested(2, serviceDefinitionCodec),
    checks: many(3, definitionCodec),
    replacesChecks: flag(4),
    checkTargets: maybe(texts(5)),
  }),
  response: outcomeCodec,
};

/** A change of a registered instance, as its caller asks for it. */
export type WantedEdit =
  | { readonly type: 'deregister'; readonly id: string }
  | {
      readonly type: 'maintenance';
      readonly id: string;
      readonly isEnabled: boolean;
      readonly reason: string;
    }
  | { readonly type: 'add-check'; readonly id: string; readonly check: CheckRegistration }
  | { readonly type: 'remove-check'; readonly checkId: string };

export interface EditRequest extends FromCaller, WithCheckTargets {
  readonly edit: WantedEdit;
}

const editField = oneOf<WantedEdit>({
  deregister: [2, { id: text(1) }],
  maintenance: [3, { id: text(1), isEnabled: flag(2), reason: text(3) }],
  'add-check': [4, { id: text(1), check: nested(2, definitionCodec) }],
  'remove-check': [5, { checkId: text(1) }],
});

/** Changes or deregisters an instance. Answers false if the caller finds none with this id. */
export const agentlessEdit: ServerEndpoint<EditRequest, boolean> = {
  name: 'Agentless.Edit',
  kind: 'server',
  isUrgent: true,
  isWrite: true,
  isLeaderOnly: true,
  isRepeatable: true,
  refusalIn: () => undefined,
  rule: demandAll((request, state) => toChange(findEdited(state, request))),
  request: messageCodec<EditRequest>({
    caller: text(1),
    edit: required(editField, 'unknown edit'),
    checkTargets: maybe(texts(6)),
  }),
  response: outcomeCodec,
};

/** The instance that an edit is for. */
export function findEdited(state: State, { edit, caller }: EditRequest): Instance | undefined {
  if (edit.type !== 'remove-check') return findInstance(state, edit.id, caller);
  const id = serviceInMaintenance(edit.checkId);
  if (id === undefined) return findByCheck(state, edit.checkId, caller);
  const instance = findInstance(state, id, caller);
  return instance?.maintenance ? instance : undefined;
}

/** The permission that any change of an instance needs. */
export function toChange(instance: Pick<Instance, 'service'> | undefined): readonly AclDemand[] {
  if (instance === undefined) return [];
  return [{ resource: 'service', name: instance.service.service, access: 'write' }];
}
