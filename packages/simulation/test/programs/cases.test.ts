import { expect, it } from 'vitest';
import { ARGS, CASES, ENV } from './cases.js';
import { emptyWorld, writeProgram } from './program-files.js';

it.each(Object.entries(CASES))(
  'runs in two nodes: %s',
  async (_, { files, stdout, exitCode = 0 }) => {
    const world = emptyWorld();
    const file = writeProgram(files);
    const programs = ['a', 'b'].map((name) =>
      world.addProgram(name, file, { args: ARGS, env: ENV }),
    );
    await world.runAsync(60_000);
    for (const program of programs) {
      expect(program.stdout).toBe(stdout);
      expect(program.exitCode).toBe(exitCode);
    }
  },
);
