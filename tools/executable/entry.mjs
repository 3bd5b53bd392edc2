// The first chunk of the single executable. It replaces the scripts in packages/agent/bin.
import { runProcess } from '../../packages/agent/src/cli/main.js';

// The demo starts each agent by calling `fork` with the path of `demo-agent.mjs`. In the single
// executable, `fork` starts the executable again, with that path as its first argument.
const isDemoAgent = process.argv[2]?.endsWith('demo-agent.mjs') && process.send !== undefined;
if (isDemoAgent) {
  process.on('disconnect', () => process.exit(1));
  if (!process.connected) process.exit(1);
  void runProcess(process.argv.slice(3)).then(() => process.exit());
} else {
  void runProcess(process.argv.slice(2));
}
