import type * as api from '@konsul/client/api';
import type { OrUndefined } from '@konsul/client/fetch';
import { checkFields } from '../../../config/check-fields.js';
import type { CheckRegistration, ConfiguredService } from '../../../config/definitions.js';
import { parseConfigText, readConfigText } from '../../../config/document.js';
import { readFragment } from '../../../config/fragment.js';
import { plainPart } from '../../../config/plain-fields.js';
import { serviceFields } from '../../../config/service-fields.js';
import { AgentError } from '../../../errors.js';
import { filledView, type PlainIn } from '../../../kit/plain-views.js';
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
