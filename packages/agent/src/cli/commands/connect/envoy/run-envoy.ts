import type { CommandContext } from '../../../command.js';
import { refuse } from '../proxy-flags.js';

const NO_HOT_RESTART = '--disable-hot-restart';
/** The address of the agent may have a password, too. */
const SECRET_VARIABLE = /^[CK]ONSUL_(?:\w*TOKEN|HTTP_AUTH|HTTP_ADDR)$/;

/** Refuses the options of Envoy that the command cannot honour. */
export function checkEnvoyArguments(words: readonly string[]): void {
  const [first = '-'] = words;
  if (!first.startsWith('-')) refuse(`"${first}" is not an option of Envoy; see -sidecar-for`);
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

/** Removes the variables with secrets, since Envoy's configuration can put a variable into a header. */
function withoutSecrets(
  env: CommandContext['host']['env'],
  token: string | undefined,
): Readonly<Record<string, undefined>> {
  const secrets = Object.entries(env).filter(
    ([name, value]) => SECRET_VARIABLE.test(name) || (token && value?.trim() === token),
  );
  return Object.fromEntries(secrets.map(([name]) => [name, undefined]));
}

/** Runs Envoy until it ends. @returns its exit code. */
export async function runEnvoy(
  { flags, positionals, host, complain }: CommandContext,
  bootstrap: string,
  token: string | undefined,
): Promise<number> {
  host.progress?.end();
  const call = {
    command: [
      flags.text('envoy-binary') || 'envoy',
      // Not as an argument: every user of the machine could read the token there.
      ...['--config-path', '/dev/fd/3'],
      // With hot restart, a second Envoy on the machine would not start.
      ...(positionals.includes(NO_HOT_RESTART) ? [] : [NO_HOT_RESTART]),
      ...positionals,
    ],
    env: withoutSecrets(host.env, token),
    secretFile: bootstrap,
    // Tools that rotate logs send it, so that Envoy opens its files anew.
    getsUserSignal: true,
  };
  try {
    const envoy = host.runProgram(call);
    const stopListening = host.onSignal((signal) => envoy.kill(signal), { hasQuit: true });
    return await envoy.ended.finally(stopListening);
  } catch (error) {
    complain(`Envoy did not start: ${error instanceof Error ? error.message : error}`);
    // Only the error of a program that does not start has a cause.
    const isOfProgram = error instanceof Error && error.cause !== undefined;
    complain(
      isOfProgram
        ? 'Install Envoy, or name its program with -envoy-binary.'
        : 'The bootstrap needs a temporary file: set TMPDIR to a writable directory.',
    );
    return 1;
  }
}
