// Import this file first, and then .ts files by `import()`. Node removes their types itself, but the
// sources import each other by the names of their compiled files.
import { existsSync } from 'node:fs';
import { registerHooks } from 'node:module';

registerHooks({
  resolve(specifier, context, nextResolve) {
    const isSource =
      context.parentURL?.endsWith('.ts') &&
      /^\..*\.js$/.test(specifier) &&
      !existsSync(new URL(specifier, context.parentURL));
    return nextResolve(isSource ? specifier.replace(/\.js$/, '.ts') : specifier, context);
  },
});
