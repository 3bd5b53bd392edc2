import { expect, test } from 'vitest';
import { start, stopAgentsAfterEach } from '../federation/agents.js';

stopAgentsAfterEach();

const Rules = 'acl = "deny"\nacl = "write"';

test('a policy with a repeated key is refused, and an imported one is named by explain', async () => {
  const agent = await start({
    hcl: 'acl { enabled = true tokens { initial_management = "root" } }',
  });
  const put = (path: string, body: object) => agent.put(`/v1/acl/${path}?token=root`, body);
  await expect.poll(async () => (await put('policy', { Name: 'plain' })).status).toBe(200);
  const refusal = { status: 500, text: expect.stringContaining('"acl" is given twice') };
  expect(await put('policy', { Name: 'new', Rules })).toMatchObject(refusal);

  const ID = '0b5b1c0e-7a52-4c0e-9d53-3f1f6e0a7c11';
  expect(await put('import/policy', { ID, Name: 'old', Rules })).toMatchObject({ status: 200 });
  const explained = async () => (await agent.ask('/v1/internal/explain/dc1?token=root')).text;
  expect(await explained()).toMatch(/"policy-key-repeated".*policy old/s);
  expect(await put(`policy/${ID}`, { Name: 'old', Rules })).toMatchObject(refusal);
  expect(await put(`policy/${ID}`, { Name: 'old', Rules: 'acl = "deny"' })).toMatchObject({
    status: 200,
  });
  expect(await explained()).not.toContain('policy-key-repeated');
});
