import { test } from 'vitest';
import { timesToAgree } from './many-members.js';

const { SIM_FROM, SIM_MEMBERS, SIM_EXPECT } = process.env;
const settings = {
  seed: Number(SIM_FROM ?? 1),
  count: Number(SIM_MEMBERS ?? 10),
  expect: Number(SIM_EXPECT ?? 0),
};

test(`${settings.count} members agree again after each fault`, async () => {
  for await (const [fault, durationMs] of timesToAgree(settings))
    if (SIM_MEMBERS !== undefined) console.log(`${fault}: ${durationMs} ms`);
}, 3_600_000);
