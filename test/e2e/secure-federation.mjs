// Follows docs/guides/secure-a-federation.md as it is printed, and counts its commands:
//   npm run e2e -- secure-federation
// Ends with 1 when a check fails.
import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { endProgram, eventually, startCommand } from '../support/processes/agent-process.mjs';
import { ip, isInOwnNetwork } from '../support/processes/separate-network.mjs';
import { blocksOf, commandsOf, shellIn, tokenIn, typeUntilOk } from './secure-files/guide.mjs';

const GUIDE = 'secure-a-federation';
const COMMAND_COUNT_MAX = 14;

async function follow(directory) {
  const { env, type } = await shellIn(directory);
  const terminals = [];
  let printed = '';
  const blocks = blocksOf(GUIDE);
  for (const [at, { before, kind, lines }] of blocks.entries()) {
    if (before.includes('Ctrl-C')) {
      for (const server of [1, 2, 3])
        await typeUntilOk({ type }, `konsul explain -http-addr=127.0.0.${server}:8500`);
      await endProgram(terminals[0], 'SIGINT');
    }
    if (kind === 'hcl') {
      await writeFile(join(directory, /`(\S+\.hcl)`/.exec(before)[1]), lines.join('\n'));
    }
    if (kind !== 'sh') continue;
    for (const line of lines) {
      console.log(`$ ${line}`);
      if (line.startsWith('export CONSUL_HTTP_TOKEN=')) env.CONSUL_HTTP_TOKEN = tokenIn(printed);
      else if (line.startsWith('konsul agent ')) {
        const log = join(directory, `terminal-${terminals.length + 1}.log`);
        terminals.push(startCommand(['bash', '-c', `exec ${line}`], log, { cwd: directory, env }));
      } else if (line === lines.at(-1) && blocks[at + 1]?.kind === 'text') {
        // The guide shows the output that appears after some seconds.
        await eventually(line, async () => {
          const output = await type(line);
          for (const wanted of blocks[at + 1].lines) assert.ok(output.includes(wanted), output);
        });
      } else printed = await type(line);
    }
  }
  await Promise.all(terminals.map((child) => endProgram(child, 'SIGKILL')));
  // Saving a file and stopping a server count as commands.
  const further = blocks.filter(({ kind, before }) => kind === 'hcl' || before.includes('Ctrl-C'));
  const count = commandsOf(GUIDE).length + further.length;
  assert.ok(count <= COMMAND_COUNT_MAX, `the guide takes ${count} commands`);
  console.log(`the guide holds, with ${count} commands`);
}

if (isInOwnNetwork()) {
  ip('link set lo up');
  const directory = await mkdtemp(join(tmpdir(), 'konsul-secure-federation-'));
  console.log(`logs are in ${directory} until the test has passed`);
  await follow(directory);
  await rm(directory, { recursive: true });
  process.exit(0);
}
