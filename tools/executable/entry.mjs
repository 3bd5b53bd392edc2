// The entry point of the single executable. It replaces both scripts in packages/agent/bin.
import { main } from '../../packages/agent/src/cli/main.js';

// The demo starts each agent by calling `fork` with the path of `demo-agent.mjs`. In the single
// executable, `fork` starts the executable again, with that path as its first argument.
const isDemoAgent = process.argv[2]?.endsWith('demo-agent.mjs') && process.send !== undefined;
if (isDemoAgent) {
  process.on('disconnect', () => process.exit(1));
  if (!process.connected) process.exit(1);
}

main(process.argv.slice(isDemoAgent ? 3 : 2)).then(
  (exitCode) => {
    if (isDemoAgent) process.exit(exitCode);
    process.exitCode = exitCode;
  },
  (error) => {
    process.stderr.write(`${error instanceof Error ? error.stack : String(error)}\n`);
    process.exit(1);
  },
);
