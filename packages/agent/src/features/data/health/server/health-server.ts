import { bind, type ServerModule, type ServerParts } from '../../../../cluster/server-module.js';
import { commandError } from '../../../../request/command-error.js';
import { RequestError } from '../../../../request/request-error.js';
import { isFailure } from '../../../../store/apply-entry.js';
import { entryOf } from '../../../../store/command-set.js';
import { claimFailure } from '../../catalog/node-claims.js';
import { validateRegistration } from '../../catalog/register.js';
import { txnCommand } from '../../transactions/commands.js';
import { txnApply } from '../../transactions/endpoints.js';
import { noRecord } from '../../transactions/messages.js';
import { healthCheckOutputs } from '../check-outputs.js';
import { healthNodeReport, type NodeReport, planReport } from '../node-report.js';
import { SecretSweeper } from './secret-sweeper.js';
import { writeOutputs } from './write-outputs.js';

const ATTEMPT_COUNT_MAX = 3;

interface ReportParts {
  readonly holder: Pick<ServerParts['holder'], 'state'>;
  readonly consensus: Pick<ServerParts['consensus'], 'propose'>;
}

/** The part of health that runs only on servers: takes the results that nodes report. */
export function healthServer(server: ServerParts): ServerModule {
  const sweeper = new SecretSweeper(server);
  return {
    answers: [
      bind(healthNodeReport, (report) => applyReport(server, report)),
      bind(healthCheckOutputs, (outputs, caller) => writeOutputs(server, outputs, caller)),
    ],
    begin: () => sweeper.begin(),
    end: () => sweeper.end(),
    stop: () => sweeper.stop(),
  };
}

/**
 * Writes a report by check-and-set, so that it never overwrites a status which the service's token
 * has written since the state was read.
 */
export async function applyReport(
  { holder, consensus }: ReportParts,
  report: NodeReport,
): Promise<readonly string[]> {
  for (let attempt = 1; ; attempt += 1) {
    const failure =
      validateRegistration({ skipNodeUpdate: true, ...report }) ??
      claimFailure(holder.state, report.node);
    if (failure !== undefined) throw commandError(failure);
    const { writes, differingIds } = planReport(holder.state, report);
    if (writes.length === 0) return differingIds;
    const operations = writes.map((check) => ({
      ...noRecord,
      verb: 'cas',
      sessionId: undefined,
      check,
    }));
    const entry = entryOf(txnCommand, { operations, datacenter: '' });
    const items = txnApply.answer(await consensus.propose(entry));
    if (isFailure(items)) throw commandError(items);
    const error = items[0]?.error;
    if (error === undefined) return differingIds;
    if (attempt === ATTEMPT_COUNT_MAX) throw new RequestError('INTERNAL', error.what);
  }
}
