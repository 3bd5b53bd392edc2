// Is loaded into a server before its own code. While the file that STALL_FILE names exists, every
// sync of a file waits, as it does on a disk that has stalled.
const { existsSync } = require('node:fs');
const files = require('node:fs/promises');
const { syncBuiltinESMExports } = require('node:module');
const { setTimeout: delay } = require('node:timers/promises');

const { open } = files;
files.open = async (...given) => {
  const handle = await open(...given);
  for (const name of ['sync', 'datasync']) {
    const sync = handle[name].bind(handle);
    handle[name] = async () => {
      while (existsSync(process.env.STALL_FILE)) await delay(50);
      return await sync();
    };
  }
  return handle;
};
syncBuiltinESMExports();
