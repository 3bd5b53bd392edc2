import { ReachCore } from '@konsul/federation-router/core';
import { expect, onTestFinished, test, vi } from 'vitest';
import { inFederation } from '../../../../../test/federation/simulated-calls.js';

test('explain names the sites that a hub leaves out of its routes, until they fit', () =>
  inFederation({ datacenters: ['dc1'], acl: false }, async ({ dc1, until }) => {
    // The router's own tests fill the adverts; 258 agents would take minutes.
    const leftOut = vi.spyOn(ReachCore.prototype, 'leftOut', 'get');
    onTestFinished(() => leftOut.mockRestore());
    const explained = async () => (await dc1.ask('GET internal/explain/dc1')).text;
    leftOut.mockReturnValue(['site-y', 'site-z']);
    await until(async () => (await explained()).includes('routes-left-out'));
    expect(await explained()).toContain('no room for 2: site-y, site-z');
    leftOut.mockReturnValue([]);
    await until(async () => !(await explained()).includes('routes-left-out'));
  }));
