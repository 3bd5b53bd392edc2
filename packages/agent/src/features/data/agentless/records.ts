import type { CheckRegistration } from '../../../config/definitions.js';
import { textsCodec } from '../../../kit/plain-codecs.js';
import type { Codec } from '../../../store/codec.js';
import {
  count,
  decimal,
  decimals,
  type Field,
  type Fields,
  flag,
  many,
  mappedCodec,
  maybe,
  maybeNested,
  messageCodec,
  messageMap,
  nested,
  text,
  texts,
} from '../../../store/message.js';
import type { CheckStatus, NodeService, ServiceDefinition } from '../catalog/model.js';
import { serviceCodec, statusField } from '../catalog/records.js';
import type { CheckResult, Hiding, Instance, InstanceCheck } from './model.js';

/**
 * A check without its token. The fields of checks that servers do not run are there, so that the
 * leader can say why it refuses one.
 */
export const definitionCodec: Codec<CheckRegistration> = messageCodec<
  Omit<CheckRegistration, 'token'>
>({
  id: maybe(text(1)),
  name: maybe(text(2)),
  notes: maybe(text(3)),
  serviceId: maybe(text(4)),
  status: maybe(text(5) as Field<CheckStatus>),
  ttlMs: maybe(decimal(7)),
  http: maybe(text(8)),
  method: maybe(text(9)),
  header: maybe(messageMap(10, textsCodec)),
  body: maybe(text(11)),
  expectedText: maybe(text(12)),
  expectedStatuses: maybe(decimals(13)),
  disableRedirects: maybe(flag(14)),
  tlsSkipVerify: maybe(flag(15)),
  tlsServerName: maybe(text(16)),
  tcp: maybe(text(17)),
  tcpUseTls: maybe(flag(18)),
  udp: maybe(text(19)),
  grpc: maybe(text(20)),
  grpcUseTls: maybe(flag(21)),
  h2ping: maybe(text(22)),
  h2pingUseTls: maybe(flag(23)),
  args: maybe(texts(24)),
  dockerContainerId: maybe(text(25)),
  shell: maybe(text(26)),
  aliasNode: maybe(text(27)),
  aliasService: maybe(text(28)),
  intervalMs: maybe(decimal(29)),
  timeoutMs: maybe(decimal(30)),
  successBeforePassing: maybe(decimal(31)),
  failuresBeforeWarning: maybe(decimal(32)),
  failuresBeforeCritical: maybe(decimal(33)),
  deregisterCriticalServiceAfterMs: maybe(decimal(34)),
  outputBytesMax: maybe(decimal(35)),
});

/** A service without the fields that only the catalog's records have. */
export const serviceDefinitionCodec: Codec<ServiceDefinition> = mappedCodec(serviceCodec, {
  toInner: (service) => service as NodeService,
  toOuter: ({ node, createIndex, modifyIndex, ...service }) => service,
});

export const resultFields: Fields<CheckResult> = {
  status: statusField(5),
  output: text(6),
  isSilent: flag(7),
};

export const hidingFields: Fields<Hiding> = { atWallMs: decimal(4), isBySetting: flag(5) };

export const instanceCheckCodec: Codec<InstanceCheck> = messageCodec<InstanceCheck>({
  id: text(1),
  definition: nested(2, definitionCodec),
  ...resultFields,
});

export const instanceCodec: Codec<Instance> = messageCodec<Instance>({
  node: text(1),
  id: text(2),
  service: nested(3, serviceDefinitionCodec),
  isBound: flag(4),
  checks: many(5, instanceCheckCodec),
  maintenance: text(6),
  hidden: maybeNested(7, messageCodec(hidingFields)),
  registrationIndex: count(8),
});
