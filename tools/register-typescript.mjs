// Import this file first, and then .ts files by `import()`.
import module from 'node:module';

// Node 26 warns of `register`, and Node 20 lacks `registerHooks`.
if (Number.parseInt(process.versions.node, 10) >= 26)
  module.registerHooks(await import('./typescript-loader.mjs'));
else module.register('./typescript-loader.mjs', import.meta.url);
