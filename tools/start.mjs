// `npm start` runs this program. It prepares the checkout and then runs the demo in the same
// process, so that a signal ends everything. The npm script starts it with `exec`, so that no shell
// remains between npm and this process. On Windows, `exec.cmd` in the root stands in for it.
import { fileURLToPath } from 'node:url';
import { prepare } from './prepare.mjs';

const PARENT_CHECK_INTERVAL_MS = 500;
const program = new URL('../packages/agent/bin/konsul.mjs', import.meta.url);

// End when the parent process ends, because npm and shells do not pass on every signal, and pass on
// none when they are killed.
const parentId = process.ppid;
const parentCheck = setInterval(() => {
  if (process.ppid === parentId) return;
  clearInterval(parentCheck);
  process.kill(process.pid, 'SIGTERM');
}, PARENT_CHECK_INTERVAL_MS);
parentCheck.unref();

await prepare({ withTools: false });
process.argv = [process.execPath, fileURLToPath(program), 'demo', ...process.argv.slice(2)];
await import(program.href);
