import { randomUuid } from '@konsul/runtime/internal';
import type { ServerParts } from '../../../../cluster/server-module.js';
import type { SecurityFile } from '../../../../config/security-file-fields.js';
import { commandError } from '../../../../request/command-error.js';
import { RequestError } from '../../../../request/request-error.js';
import type { Command } from '../../../../store/command.js';
import { entryOf } from '../../../../store/command-set.js';
import { changeEnrolment } from '../commands.js';
import { enrolmentOf } from '../table.js';

/** This server's security file, if machines enrol with it. */
export function enrollingFile({ context }: ServerParts): SecurityFile | undefined {
  const { security } = context.config;
  return security?.format === 2 && security.role === 'server' ? security : undefined;
}

/** @throws RequestError if machines do not enrol with this server's security file. */
export function requireFile(server: ServerParts): SecurityFile {
  const file = enrollingFile(server);
  if (file !== undefined) return file;
  const { nodeName } = server.context.config;
  throw new RequestError(
    'INVALID',
    `the server ${nodeName} enrols no machines: its security_file is not one that "konsul secure init -datacenter" writes`,
  );
}

/** Proposes a command. Rejects with a RequestError if it fails. */
export async function write<Input>(
  { consensus }: ServerParts,
  command: Command<string, Input>,
  input: Input,
): Promise<void> {
  const result = await consensus.propose(entryOf(command, input));
  if (result.type === 'failure') throw commandError(result);
}

/** Begins a generation if there is none. With `secretHash`, also replaces the enrolment secret. */
export async function writeEnrolment(server: ServerParts, secretHash = ''): Promise<void> {
  if (secretHash === '' && enrolmentOf(server.holder.state)?.generation) return;
  const { rng, config } = server.context;
  const change = { generation: randomUuid(rng), datacenter: config.datacenter, secretHash };
  await write(server, changeEnrolment, change);
}
