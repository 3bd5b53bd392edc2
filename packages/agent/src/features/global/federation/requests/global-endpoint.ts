import { type WriteEndpointOptions, writeEndpoint } from '../../../../kit/write-endpoint.js';
import type { Command } from '../../../../store/command.js';
import type { GlobalRule, GlobalWriteEndpoint } from '../../../global-rule.js';

/** Like {@link writeEndpoint}, for a command that can change global data. */
export function globalEndpoint<Input, Value>(
  command: Command<string, Input, Value>,
  options: NoInfer<
    WriteEndpointOptions<Input, Value> & {
      readonly global: Omit<GlobalRule<Input, Value>, 'run'>;
    }
  >,
): GlobalWriteEndpoint<Input, Value> {
  return {
    ...writeEndpoint<Input, Value>(command, options),
    global: { ...options.global, run: (transaction, input) => command.reduce(transaction, input) },
  };
}
