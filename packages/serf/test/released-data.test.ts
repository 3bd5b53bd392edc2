import { copyFile, mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { RELEASES, ReleaseRecordings } from '../../../test/support/release-recordings.js';
import { TestAgent } from './support/command-line.js';

const running: TestAgent[] = [];
let directory = '';

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'konsul-released-'));
});

afterEach(async () => {
  for (const agent of running.splice(0)) {
    agent.line.signal('SIGTERM');
    await agent.line.exitCode;
  }
  await rm(directory, { recursive: true, force: true });
});

test('no recorded release is missing', () => {
  expect(RELEASES.length).toBeGreaterThanOrEqual(13);
});

describe.each(RELEASES)('the files of an agent of %s', (release) => {
  test('contain its tags, its keys with the one in use first, its clocks and its members', async () => {
    const recordings = new ReleaseRecordings('serf', release);
    for (const name of ['keyring.json', 'members.snapshot', 'tags.json']) {
      await copyFile(recordings.pathOf(name), join(directory, name));
    }
    const agent = new TestAgent('keeper', {
      args: [
        `-keyring-file=${join(directory, 'keyring.json')}`,
        `-snapshot=${join(directory, 'members.snapshot')}`,
        `-tags-file=${join(directory, 'tags.json')}`,
      ],
    });
    running.push(await agent.ready());

    const { members } = JSON.parse((await agent.ask('members', '-format=json')).stdout);
    expect(members).toMatchObject([{ name: 'keeper', tags: { role: 'größte', rack: '7' } }]);
    const [current, former] = await recordings.readJson<string[]>('keyring.json');
    const keys = (await agent.ask('keys', '-list')).stdout;
    expect(keys).toContain(current);
    expect(keys).toContain(former);
    const info = JSON.parse((await agent.ask('info', '-format=json')).stdout);
    // Each Lamport clock resumes after the last saved time.
    expect(info.serf).toMatchObject({ event_time: '4', query_time: expect.any(String) });
    // The agent tries to reach the former member, and remembers it until it is known to be gone.
    expect(await readFile(join(directory, 'members.snapshot'), 'utf8')).toContain(
      'other 127.0.8.4',
    );
  });
});
