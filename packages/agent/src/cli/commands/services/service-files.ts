import type * as api from '@konsul/client/api';
import type { OrUndefined } from '@konsul/client/fetch';
import { checkFields } from '../../../config/check-fields.js';
import type { CheckRegistration, ConfiguredService } from '../../../config/definitions.js';
import {
  listConfigFiles,
  parseConfigText,
  readConfigText,
  skippedFileWarnings,
} from '../../../config/document.js';
import { readFragment } from '../../../config/fragment.js';
import { plainPart } from '../../../config/plain-fields.js';
import { serviceFields } from '../../../config/service-fields.js';
import { AgentError } from '../../../errors.js';
import { filledView, type PlainIn } from '../../../kit/plain-views.js';
import type { CliHost } from '../../command.js';
import { printable } from '../../printable.js';

/**
 * The services that configuration files define. A directory stands for the files that an agent
 * reads in it.
 *
 * @throws AgentError `INVALID_CONFIG` for an invalid file, or if no file defines a service.
 */
export async function servicesOfFiles(
  paths: readonly string[],
  { configHost: host, stderr }: CliHost,
): Promise<readonly ConfiguredService[]> {
  const services: ConfiguredService[] = [];
  const warn = (line: string): void => stderr(printable(`Warning: ${line}\n`));
  for (const line of paths.flatMap((path) => skippedFileWarnings(path, { host }))) warn(line);
  for (const file of paths.flatMap((path) => listConfigFiles(path, { host }))) {
    const document = await parseConfigText(readConfigText(file, { host }));
    const { fragment, problems, warnings } = readFragment(file, document);
    if (problems.length > 0) throw new AgentError('INVALID_CONFIG', problems.join('\n'));
    for (const line of warnings) warn(line);
    if (fragment.checks?.length) warn(`${file}: checks outside of a service are left out`);
    services.push(...(fragment.services ?? []));
  }
  if (services.length > 0) return services;
  throw new AgentError('INVALID_CONFIG', `${paths.join(', ')}: defines no service`);
}

/** Converts a service into the format of the API. */
export function registrationOf(
  service: ConfiguredService,
): OrUndefined<api.AgentServiceRegistration> {
  const { connect } = service;
  return {
    ...definitionOf(service),
    Name: service.name,
    Connect: connect && {
      Native: connect.isNative,
      SidecarService: connect.sidecar && definitionOf(connect.sidecar),
    },
  };
}

function definitionOf(service: Partial<ConfiguredService>): OrUndefined<api.ServiceDefinition> {
  const { taggedAddresses, weights, locality } = service;
  const plain = filledView(serviceFields, plainPart(serviceFields, service));
  return {
    ...(plain satisfies PlainIn<api.ServiceDefinition, typeof serviceFields>),
    ID: service.id,
    Name: service.name,
    Kind: service.kind,
    Tags: service.tags,
    Meta: service.meta,
    Address: service.address,
    Port: service.port,
    Ports: service.ports?.map(({ name, port, isDefault }) => ({
      Name: name,
      Port: port,
      Default: isDefault,
    })),
    TaggedAddresses:
      taggedAddresses &&
      Object.fromEntries(
        Object.entries(taggedAddresses).map(([name, { address, port = 0 }]) => [
          name,
          { Address: address, Port: port },
        ]),
      ),
    Weights: weights && { Passing: weights.passing ?? 1, Warning: weights.warning ?? 1 },
    Locality: locality && { Region: locality.region ?? '', Zone: locality.zone ?? '' },
    Failover: service.failover?.map(({ datacenter, instanceCount }) => ({
      Datacenter: datacenter,
      Targets: instanceCount,
    })),
    Proxy: service.proxy,
    Checks: service.checks?.map(checkOf),
    Token: service.token,
  };
}

function checkOf(check: CheckRegistration): OrUndefined<api.AgentServiceCheck> {
  const plain = filledView(checkFields, plainPart(checkFields, check));
  return {
    ...(plain satisfies PlainIn<api.AgentCheckRegistration, typeof checkFields>),
    CheckID: check.id,
    Status: check.status,
    Token: check.token,
    ExpectedStatuses: check.expectedStatuses,
    Header: check.header,
    H2PingUseTLS: check.h2pingUseTls,
    Args: check.args,
  };
}
