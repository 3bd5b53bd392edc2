import { ManualClock } from '@konsul/runtime/testing/internal';
import { expect, test } from 'vitest';
import { encodeCommand } from '../../../../../test/support/commands.js';
import type { ServerParts } from '../../../../cluster/server-module.js';
import { emptyState } from '../../../../store/state.js';
import { applyCommand, stateSchema } from '../../../state-machine.js';
import { RelayInquiry } from './relay-inquiry.js';

const area = {
  id: 'a',
  datacenter: 'dc1',
  peerDatacenter: 'hub',
  retryJoin: ['10.0.0.1'],
  useTls: false,
};
const { state } = applyCommand(
  emptyState(stateSchema),
  encodeCommand({ type: 'area-create', ...area }),
  1,
);

interface Hub {
  /** The cause that the hub gives when it is asked about dc3. */
  readonly cause: string;
  /** Whether the hub has answered a heartbeat. */
  readonly isHeard: boolean;
  /** Whether the caller may learn of the hub. */
  readonly isVisible: boolean;
}

/**
 * Explains at dc1 why dc3 cannot be reached, and returns the causes. The only neighbour of dc1 is a
 * hub that answers probes.
 */
async function causesBehind({ cause, isHeard, isVisible }: Hub): Promise<readonly string[]> {
  const causes = [{ cause, subject: 'dc3', text: '', evidence: [] }];
  const routes = isHeard ? [{ datacenter: 'hub' }] : [];
  const server = {
    context: { config: { datacenter: 'dc1' }, clock: new ManualClock() },
    holder: { state },
    requester: () => ({ serve: async () => ({ kinds: ['datacenter'], causes }) }),
    use: () => ({ reach: { routes }, mayLearn: () => isVisible }),
  } as unknown as ServerParts;
  const inquiry = new RelayInquiry(server, async () => ({ isWorking: true, causes: [] }));
  const found = await inquiry.ask(
    { datacenter: 'dc3', asked: [] },
    { may: () => true, token: '', neighbour: 'far', onPending: () => undefined },
  );
  return found.causes.map((one) => one.cause);
}

test('a neighbour that answers a probe is asked, also before its first heartbeat', async () => {
  const hub = { cause: 'relay-denied', isHeard: false, isVisible: true };
  expect(await causesBehind(hub)).toEqual(['relay-denied']);
});

test('a hidden neighbour is named only if it would relay the calls', async () => {
  const hub = { isHeard: true, isVisible: false };
  expect(await causesBehind({ ...hub, cause: 'relay-denied' })).toEqual([]);
  expect(await causesBehind({ ...hub, cause: 'refused' })).toEqual(['refused']);
});

test('of many unreached neighbours, the likeliest hubs are probed', async () => {
  const withSpokes = ['1', '2', '3', '4'].reduce((before, id) => {
    const spoke = { ...area, id, peerDatacenter: `edge${id}`, retryJoin: [] };
    return applyCommand(before, encodeCommand({ type: 'area-create', ...spoke }), 1 + Number(id))
      .state;
  }, state);
  const server = {
    context: { config: { datacenter: 'dc1' } },
    holder: { state: withSpokes },
    use: () => ({ reach: { routes: [] }, mayLearn: () => true, wasJoined: () => true }),
  } as unknown as ServerParts;
  const inquiry = new RelayInquiry(server, async (subject) => ({
    isWorking: false,
    causes: [{ cause: 'refused', subject, evidence: [] }],
  }));
  const { causes, notes } = await inquiry.ask(
    { datacenter: 'dc3', asked: [] },
    { may: () => true, token: '', neighbour: 'far', onPending: () => undefined },
  );
  expect(causes.map(({ subject }) => subject)).toEqual(['edge1', 'edge2', 'hub']);
  expect(notes).toEqual(['not reached, and so not asked: edge3, edge4']);
});
