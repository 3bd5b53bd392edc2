import type { CheckRegistration, ConfiguredService } from '../../../config/definitions.js';
import { parseConfigText, readConfigText } from '../../../config/document.js';
import { readFragment } from '../../../config/fragment.js';
import { AgentError } from '../../../errors.js';
import type { CliHost } from '../../command.js';

/** The services that configuration files define. @throws AgentError `INVALID_CONFIG` for an invalid file. */
export async function servicesOfFiles(
  paths: readonly string[],
  { configHost }: CliHost,
): Promise<readonly ConfiguredService[]> {
  const services: ConfiguredService[] = [];
  for (const path of paths) {
    const text = readConfigText(path, { host: configHost });
    const { fragment, problems } = readFragment(path, await parseConfigText(text));
    if (problems.length > 0) throw new AgentError('INVALID_CONFIG', problems.join('\n'));
    const found = fragment.services ?? [];
    if (found.length === 0) throw new AgentError('INVALID_CONFIG', `${path}: defines no service`);
    services.push(...found);
  }
  return services;
}

/** Converts a service into the format of the API. */
export function registrationOf(
  service: Partial<ConfiguredService>,
): Readonly<Record<string, unknown>> {
  const { checks, ports, connect, ...definition } = service;
  const { isNative, sidecar } = connect ?? {};
  return {
    ...definition,
    ...(checks === undefined ? {} : { checks: checks.map(checkOf) }),
    ...(ports === undefined
      ? {}
      : { ports: ports.map(({ isDefault, ...port }) => ({ ...port, default: isDefault })) }),
    ...(connect === undefined
      ? {}
      : {
          connect: {
            native: isNative,
            ...(sidecar === undefined ? {} : { sidecarService: registrationOf(sidecar) }),
          },
        }),
  };
}

/**
 * Converts a check into the format of the API, where some fields have other names, and durations
 * have a unit.
 */
function checkOf(check: CheckRegistration): Readonly<Record<string, unknown>> {
  return Object.fromEntries(
    Object.entries(check).map(([name, value]) => {
      if (name === 'outputBytesMax') return ['outputMaxSize', value];
      if (name === 'id') return ['checkId', value];
      return name.endsWith('Ms') ? [name.slice(0, -'Ms'.length), `${value}ms`] : [name, value];
    }),
  );
}
