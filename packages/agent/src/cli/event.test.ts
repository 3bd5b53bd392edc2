import { expect, test } from 'vitest';
import { FakeHost } from './testing/fake-host.js';

test("event sends its flags and payload, and prints the event's id", async () => {
  const host = new FakeHost({
    'PUT /v1/event/fire/a/b?dc=dc2&node=n&service=web&tag=v1': { ID: 'f00' },
  });
  const flags = ['-name=a/b', '-node=n', '-service=web', '-tag=v1', '-datacenter=dc2'];
  const result = await host.run('event', ...flags, 'größe');
  expect(result).toMatchObject({ code: 0, stdout: 'Event ID: f00\n' });
  expect(result.sent[0]?.body).toBe('größe');
});

test('event names the missing argument', async () => {
  expect((await new FakeHost().run('event', 'x')).stderr).toMatch(/^Missing -name/);
  expect((await new FakeHost().run('event', '-name=x', 'a', 'b')).stderr).toMatch(/^Too many/);
  expect(await new FakeHost().run('event', '-name=x')).toMatchObject({
    code: 1,
    stderr: 'Error firing event: no answer to PUT /v1/event/fire/x\n',
  });
});
