import { beforeAll, describe, expect, test } from 'vitest';
import { type DatacenterCalls, type Scenario, startScenario } from './simulated-calls.js';

interface Item {
  readonly ID?: string;
  readonly AccessorID?: string;
  readonly Description: string;
  readonly ModifyIndex: number;
}

let scenario: Scenario;
beforeAll(async () => {
  scenario = await startScenario();
});
const simulated = (name: string, play: () => Promise<void>): void =>
  test(name, () => scenario.federation.run(play));

async function create(kind: string, body: object): Promise<string> {
  const made = await scenario.dc1.ok<Item>(`PUT acl/${kind}`, body);
  await scenario.inSync();
  return `acl/${kind}/${made.ID ?? made.AccessorID}`;
}

/** Reads an item, and returns the function that saves it on the condition that it is unchanged. */
async function open(at: DatacenterCalls, path: string): Promise<(body: object) => Promise<number>> {
  const { ModifyIndex } = await at.ok<Item>(`GET ${path}`);
  return async (body) => (await at.ask(`PUT ${path}?cas=${ModifyIndex}`, body)).status;
}

describe.each([
  ['policy', 'dc1 dc1 dc2 dc2', { Name: 'everywhere' }],
  ['policy', 'dc2 dc2 dc2', { Name: 'secondary' }],
  ['role', 'dc2 dc1 dc2 dc1', { Name: 'everywhere' }],
  ['token', 'dc2 dc1 dc2 dc1', {}],
  ['token', 'dc1 dc1 dc1', { Local: true }],
])('editors of a %s in %s', (kind, places, body) => {
  simulated('save at the same moment: one succeeds, and the others are refused', async () => {
    const path = await create(kind, body);
    const editors = places.split(' ').map((name) => scenario[name as 'dc1' | 'dc2']);
    const saves = await Promise.all(editors.map((at) => open(at, path)));
    const statuses = await Promise.all(
      saves.map((save, at) => save({ ...body, Description: `${at}` })),
    );
    expect([...statuses].sort()).toEqual([200, ...editors.slice(1).map(() => 409)]);
    await scenario.inSync();
    for (const at of editors) {
      const { Description } = await at.ok<Item>(`GET ${path}`);
      expect(Description).toBe(`${statuses.indexOf(200)}`);
    }
    const again = await open(editors[0] as DatacenterCalls, path);
    expect(await again({ ...body, Description: 'again' })).toBe(200);
  });
});

simulated('a save from an outdated copy does not restore removed rules', async () => {
  const body = { Name: 'narrowed', Rules: 'operator = "write"' };
  const path = await create('policy', body);
  const save = await open(scenario.dc2, path);
  const [status] = await Promise.all([
    save({ ...body, Description: 'late' }),
    scenario.dc1.ok(`PUT ${path}`, { ...body, Rules: '' }),
  ]);
  expect(status).toBe(409);
  expect(await scenario.dc1.ok(`GET ${path}`)).toMatchObject({ Rules: '' });
});

simulated('a save cannot take the name of another policy', async () => {
  const path = await create('policy', { Name: 'renamed' });
  const save = await open(scenario.dc2, path);
  const [status] = await Promise.all([
    save({ Name: 'taken' }),
    scenario.dc1.ok('PUT acl/policy', { Name: 'taken' }),
  ]);
  expect(status).not.toBe(200);
});
