import type { CommandContext } from '../../../command.js';
import { refuse } from '../proxy-flags.js';

const NO_HOT_RESTART = '--disable-hot-restart';

/** Refuses the options of Envoy that the command cannot honour. */
export function checkEnvoyArguments(words: readonly string[]): void {
  const [first = '-'] = words;
  if (!first.startsWith('-')) refuse(`"${first}" is no option of Envoy; see -sidecar-for`);
  for (const word of words) {
    const [name = ''] = word.split(/[= ]/);
    if (name === '--restart-epoch' || name === '--parent-shutdown-time-s') {
      refuse(`${name} is for a hot restart, which is not supported`);
    }
    if (name === '-c' || name === '--config-path') {
      refuse(`${name} would replace the bootstrap; --config-yaml adds to it`);
    }
  }
}

/** Runs Envoy until it ends. @returns its exit code. */
export async function runEnvoy(
  { flags, positionals, host, complain }: CommandContext,
  bootstrap: string,
): Promise<number> {
  host.progress?.end();
  const envoy = host.runProgram({
    command: [
      flags.text('envoy-binary') || 'envoy',
      // Not as an argument: every user of the machine could read the token there.
      ...['--config-path', '/dev/fd/3'],
      // With hot restart, a second Envoy on the machine would not start.
      ...(positionals.includes(NO_HOT_RESTART) ? [] : [NO_HOT_RESTART]),
      ...positionals,
    ],
    env: {},
    secretFile: bootstrap,
    // Tools that rotate logs send it, so that Envoy opens its files anew.
    getsUserSignal: true,
  });
  const stopListening = host.onSignal((signal) => envoy.kill(signal), { hasQuit: true });
  try {
    return await envoy.ended;
  } catch (error) {
    complain(`Envoy did not start: ${error instanceof Error ? error.message : error}`);
    complain('Install Envoy, or name its program with -envoy-binary.');
    return 1;
  } finally {
    stopListening();
  }
}
