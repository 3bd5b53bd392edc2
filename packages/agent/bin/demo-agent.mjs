// An agent of the demo must not outlive the demo. It exits when the channel to the demo's process
// closes, which happens however the demo ends.
import { createRequire } from 'node:module';

const { main } = createRequire(import.meta.url)('../dist/cli.cjs');

process.on('disconnect', () => process.exit(1));
if (!process.connected) process.exit(1);

main(process.argv.slice(2)).then(
  (exitCode) => process.exit(exitCode),
  (error) => {
    process.stderr.write(`${error instanceof Error ? error.stack : String(error)}\n`);
    process.exit(1);
  },
);
