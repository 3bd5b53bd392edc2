import { execFile, spawn, spawnSync } from 'node:child_process';
import { promisify } from 'node:util';
import { beforeEach, expect, onTestFinished, test } from 'vitest';
import { readText, rootDirectory } from '../test/support/checkout.js';
import { eventually } from '../test/support/eventually.js';
import { needsMoreAddresses } from '../test/support/more-addresses.js';

beforeEach(needsMoreAddresses);

interface Block {
  readonly commands: string;
  /** The output that the page shows right after the commands. */
  readonly shown: string | undefined;
}

/**
 * Starts the agents of a section's first block, and gives its other blocks. The agents have the usual
 * ports, so 127.0.0.1 and 127.0.0.2 move to addresses that begin with `prefix`.
 */
async function follow(path: string, heading: string, prefix: string) {
  const sections = readText(path).split('\n## ');
  const text = (sections.find((section) => section.startsWith(heading)) ?? '')
    .replace('npm install && ', '')
    .replace(/agent -dev(?!.*-bind)/g, '$& -bind=127.0.0.1 -client=127.0.0.1')
    .replaceAll('127.0.0.', prefix);
  const [start, ...blocks] = [...text.matchAll(/```sh\n(.*?)```(?:\n\n```text\n(.*?)```)?/gs)].map(
    ([, commands = '', shown]): Block => ({ commands, shown }),
  );
  const PATH = `${rootDirectory}node_modules/.bin:${process.env['PATH']}`;
  const options = { cwd: rootDirectory, env: { PATH, CONSUL_HTTP_ADDR: `${prefix}1:8500` } };
  const shell = spawn('bash', ['--norc'], { detached: true, ...options });
  let isClosed = false;
  // The pipes close when the shell and both agents have ended.
  shell.once('close', () => {
    isClosed = true;
  });
  onTestFinished(() => void (isClosed || process.kill(-Number(shell.pid), 'SIGKILL')));
  let said = '';
  for (const stream of [shell.stdout, shell.stderr])
    stream.on('data', (bytes) => {
      said += bytes;
    });
  shell.stdin.write(start?.commands);
  await eventually(() => expect(said).toMatch(/Cluster Addr.*Cluster Addr/s));
  return {
    blocks,
    async type(commands = ''): Promise<string> {
      return (await promisify(execFile)('bash', ['--norc', '-ec', commands], options)).stdout;
    },
    async end(): Promise<void> {
      shell.stdin.end(`${/`(kill .*?)`/.exec(text)?.[1]}\n`);
      await expect.poll(() => isClosed).toBe(true);
    },
  };
}

test("the README's commands federate two datacenters by an area", async () => {
  const { blocks, type, end } = await follow('README.md', 'The agent', '127.0.91.1');
  expect(blocks).toHaveLength(1);
  expect(await type(blocks[0]?.commands)).toMatch(/\nhello\n$/);
  await end();
});

test.for([
  { link: 'join -wan', prefix: '127.0.91.2' },
  { link: 'area join', prefix: '127.0.91.3' },
])('the network guide works with $link as the only link', async ({ link, prefix }, { skip }) => {
  if (spawnSync('dig', ['-v']).status !== 0) skip('needs dig');
  const guide = 'docs/guides/network-models.md';
  const { blocks, type, end } = await follow(guide, 'Link two datacenters', prefix);
  const [links, uses] = [blocks.slice(0, 2), blocks.slice(2)];
  const members = await type(links.find(({ commands }) => commands.includes(link))?.commands);
  expect(members).toMatch(/\.dc1 .* alive .*\n.*\.dc2 .* alive /);

  expect(uses.filter(({ shown }) => shown !== undefined)).toHaveLength(3);
  for (const { commands, shown } of uses) {
    if (shown === undefined) await type(commands);
    // A registration reaches the catalogue a moment after its command has ended.
    else await eventually(async () => expect(await type(commands)).toContain(shown));
  }
  for (const host of [1, 2])
    await eventually(() => type(`konsul explain -http-addr=${prefix}${host}:8500`));
  await end();
});
