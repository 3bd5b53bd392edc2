import { demandAll } from '../../../../kit/access-rules.js';
import type { Codec } from '../../../../store/codec.js';
import type { Command } from '../../../../store/command.js';
import { entryOf } from '../../../../store/command-set.js';
import type { GlobalEndpoint, GlobalRule } from '../../../global-rule.js';

/** The codec of a command that returns nothing. */
export const noResultCodec: Codec<undefined> = {
  encode: () => new Uint8Array(0),
  decode: () => undefined,
};

/** A change of global data that a server makes on its own behalf. */
export type OwnWrite<Input, Value> = Required<GlobalEndpoint<Input, Value>>;

/** Declares a command by which the primary's leader changes global data on its own behalf. */
export function ownWrite<Input, Value>(
  command: Command<string, Input, Value>,
  response: Codec<Value>,
  rule: Omit<GlobalRule<Input, Value>, 'run'>,
): OwnWrite<Input, Value> {
  return {
    name: command.type,
    // No other datacenter sends such a request. If one did, it would need the right that allows
    // every write.
    rule: demandAll(() => [{ resource: 'acl', name: '', access: 'write' }]),
    request: command.body,
    response,
    command: (input) => entryOf(command, input),
    global: { ...rule, run: (transaction, input) => command.reduce(transaction, input) },
  };
}
