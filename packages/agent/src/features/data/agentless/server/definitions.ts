import type { CheckRegistration } from '../../../../config/definitions.js';
import { RequestError } from '../../../../request/request-error.js';
import { foldCase, tableKey } from '../../../../store/byte-string.js';
import { demand } from '../../../../store/message.js';
import { RecordMaker } from '../../catalog/local/record-maker.js';
import { type CheckRecord, isMaintenanceCheckId } from '../../catalog/local/records.js';
import { isLoopback } from '../../catalog/loopback.js';
import { cleanAddress, isSameAddress, nodeOf } from '../addresses.js';
import type { RegisterRequest } from '../endpoints.js';
import type { Instance, InstanceCheck } from '../model.js';
import { definitionCodec, serviceDefinitionCodec } from '../records.js';
import { byId } from '../register.js';

/** Returns why servers may not run a check of the instance at this address; undefined if they may. */
export type CheckRule = (check: CheckRegistration, address: string) => string | undefined;

// Scripts pass here, so that the rule can say that no setting allows them without an agent.
const maker = new RecordMaker({
  nodeName: '',
  enableScriptChecks: true,
  enableLocalScriptChecks: false,
});

/** The instance that a registration asks for. @throws RequestError INVALID */
export function instanceOf(request: RegisterRequest, rule: CheckRule): Instance {
  const { kind, proxy, socketPath } = request.service;
  if (/(?:proxy|gateway)$/.test(kind) || proxy !== undefined || socketPath !== '') {
    throw invalid('A proxy, a gateway or a service on a Unix socket needs a local agent');
  }
  const address = reachableAddress(request.service.address);
  const given = { ...request.service, address };
  const records = maker.ofService(
    { service: given, checks: request.checks, token: '', replaceExistingChecks: false },
    'api',
  );
  if (typeof records === 'string') throw invalid(records);
  // As on an agent, the last of two checks with one id counts.
  const checks = new Map(
    records.checks.map((record) => [
      tableKey(record.check.checkId),
      checkOf(record, address, rule),
    ]),
  );
  // Both codecs drop empty fields. Without that, no registration would equal the stored one.
  const { encode, decode } = serviceDefinitionCodec;
  const service = demand(decode(encode(records.service.service)));
  return {
    node: nodeOf(address),
    id: service.id,
    service,
    isBound: isSameAddress(request.caller, address),
    checks: [...checks.values()].sort(byId),
    maintenance: '',
    hidden: undefined,
    registrationIndex: 0,
  };
}

/** A check that is registered on its own. @throws RequestError INVALID */
export function loneCheckOf(
  given: CheckRegistration,
  { service }: Instance,
  rule: CheckRule,
): InstanceCheck {
  const record = maker.ofCheck(given, '', 'api');
  if (typeof record === 'string') throw invalid(record);
  return checkOf(record, service.address, rule);
}

function checkOf(record: CheckRecord, address: string, rule: CheckRule): InstanceCheck {
  const { checkId, status } = record.check;
  const problem = isMaintenanceCheckId(foldCase(checkId))
    ? `ID ${JSON.stringify(checkId)} belongs to maintenance`
    : rule(record.registration, address);
  if (problem !== undefined) throw invalid(`Invalid check: ${problem}`);
  const { id, serviceId, status: _, ...shared } = record.registration;
  const definition = demand(definitionCodec.decode(definitionCodec.encode(shared)));
  return { id: checkId, definition, status, output: '', isSilent: false };
}

function reachableAddress(given: string): string {
  const address = cleanAddress(given);
  if (address === '') {
    throw invalid(
      'Without a local agent, the registration needs an Address, unless the load balancer adds X-Forwarded-For',
    );
  }
  if (isLoopback(address)) {
    throw invalid(
      `Without a local agent, the registration needs an Address at which others reach the service, not ${address}`,
    );
  }
  return address;
}

function invalid(text: string): RequestError {
  return new RequestError('INVALID', text);
}
