import { basename, relative } from 'node:path';

/**
 * Returns the command that starts this program from a directory: the program's name if it is
 * installed, otherwise the path of its file.
 */
export function describeProgram(scriptPath: string, directory: string): string {
  if (/\.[cm]js$/.test(scriptPath)) return `node ${relative(directory, scriptPath)}`;
  const name = basename(scriptPath);
  return scriptPath.includes('/node_modules/.bin/') ? `npx --no-install ${name}` : name;
}
