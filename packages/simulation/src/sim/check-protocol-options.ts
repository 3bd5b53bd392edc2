import type { SimulatedProtocol } from '../simulated-protocol.js';
import { SimulationError } from '../simulation-error.js';
import type { SimulationDescription } from './description.js';

type Settings = readonly (readonly [key: string, value: string])[];

/**
 * Lets the protocol check its options in the description before the run starts. A protocol without
 * `checkOptions` is not asked; it may still throw when its first member starts.
 *
 * @throws SimulationError `OPTION_INVALID` with the protocol's message, and the line of the wrong
 * option if it can be found.
 */
export function checkProtocolOptions(
  protocol: SimulatedProtocol,
  { options, optionLines }: Pick<SimulationDescription, 'options' | 'optionLines'>,
): void {
  const settings = Object.entries(options);
  const refusal = refusalOf(protocol, settings);
  if (refusal === undefined) return;
  const [key = '', value = ''] = findCulprit(protocol, settings, refusal) ?? [];
  const line = optionLines?.get(key);
  const where = line === undefined ? 'set' : `line ${line}: set ${key} ${value}`;
  throw new SimulationError('OPTION_INVALID', `${where}: ${refusal.message}`, { cause: refusal });
}

/**
 * Finds the option that caused the error: the last option whose removal makes the protocol accept
 * the rest. If there is none, returns an option that causes the same error message on its own.
 */
function findCulprit(
  protocol: SimulatedProtocol,
  settings: Settings,
  { message }: Error,
): Settings[number] | undefined {
  const heals = (one: Settings[number]): boolean => {
    const others = settings.filter((other) => other !== one);
    return refusalOf(protocol, others) === undefined;
  };
  const isRefused = (one: Settings[number]): boolean =>
    refusalOf(protocol, [one])?.message === message;
  return settings.filter(heals).at(-1) ?? settings.find(isRefused);
}

function refusalOf(protocol: SimulatedProtocol, settings: Settings): Error | undefined {
  try {
    protocol.checkOptions?.(Object.fromEntries(settings));
    return undefined;
  } catch (error) {
    return error instanceof Error ? error : new Error(String(error));
  }
}
