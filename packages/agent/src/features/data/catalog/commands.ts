import type { Codec } from '../../../store/codec.js';
import { type Command, defineCommand, type Tagged } from '../../../store/command.js';
import { entryCodec } from '../../../store/command-set.js';
import { flag, many, maybe, messageCodec, nested, text } from '../../../store/message.js';
import { registrationGrowth } from './growth.js';
import { formatOfParts } from './log-formats.js';
import type {
  CheckDefinition,
  Deregistration,
  NodeDefinition,
  Registration,
  ServiceDefinition,
} from './model.js';
import { checkCodec, nodeCodec, serviceCodec } from './records.js';
import { applyDeregister, applyRegister } from './register.js';

// The casts are safe although definitions lack the index fields of stored records: the codec leaves
// out missing fields, and reads them as 0.
const registrationCodec: Codec<Registration> = messageCodec<Registration>({
  node: nested(1, nodeCodec as Codec<NodeDefinition>),
  skipNodeUpdate: flag(2),
  service: maybe(nested(3, serviceCodec as Codec<ServiceDefinition>)),
  checks: many(4, checkCodec as Codec<CheckDefinition>),
});

/** Registers a node in the catalogue, with a service and checks on it. */
export const registerCommand: Command<'register', Registration> = defineCommand({
  type: 'register',
  number: 11,
  growth: registrationGrowth,
  body: registrationCodec,
  format: (registration) => formatOfParts(registration),
  reduce: (transaction, registration) => applyRegister(transaction, registration),
});

/** Removes a service, a check or a whole node from the catalogue. */
export const deregisterCommand: Command<'deregister', Deregistration> = defineCommand({
  type: 'deregister',
  number: 12,
  growth: 'none',
  format: () => 1,
  body: messageCodec({
    node: text(1),
    serviceId: text(2),
    checkId: text(3),
    datacenter: text(4),
  }),
  reduce: (transaction, deregistration) => applyDeregister(transaction, deregistration),
});

/** A registration with the name of its command, as an endpoint receives it. */
export type RegisterCommand = Tagged<typeof registerCommand>;
export type DeregisterCommand = Tagged<typeof deregisterCommand>;
export type CatalogCommand = RegisterCommand | DeregisterCommand;

/** Codec of the log entries of both commands, to register and to deregister. */
export const catalogCommandCodec: Codec<CatalogCommand> = entryCodec(
  registerCommand,
  deregisterCommand,
);
