import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { AclHarness } from './acl-harness.js';

let acl: AclHarness;
beforeEach(async () => {
  acl = await new AclHarness().start();
});
afterEach(() => acl.stop());

describe.each(['policy', 'role', 'token'])('a %s', (kind) => {
  const named = kind === 'token' ? {} : { Name: 'one' };
  async function create() {
    const made = await acl.made(`/v1/acl/${kind}`, named);
    const path = `/v1/acl/${kind}/${made['ID'] ?? made['AccessorID']}`;
    return {
      path,
      first: `?cas=${made['ModifyIndex']}`,
      save: async (query: string, Description: string) =>
        (await acl.call('PUT', path + query, { ...named, Description })).status,
      stored: () => acl.made(path, undefined, 'GET'),
    };
  }

  test('is replaced with its present index or without a condition, and with no other', async () => {
    const { first, save, stored } = await create();
    expect(await save(first, 'a')).toBe(200);
    expect(await save(first, 'b')).toBe(409);
    expect(await save('?cas=0', 'b')).toBe(409);
    expect(await save('?cas=x', 'b')).toBe(400);
    const { Description, ModifyIndex } = await stored();
    expect(Description).toBe('a');
    expect(await save(`?cas=${ModifyIndex}`, 'c')).toBe(200);
    expect(await save('', 'd')).toBe(200);
  });

  test('that was deleted is not saved, and a stranger learns nothing of its index', async () => {
    const { path, first, save } = await create();
    expect((await acl.call('PUT', `${path}?cas=1`, named, '')).status).toBe(403);
    await acl.call('DELETE', path);
    expect(await save(first, 'a')).toBe(409);
  });
});
