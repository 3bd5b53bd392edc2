import { planOfRegistration, type RegisteredProxy } from '@konsul/mesh/core/internal';
import type { AgentConfig } from '../config/agent-config.js';
import { boundNotices, type CheckRegistration } from '../config/definitions.js';
import { serviceDnsWarning } from '../config/dns-name.js';
import type { Findings } from '../config/findings.js';
import { RecordMaker } from '../features/data/catalog/local/record-maker.js';
import type { CheckRecord } from '../features/data/catalog/local/records.js';
import { WILDCARD_ADDRESS } from '../features/data/catalog/local/registration-rules.js';
import { CONNECT_PROXY } from '../features/data/catalog/mesh.js';
import type { ServiceDefinition } from '../features/data/catalog/model.js';
import { agentServiceView } from '../features/data/catalog/service-view.js';
import { targetProblem } from '../probes/probe-target.js';
import { configuredChecks, configuredServices, reasonToLeaveOut } from './definitions.js';
import { collisionNotices } from './shared-check-ids.js';
import { sidecarIdOf, sidecarPortNotice, sidecarPortProblem } from './sidecar.js';

/**
 * Checks the services and checks in configuration files by the same rules as those from the API.
 */
export function checkDefinitions(config: AgentConfig, findings: Findings): void {
  const maker = new RecordMaker(config);
  const serviceIds = new Set<string>();
  const checks: CheckRecord[] = [];
  const portlessSidecars = new Set(
    config.services.flatMap(({ id, name, connect }) =>
      connect?.sidecar && !connect.sidecar.port && !connect.sidecar.ports?.length
        ? sidecarIdOf(id || name)
        : [],
    ),
  );
  for (const registration of configuredServices(config)) {
    const { service } = registration;
    noteIgnoredSettings(service, config, findings);
    const sidecar = portlessSidecars.has(service.id) ? service : undefined;
    const subject = `service ${JSON.stringify(service.service)}`;
    if (serviceIds.has(service.id)) {
      const text = `the id ${JSON.stringify(service.id)} is given more than once; the last definition counts, and keeps the earlier checks that it does not replace`;
      findings.warning('services', subject, text);
    }
    serviceIds.add(service.id);
    const dnsWarning = serviceDnsWarning(service.service, service.tags);
    if (dnsWarning) findings.warning('services', subject, dnsWarning);
    const notice = sidecar && sidecarPortNotice(sidecar.port, config.ports);
    if (notice) findings.warning('services', subject, notice);
    const records =
      sidecarPortProblem(sidecar, config.ports) ?? maker.ofService(registration, 'file');
    if (typeof records === 'string') findings.problem('services', subject, withFix(records));
    else checks.push(...records.checks);
  }
  for (const service of config.services) {
    const reason = reasonToLeaveOut(service);
    if (reason === undefined) continue;
    findings.warning(
      'services',
      `service ${JSON.stringify(service.name)}`,
      `is left out, because ${reason}`,
    );
  }
  for (const { name, datacenter = config.datacenter } of config.services) {
    if (datacenter.toLowerCase() === config.datacenter) continue;
    const text = `belongs to the datacenter of this agent, "${config.datacenter}", not to "${datacenter}"`;
    findings.problem('services', `service ${JSON.stringify(name)}`, text);
  }
  for (const { check, token } of configuredChecks(config)) {
    const subject = `check ${JSON.stringify(check.name ?? check.id ?? '')}`;
    const record = maker.ofCheck(check, token, 'file');
    if (typeof record === 'string') {
      findings.problem('checks', subject, record);
      continue;
    }
    checks.push(record);
    const { serviceId } = record.check;
    if (serviceId === '' || serviceIds.has(serviceId)) continue;
    const text = `waits until service ${JSON.stringify(serviceId)} is registered, which no file does`;
    findings.warning('checks', subject, text);
  }
  noteFaultyChecks(config, checks, findings);
  for (const text of collisionNotices(checks)) findings.warning('checks', 'checks', text);
  noteUnusedValues(
    'services',
    config.services.flatMap(({ checks = [] }) => checks),
    findings,
  );
  noteUnusedValues('checks', config.checks, findings);
}

/** The API refuses these checks. Consul starts with them in a file. */
function noteFaultyChecks(
  config: AgentConfig,
  records: readonly CheckRecord[],
  findings: Findings,
): void {
  for (const { id, name } of config.checks) {
    if (name === undefined)
      findings.warning('checks', `check ${JSON.stringify(id)}`, 'has no name, so its id is used');
  }
  for (const { registration: check } of records) {
    const warn = (text: string): void =>
      findings.warning(
        check.serviceId ? 'services' : 'checks',
        `check ${JSON.stringify(check.id)}`,
        text,
      );
    const problem = targetProblem(check);
    if (problem !== undefined) warn(`will always fail: ${problem}`);
    if (check.dockerContainerId !== undefined && check.args === undefined)
      warn('has a docker_container_id, which has no effect without args');
  }
}

/** Only warns, because any other proxy may read the registration. */
function noteIgnoredSettings(
  service: ServiceDefinition,
  config: AgentConfig,
  findings: Findings,
): void {
  if (service.kind !== CONNECT_PROXY) return;
  const plan = planOfRegistration(agentServiceView(service, '') as unknown as RegisteredProxy);
  const warn = (text: string): void =>
    findings.warning('services', `service ${JSON.stringify(service.service)}`, text);
  if (typeof plan === 'string') {
    warn(`the built-in proxy cannot run: ${plan}; nor can Envoy`);
    return;
  }
  const { ignored = [], envoyOnly = [] } = plan;
  const isForEnvoy = config.xds.isEnabled && !config.connect.isRunningProxies;
  if (ignored.length === (isForEnvoy ? envoyOnly.length : 0)) return;
  const ofEnvoy = envoyOnly.length > 0 ? `Envoy acts on ${envoyOnly.join(', ')}` : 'so does Envoy';
  warn(`the built-in proxy ignores ${ignored.join(', ')}; ${ofEnvoy}`);
}

function noteUnusedValues(
  setting: 'services' | 'checks',
  checks: readonly CheckRegistration[],
  findings: Findings,
): void {
  for (const check of checks) {
    const subject = `check ${JSON.stringify(check.name ?? '')}`;
    for (const text of boundNotices(check)) findings.warning(setting, subject, text);
    if (check.shell === undefined || check.dockerContainerId !== undefined) continue;
    const text = 'has a shell, which has no effect without docker_container_id';
    findings.warning(setting, subject, text);
  }
}

/** Consul starts with a wildcard address in a file, so the refusal needs more than the API's text. */
function withFix(problem: string): string {
  if (problem !== WILDCARD_ADDRESS) return problem;
  return `${problem}: nobody can call 0.0.0.0 or ::, and Consul's catalog refuses them, too; leave the address out to use that of the node`;
}
