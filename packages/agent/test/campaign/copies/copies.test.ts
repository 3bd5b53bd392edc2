import { expect, test } from 'vitest';
import { describeViolations } from '../report.js';
import { playStory } from './stories.js';
import { drawStory, type Story } from './story.js';

const SMALL = { datacenters: ['dc1', 'dc2'], serverCount: 1, hasElections: false, outageMs: 8000 };

test.each<Partial<Story>>([
  { kind: 'duplicate', topology: 'areas', datacenter: 'dc2', restartsDuringCut: true },
  { kind: 'return', topology: 'wan', datacenter: 'dc1', isNamesake: true, winner: 'original' },
  {
    kind: 'cut-off-drill',
    topology: 'hub',
    datacenter: 'dc1',
    datacenters: ['dc1', 'dc2', 'dc3'],
    isErasedEarly: true,
    restartsDuringCut: true,
  },
  { kind: 'old-server', topology: 'areas', datacenter: 'dc1', serverCount: 3, isErasedEarly: true },
  { kind: 'lab', topology: 'areas', datacenter: 'dc1', isErasedEarly: true, winner: 'copy' },
  { kind: 'staging', topology: 'wan', hasAcl: false, winner: 'copy' },
  {
    kind: 'failover',
    topology: 'areas',
    datacenter: 'dc1',
    datacenters: ['dc1', 'dc2', 'dc3'],
    hasElections: true,
    winner: 'copy',
  },
  { kind: 'isolated', topology: 'wan', datacenter: 'dc1', restartsDuringCut: true },
])('the story $kind of $datacenter keeps all promises', async (choices) => {
  const { violations } = await playStory({ ...drawStory(1), ...SMALL, ...choices });
  expect(describeViolations(violations)).toBe('');
});
