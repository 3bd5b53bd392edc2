import { execFileSync } from 'node:child_process';

/** The name and release of a program, such as "Consul v1.7.3". */
export function versionOf(command) {
  const [program, ...words] = command.split(' ');
  return execFileSync(program, [...words, 'version'], { encoding: 'utf8' }).split('\n')[0];
}
