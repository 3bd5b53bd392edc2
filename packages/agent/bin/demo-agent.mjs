// An agent of the demo must not outlive the demo. It exits when the channel to the demo's process
// closes, which happens however the demo ends.
import { createRequire } from 'node:module';

const { runProcess } = createRequire(import.meta.url)('../dist/cli.cjs');

process.on('disconnect', () => process.exit(1));
if (!process.connected) process.exit(1);

await runProcess(process.argv.slice(2));
process.exit();
