import { join } from 'node:path';
import { type Disk, decodeText, type Logger } from '@konsul/runtime/internal';
import { RequestError } from '../../../../request/request-error.js';
import { entryOf } from '../../../../store/command-set.js';
import { treeOf } from '../../../../store/state.js';
import { otherHome } from '../../../global/federation/home.js';
import { primaryOfTokens } from '../../../global/federation/server/federation-report.js';
import {
  type GlobalLog,
  writeEverywhere,
} from '../../../global/federation/server/write-everywhere.js';
import { roleOf } from '../../../global/federation/table.js';
import { type BootstrapResult, noteBootstrap } from '../bootstrap-commands.js';
import { anonymousToken } from '../built-in.js';
import { tokensOf } from '../lookup.js';
import type { TokenDefinition } from '../model.js';
import { bootstrapWrite } from '../own-writes.js';
import { bootstrapTable, GLOBAL_TOKENS, tokenTable } from '../table.js';

/**
 * A file in the leader's data directory that allows another bootstrap. Writing it proves access to
 * the server.
 */
const RESET_FILE = 'acl-bootstrap-reset';

export interface AclBootstrapOptions extends GlobalLog {
  readonly datacenter: string;
  /** The primary datacenter of the configuration, whose tokens are valid everywhere. */
  readonly primaryDatacenter: string | undefined;
  /** The secret of the agent token that the leader creates before any bootstrap. */
  readonly initialAgent?: string | undefined;
  /** The data directory. Without one, there can be no reset file. */
  readonly dataDirectory: string | undefined;
  readonly disk: Disk;
  readonly logger: Logger;
}

/**
 * Makes the first management token. Another one needs a reset file that contains the log index of
 * the last bootstrap; without the file, the result has that index and no token. Rejects with a
 * RequestError if the file contains another index, or if this datacenter is not the primary.
 */
export async function bootstrap(
  options: AclBootstrapOptions,
  token: TokenDefinition,
): Promise<BootstrapResult> {
  const { holder, datacenter, dataDirectory, disk, logger } = options;
  const primary = primaryOfTokens(holder.state, options.primaryDatacenter);
  if (primary !== undefined && primary !== datacenter) {
    const where = `the bootstrap token is made in the primary datacenter "${primary}"`;
    throw new RequestError('DENIED', `ACL support disabled: ${where}`, { reason: 'DISABLED' });
  }
  if (isBootstrappedElsewhere(options)) await options.consensus.propose(entryOf(noteBootstrap, {}));
  const last = treeOf(holder.state, bootstrapTable).get('')?.resetIndex;
  if (last === undefined)
    return await writeEverywhere(options, bootstrapWrite, { token, resetIndex: 0 });
  const path = dataDirectory === undefined ? undefined : join(dataDirectory, RESET_FILE);
  const bytes = path && (await disk.readFile(path).catch(() => undefined));
  if (!path || !bytes) return { token: undefined, resetIndex: last };
  const text = resetText(bytes);
  const resetIndex = Number(text.trim() || Number.NaN);
  if (resetIndex !== last) {
    const indexes = `specified ${JSON.stringify(text.trim().slice(0, 20))}, reset index: ${last}`;
    throw new RequestError('INTERNAL', `Invalid bootstrap reset index (${indexes})`);
  }
  // Remove the file before the write, so that it cannot allow another bootstrap later: a restored
  // backup can bring back the log index that the file names.
  await disk.remove(path);
  logger.warn('making another bootstrap token, as the reset file allows', { path });
  const made = await writeEverywhere(options, bootstrapWrite, { token, resetIndex });
  // In a federation, the token is written as global data, which does not record the log index of
  // the bootstrap. Record a new index separately in that case. Otherwise a reset file with the old
  // index would allow yet another bootstrap.
  const isNoted = treeOf(holder.state, bootstrapTable).get('')?.resetIndex !== last;
  if (isNoted) return made;
  // Report no failure: the token exists, and an error would keep its secret from the caller.
  await options.consensus.propose(entryOf(noteBootstrap, {})).catch((error: unknown) => {
    logger.warn('the reset index of the bootstrap was not renewed', { error });
  });
  return made;
}

/**
 * Whether a former primary has made the first token, and this datacenter has no record of that. The
 * record is local, and the token may have been deleted before this datacenter could copy it. Any
 * global token that only a manager can have created proves the bootstrap. An elected primary
 * assumes one without proof, since an election must give nobody a right.
 */
function isBootstrappedElsewhere({
  holder: { state },
  datacenter,
  initialAgent,
}: AclBootstrapOptions): boolean {
  if (treeOf(state, bootstrapTable).size > 0) return false;
  if (otherHome(state, datacenter) !== undefined) return true;
  const hasMoved = (roleOf(state).record?.epoch ?? 1) > 1;
  if (!hasMoved) return false;
  const builtIn = [anonymousToken.secretId, initialAgent].filter(
    (secret) => secret && tokensOf(state).bySecret(secret)?.isLocal === false,
  );
  return treeOf(state, tokenTable).count(GLOBAL_TOKENS) > builtIn.length;
}

function resetText(bytes: Uint8Array): string {
  try {
    return decodeText(bytes);
  } catch (error) {
    throw new RequestError('INTERNAL', `${RESET_FILE}: ${(error as Error).message}`);
  }
}
