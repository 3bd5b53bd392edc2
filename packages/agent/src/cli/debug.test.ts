import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { TarReader } from '../features/operations/snapshots/tar.js';
import { FakeHost } from './testing/fake-host.js';

const answers = {
  'GET /v1/agent/self': { Config: { Version: '1.0.0' } },
  'GET /v1/agent/host': { Memory: {} },
  'GET /v1/agent/members?wan=true': null,
  'GET /v1/agent/members?segment=_all': [{ Name: 'n1' }],
  'GET /v1/agent/metrics': { Gauges: [] },
  'GET /v1/agent/monitor?loglevel=trace': { status: 200, text: '[INFO] hello\n' },
};

test('debug writes an archive of all answers of the agent, and names the missing ones', async () => {
  const host = new FakeHost(answers);
  const flags = ['-duration=20s', '-interval=10s', '-output=out/case'];
  const { code, stdout, stderr } = await host.run('debug', ...flags);
  expect([code, stdout.split('\n').at(-2)]).toEqual([0, 'Saved debug archive: out/case.tar.gz']);
  expect(stderr).toMatch(/^raft\.json is not whole: .*no answer.*\n$/);
  const texts: Record<string, string> = {};
  const tar = new TarReader((name) => {
    texts[name] = '';
    return (bytes) => (texts[name] += Buffer.from(bytes).toString());
  });
  tar.push(gunzipSync(host.files['out/case.tar.gz'] ?? ''));
  tar.finish();
  expect(Object.keys(texts).sort()).toEqual(
    ['agent.json', 'host.json', 'index.json', 'konsul.log', 'members-lan.json', 'members.json']
      .concat('metrics.json')
      .map((name) => `case/${name}`),
  );
  expect(texts['case/metrics.json']).toBe('{"Gauges":[]}\n{"Gauges":[]}\n');
  expect(texts['case/konsul.log']).toBe('[INFO] hello\n');
  expect(JSON.parse(texts['case/index.json'] ?? '')).toMatchObject({ Version: 1, Duration: '20s' });
});

test('debug collects only the chosen data, and writes a folder with -archive=false', async () => {
  const host = new FakeHost(answers);
  await host.run('debug', '-capture=host', '-output=x', '-archive=false');
  expect(Object.keys(host.files)).toEqual(['x/', 'x/index.json', 'x/host.json']);
});

test.each([
  [['-duration=1s'], /^-duration must be a duration of at least 10s, got 1s/],
  [['-capture=pprof'], /^There are no Go profiles/],
  [['-capture=log'], /^-capture must be one of agent, host, members, metrics, logs, got log/],
])('debug %j is refused', async (flags, reason) => {
  expect((await new FakeHost(answers).run('debug', ...flags)).stderr).toMatch(reason);
});

test('monitor prints log lines as they come', async () => {
  const host = new FakeHost(answers);
  const { code, stdout, stderr } = await host.run('monitor', '-log-level=trace');
  expect([code, stdout]).toEqual([1, '[INFO] hello\n']);
  expect(stderr).toMatch(/^The agent ended the monitor/);
});
