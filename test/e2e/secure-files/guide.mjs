// Reads the commands of a guide, and types them as a user would.
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import { eventually, ownCheckout } from '../../support/processes/agent-process.mjs';

/** The code blocks of a guide, or of one of its sections, each with the text before it. */
export function blocksOf(guide, heading) {
  const page = readFileSync(join(ownCheckout, `docs/guides/${guide}.md`), 'utf8');
  const text = heading ? page.split(/^#+ /m).find((part) => part.startsWith(heading)) : page;
  return [...text.matchAll(/([\s\S]*?)```(\w+)\n([\s\S]*?)```/g)].map(([, before, kind, code]) => ({
    before,
    kind,
    lines: code.replaceAll('\\\n', '').trim().split('\n'),
  }));
}

export function commandsOf(guide, heading) {
  return blocksOf(guide, heading).flatMap(({ kind, lines }) => (kind === 'sh' ? lines : []));
}

/**
 * A shell in a folder, in which `konsul` is the program of a checkout.
 * @param {string[]} entry - a command that runs the shell, for example in another network.
 */
export async function shellIn(cwd, checkout = ownCheckout, entry = []) {
  const bin = join(cwd, checkout === ownCheckout ? 'bin' : 'release-bin');
  await mkdir(bin, { recursive: true });
  const program = join(checkout, 'packages/agent/bin/konsul.mjs');
  const script = `#!/bin/sh\nexec '${process.execPath}' '${program}' "$@"\n`;
  await writeFile(join(bin, 'konsul'), script, { mode: 0o755 });
  const env = { ...process.env, PATH: `${bin}:${process.env.PATH}` };
  return {
    env,
    /** @returns the output; rejects if the command fails. */
    async type(line, at) {
      const options = { cwd, env: { ...env, ...(at && { CONSUL_HTTP_ADDR: at.address }) } };
      const [command, ...words] = [...entry, 'bash', '-c', line];
      return (await promisify(execFile)(command, words, options)).stdout;
    },
  };
}

/** Repeats a command until it succeeds, as a user would. @returns its output. */
export function typeUntilOk({ type }, line, at) {
  return eventually(line, () =>
    type(line, at).catch(async (error) => {
      // Each attempt starts a process, which competes with the agents for the CPU.
      await delay(1000);
      throw new Error(`${error.stdout}${error.stderr}`);
    }),
  );
}

/** The token in the output of `konsul secure init`. */
export function tokenIn(printed) {
  return /CONSUL_HTTP_TOKEN=(\S+)/.exec(printed)[1];
}
