import type { Clock, Logger } from '@konsul/runtime';
import type { AuditSettings, AuditSinkSettings } from '../config/access-settings.js';
import { type AuditedRequest, auditEntry, auditLine } from './audit-line.js';
import { type Conditions, conditionOf } from './conditions.js';
import { RotatingFile } from './rotating-file.js';

/** Records HTTP requests and their callers. */
export interface AuditTrail {
  note(request: AuditedRequest): void;
  /** Resolves once all waiting entries are written or lost. */
  settled(): Promise<void>;
}

interface AuditParts {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly conditions?: Conditions;
}

/**
 * Creates the audit log. It writes to the configured files or, if there are none, to the agent's
 * log.
 */
export function createAuditTrail(
  { sinks }: Pick<AuditSettings, 'sinks'>,
  parts: AuditParts,
): AuditTrail {
  const { logger } = parts;
  const files = Object.values(sinks).map((sink) => openSink(sink, parts));
  return {
    note(request): void {
      const entry = auditEntry(request);
      if (files.length === 0) {
        logger.info('audit', entry);
        return;
      }
      const line = auditLine(entry);
      for (const file of files) file.write(line);
    },
    async settled(): Promise<void> {
      await Promise.all(files.map((file) => file.settled()));
    },
  };
}

function openSink(
  { path = '', mode = '0600', ...rotation }: Partial<AuditSinkSettings>,
  { clock, logger, conditions }: AuditParts,
): RotatingFile {
  return new RotatingFile({
    path,
    mode: Number.parseInt(mode, 8),
    bytesMax: rotation.rotateBytes ?? 0,
    ageMsMax: rotation.rotateDurationMs ?? 0,
    keptCountMax: rotation.rotateMaxFiles ?? 0,
    clock,
    condition: conditionOf(conditions, 'task-failing', `writing the audit log ${path}`),
    onFailure: (error) => logger.error('the audit log cannot be written', { path, error }),
  });
}
