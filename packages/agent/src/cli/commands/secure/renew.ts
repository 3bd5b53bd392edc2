import { X509Certificate } from 'node:crypto';
import { booleanFlags, valueFlags } from '@konsul/runtime/command-line/internal';
import type { Days } from '../../../certificates/agent-certificates.js';
import { lifeOf } from '../../../certificates/certificate-chain.js';
import type { SecurityFile } from '../../../config/security-file-fields.js';
import { clientFlags } from '../../client-flags.js';
import type { CliCommand, CommandContext } from '../../command.js';
import { writeNewFiles } from '../tls/new-file.js';
import {
  bridgedTrust,
  createRootFile,
  createSigningFields,
  type RootFile,
} from './datacenter-files.js';
import { readLife, refuse } from './file-options.js';
import { dropFormerRoots } from './former-roots.js';
import {
  neededRoot,
  type OpenedFile,
  openDatacenterFiles,
  ROOT_FILE,
  readRootFile,
  trusts,
} from './operator-files.js';
import { textOf } from './security-files.js';
import { missedFiles } from './unnamed-files.js';

const FORMER_ROOT_FILE = 'konsul-former-root.json';

/** `secure renew`. Not a command of Consul, which has no such files. */
export const secureRenew: CliCommand = {
  usage: '[options] FILE...',
  help: `Writes a new CA into the server files of datacenters, signed by ${ROOT_FILE} in the current directory. All other fields stay. A server takes the new CA at a reload. Only -finish calls an agent, and works without ${ROOT_FILE}.`,
  flags: [
    ...clientFlags,
    ...valueFlags({ days: 'Days for which the new CA is valid. Default 1095.' }),
    ...booleanFlags({
      'new-root': `Replaces the root, too, and keeps the old one in ${FORMER_ROOT_FILE}. Name the server and client files of all datacenters; they then trust both roots.`,
      finish:
        'Takes the old root out of the files, and renews nothing. It refuses while a running agent needs that root, and names the agents that it could not check.',
      force: 'With -finish: continue even if that cuts agents off.',
    }),
  ],
  async run(context) {
    const { host, flags, positionals, say } = context;
    const files = openDatacenterFiles(host, positionals);
    if (flags.isOn('finish')) {
      if (flags.isOn('new-root'))
        refuse(
          '-finish cannot be combined with -new-root; run it once all agents have the new files',
        );
      await dropFormerRoots(context, files);
    } else if (!(await renew(context, files))) {
      say('Nothing was changed. Name a server file to renew its CA.');
      return 0;
    }
    const order = flags.isOn('finish') ? 'client agents first' : 'servers first';
    say(`Copy the changed files to their agents, and run "konsul reload" at each, ${order}.`);
    return 0;
  },
};

/** @returns whether a file has changed. */
async function renew(context: CommandContext, files: readonly OpenedFile[]): Promise<boolean> {
  const { host, flags, say } = context;
  const life = readLife(context);
  const present = await neededRoot(host);
  const isReplacing = flags.isOn('new-root');
  const root = isReplacing ? await createRootFile({ ...life, domain: present.domain }) : present;
  // Files that an earlier -new-root has not named get the new root at their next renewal.
  const former = isReplacing ? present : await readRootFile(host, FORMER_ROOT_FILE);
  const changes = [];
  for (const opened of files) {
    changes.push({ opened, fields: await renewedFields(opened, { root, former }, life) });
  }
  if (isReplacing) {
    await writeNewFiles(host, [
      { path: FORMER_ROOT_FILE, content: textOf(present), isSecret: true },
    ]);
    await host.writeSecret(ROOT_FILE, textOf(root), { hasFolder: true });
    say(`==> Saved a new root in ${ROOT_FILE}, and the old one in ${FORMER_ROOT_FILE}`);
  }
  for (const { opened, fields } of changes) {
    if (Object.keys(fields).length === 0) {
      say(`==> ${opened.path} holds no CA, and stays as it is`);
      continue;
    }
    await opened.change(fields);
    say(`==> Saved ${opened.path} with ${newsOf(fields, root)}`);
  }
  const missed = missedFiles(
    host,
    files,
    (file) => former !== undefined && trusts(file, former) && !trusts(file, root),
  );
  if (missed.length > 0) {
    context.complain(
      `Warning: some files were not named, and lack the new root. Before -finish, run: konsul secure renew ${missed.join(' ')}`,
    );
  }
  return changes.some(({ fields }) => Object.keys(fields).length > 0);
}

async function renewedFields(
  { path, file }: OpenedFile,
  { root, former }: { readonly root: RootFile; readonly former: RootFile | undefined },
  life: Days,
): Promise<Partial<SecurityFile>> {
  const signing =
    file.role === 'server' ? await createSigningFields(root, file.datacenter ?? '', life) : {};
  if (trusts(file, root)) return signing;
  if (former === undefined || !trusts(file, former)) {
    return refuse(`${path} was written with another ${ROOT_FILE}; nothing was written`);
  }
  return { ...signing, ...(await bridgedTrust(root, { file, signer: former }, life.nowMs)) };
}

function newsOf({ certificate }: Partial<SecurityFile>, root: RootFile): string {
  if (certificate === undefined) return 'both roots';
  const endOf = (pem: string): number => lifeOf(new X509Certificate(pem)).notAfterMs;
  const text = `a CA that is valid until ${new Date(endOf(certificate)).toISOString()}`;
  const isCut = endOf(certificate) >= endOf(root.certificate);
  return isCut ? `${text}. The root expires then; -new-root replaces it` : text;
}
