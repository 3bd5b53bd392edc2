import type { AgentConfig } from '../../../../config/agent-config.js';
import { type CheckRegistration, effectiveCheck, hasKind } from '../../../../config/definitions.js';
import type { ServiceRegistration } from '../local-services.js';
import { completeService } from './complete-service.js';
import {
  type CheckRecord,
  checkRecordOf,
  isMaintenanceCheckId,
  maintenanceRecordOf,
  namedServiceChecks,
  type RecordContext,
  type RegistrationOrigin,
  type ServiceRecord,
} from './records.js';
import {
  loneCheckProblem,
  type RegistrationLimits,
  serviceCheckProblem,
  serviceProblem,
} from './registration-rules.js';

/** The settings that decide which registrations are allowed. */
export type RecordSettings = Pick<
  AgentConfig,
  'nodeName' | 'enableScriptChecks' | 'enableLocalScriptChecks'
>;

/** A service with its checks, ready to be added. */
export interface ServiceRecords {
  readonly service: ServiceRecord;
  readonly checks: readonly CheckRecord[];
}

/** A check as the data directory holds it. */
interface StoredCheck extends Pick<CheckRecord, 'registration' | 'token'> {
  /** Why its definition cannot be used. */
  readonly problem?: string;
}

/** Converts registrations into records, or refuses them with Consul's error texts. */
export class RecordMaker {
  readonly #settings: RecordSettings;

  constructor(settings: RecordSettings) {
    this.#settings = settings;
  }

  /**
   * Makes the records of a service and its checks. @returns a text with the reason if the service
   * is refused.
   */
  ofService(
    registration: ServiceRegistration,
    origin: RegistrationOrigin,
  ): ServiceRecords | string {
    const limits = this.#limits(origin);
    const service = completeService(registration.service);
    const { token } = registration;
    const problem = serviceProblem(service);
    if (problem !== undefined) return problem;
    const checks: CheckRecord[] = [];
    for (const given of namedServiceChecks(service, registration.checks)) {
      const check = effectiveCheck(given);
      const checkProblem = serviceCheckProblem(check, limits);
      if (checkProblem !== undefined) return checkProblem;
      checks.push(checkRecordOf(check, this.context(check.token ?? token, origin)));
    }
    return { service: { service, token, origin }, checks };
  }

  /** Makes the record of a check. @returns a text with the reason if the check is refused. */
  ofCheck(
    given: CheckRegistration,
    token: string,
    origin: RegistrationOrigin,
  ): CheckRecord | string {
    const id = given.id ?? '';
    const check = effectiveCheck({ ...given, id: id === '' ? (given.name ?? '') : id });
    const problem = loneCheckProblem(check, this.#limits(origin));
    return problem ?? checkRecordOf(check, this.context(token, origin));
  }

  /** Like {@link ofService}, for a service in the data directory. */
  ofStoredService({
    service,
    token,
  }: Pick<ServiceRecord, 'service' | 'token'>): ServiceRecords | string {
    return this.ofService({ service, checks: [], token, replaceExistingChecks: false }, 'api');
  }

  /** Like {@link ofCheck}, for a check or a maintenance in the data directory. */
  ofStoredCheck({ registration, token, problem }: StoredCheck): CheckRecord | string {
    if (problem !== undefined) return problem;
    const { id = '', serviceId = '', notes = '' } = registration;
    return isMaintenanceCheckId(id) && !hasKind(registration)
      ? maintenanceRecordOf({ serviceId, reason: notes }, this.context(token, 'api'))
      : this.ofCheck(registration, token, 'api');
  }

  context(token: string, origin: RegistrationOrigin): RecordContext {
    return { nodeName: this.#settings.nodeName, token, origin };
  }

  #limits(origin: RegistrationOrigin): RegistrationLimits {
    const { enableScriptChecks, enableLocalScriptChecks } = this.#settings;
    const isFromFile = origin === 'file';
    return {
      isFromFile,
      mayRunScripts: enableScriptChecks || (isFromFile && enableLocalScriptChecks),
    };
  }
}
