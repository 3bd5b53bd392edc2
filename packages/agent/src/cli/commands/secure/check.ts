import type { SecurityFile } from '../../../config/security-file-fields.js';
import type { CliCommand } from '../../command.js';
import { refuse } from './file-options.js';
import { type OpenedFile, openFiles } from './operator-files.js';

/** `secure check`. Not a command of Consul, which has no such files. */
export const secureCheck: CliCommand = {
  usage: 'FILE FILE...',
  help: 'Checks that the server files of datacenters make them members of the federation of the first file. Run it before you link them by areas without -tenant. It exits with 1 if a file is that of a tenant, or of another federation. The command calls no agent, and changes no file.',
  flags: [],
  async run({ host, positionals, say, complain }) {
    const [first, ...others] =
      positionals.length < 2 ? [] : openFiles(host, positionals).map(requireServer);
    if (first === undefined) return refuse('Name the server files of at least two datacenters');
    const problems = others.flatMap((other) => problemOf(other, first) ?? []);
    for (const problem of problems) complain(problem);
    if (problems.length > 0) return 1;
    say('The files are for members of one federation.');
    return 0;
  },
};

function requireServer(opened: OpenedFile): OpenedFile {
  if (opened.file.role === 'server') return opened;
  return refuse(`${opened.path} is for client agents, and does not tell their federation`);
}

/** Undefined for a shared file, which serves any datacenter of its root. */
function primaryOf(file: SecurityFile): string | undefined {
  return file.primary_datacenter ?? file.datacenter;
}

function problemOf({ path, file }: OpenedFile, first: OpenedFile): string | undefined {
  const [own, wanted] = [primaryOf(file), primaryOf(first.file)];
  if (!file.roots.some((root) => first.file.roots.includes(root))) {
    return `${path} and ${first.path} have no root in common, so they are for different federations. Fetch the right file, or write one with "konsul secure init" beside the konsul-root.json of ${first.path}.`;
  }
  if (own === undefined || wanted === undefined || own === wanted) return undefined;
  const role =
    file.primary_datacenter === undefined
      ? 'was written without -primary, as for a tenant'
      : `is for the federation of ${own}`;
  return `${path} ${role}, so ${file.datacenter} is no member of the federation of ${wanted}. Link it only as a tenant. If it may read and change all data of the members, run "konsul secure federate -primary=${wanted} ${path}" instead.`;
}
