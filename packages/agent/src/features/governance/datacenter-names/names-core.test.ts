import { describe, expect, test } from 'vitest';
import { Network, type Site } from '../../../../test/support/name-cores.js';
import type { NameRecord } from './record.js';

/** A federation of three datacenters, whose clusters have the ids a1, a2 and a3. */
function production() {
  const network = new Network();
  const [dc1, dc2, dc3] = [1, 2, 3].map((at) => network.add(`dc${at}`, `a${at}`)) as [
    Site,
    Site,
    Site,
  ];
  network.run(2000);
  network.nowMs += 3_600_000;
  return { network, dc1, dc2, dc3 };
}

/** dc3 is cut off, and has admitted a copy of dc1. */
function drillAtCutOffSite() {
  const all = production();
  all.dc3.zones = ['site'];
  const copy = all.network.add('dc1', 'copy', { zones: ['site'] });
  all.network.run(6000);
  expect(all.dc3.statuses('dc1')).toEqual({ a1: 'replaced', copy: 'admitted' });
  return { ...all, copy };
}

function stop(site: Site): void {
  Object.assign(site, { isUp: false, ledSinceMs: undefined });
}

function start(site: Site): void {
  Object.assign(site, { isUp: true, ledSinceMs: site.network.nowMs });
  site.restart();
}

function admit(at: Site, { datacenter, id: clusterId }: Site): void {
  at.step({ type: 'admit', datacenter, clusterId });
  at.network.run(3000);
}

describe('a second cluster', () => {
  test('stays out beside its original, also during an outage and after restarts', () => {
    const { network, dc1, dc2 } = production();
    const copy = network.add('dc1', 'copy');
    network.run(3000);
    expect([dc1.isClosed, copy.isClosed]).toEqual([false, true]);
    stop(dc1);
    for (const site of [dc2, copy]) site.restart();
    expect(copy.isClosed).toBe(true);
    network.run(50_000);
    expect(dc2.statuses('dc1')).toEqual({ a1: 'admitted', copy: 'duplicate' });
    expect(copy.isClosed).toBe(true);
  });

  test('is a duplicate also for a member that meets it only during an outage', () => {
    const { network, dc1, dc3 } = production();
    dc3.zones = ['main', 'site'];
    const copy = network.add('dc1', 'copy', { zones: ['lab'] });
    (network.sites[1] as Site).zones = ['main', 'lab'];
    network.run(16_000);
    stop(dc1);
    copy.zones = ['site'];
    network.run(16_000);
    expect(dc3.statuses('dc1')).toEqual({ a1: 'admitted', copy: 'duplicate' });
  });

  test('is admitted beside silence, but only once it has a leader', () => {
    const { network, dc1, dc2 } = production();
    stop(dc1);
    const rebuilt = network.add('dc1', 'rebuilt', { ledSinceMs: undefined });
    network.run(15_000);
    expect(dc2.statuses('dc1')).toEqual({ a1: 'admitted', rebuilt: 'checking' });
    rebuilt.ledSinceMs = network.nowMs;
    network.run(2000);
    expect(dc2.statuses('dc1')).toEqual({ a1: 'replaced', rebuilt: 'admitted' });
  });

  test.each([
    [14_000, { a1: 'admitted', copy: 'duplicate' }],
    [17_000, { a1: 'replaced', copy: 'admitted' }],
  ])('beside a holder that has no leader for %i ms: %o', (gapMs, statuses) => {
    const { network, dc1, dc2 } = production();
    dc1.ledSinceMs = undefined;
    network.add('dc1', 'copy');
    network.run(gapMs);
    dc1.ledSinceMs = network.nowMs;
    network.run(2000);
    expect(dc2.statuses('dc1')).toEqual(statuses);
  });

  test('does not replace a holder that restarts within 15 s', () => {
    const { network, dc1, dc2 } = production();
    network.silenceMs = 0;
    stop(dc1);
    network.add('dc1', 'copy');
    network.run(14_000);
    start(dc1);
    network.run(2000);
    expect(dc2.statuses('dc1')).toEqual({ a1: 'admitted', copy: 'duplicate' });
  });

  test('is not admitted by a server that has no leader itself', () => {
    const { network, dc1, dc2 } = production();
    stop(dc1);
    dc2.ledSinceMs = undefined;
    network.add('dc1', 'copy');
    network.run(10_000);
    expect(dc2.statuses('dc1')['copy']).toBe('checking');
  });

  test('of two at once is checked against the first', () => {
    const { network, dc1, dc2 } = production();
    stop(dc1);
    for (const id of ['one', 'other']) network.add('dc1', id);
    network.run(8000);
    expect(dc2.statuses('dc1')).toEqual({ a1: 'replaced', one: 'admitted', other: 'duplicate' });
  });

  test('that knows it is a copy corrects a rebuilt datacenter, which has met it first', () => {
    const { network, dc1, dc2, dc3 } = production();
    const copy = network.add('dc2', 'copy');
    network.run(3000);
    for (const site of [dc1, dc3]) stop(site);
    copy.zones = ['main', 'new'];
    const rebuilt = network.add('dc1', 'rebuilt', { zones: ['new'] });
    network.run(20_000);
    expect(rebuilt.statuses('dc2')).toEqual({ a2: 'admitted', copy: 'duplicate' });
    expect([dc2.isClosed, copy.isClosed]).toEqual([false, true]);
  });

  test('is not asked once it has stopped, and then unknown callers pass again', () => {
    const { network, dc2 } = production();
    const copy = network.add('dc1', 'copy');
    network.run(3000);
    const name = dc2.core.names.get('dc1');
    expect([name.mayHaveRivals, name.isContested]).toEqual([true, true]);
    stop(copy);
    network.run(60_000);
    network.questionCount = 0;
    network.run(60_000);
    expect([name.mayHaveRivals, name.isContested, network.questionCount]).toEqual([
      false,
      false,
      0,
    ]);
  });
});

describe('a drill at a cut-off site', () => {
  test.each(['erased', 'running'])('that is %s leaves the name to the original', (fate) => {
    const { network, dc1, dc3, copy } = drillAtCutOffSite();
    if (fate === 'erased') stop(copy);
    for (const site of [dc3, copy]) site.zones = ['main'];
    network.run(8000);
    expect(dc1.wasClosed).toBe(false);
    expect(dc3.statuses('dc1')).toEqual({ a1: 'admitted', copy: 'duplicate' });
    if (fate === 'running') expect(copy.isClosed).toBe(true);
  });

  test('wins over an original that has stopped since, and the dispute ends with either', () => {
    const { network, dc1, dc2, dc3, copy } = drillAtCutOffSite();
    stop(dc1);
    network.run(30_000);
    start(dc1);
    for (const site of [dc3, copy]) site.zones = ['main'];
    network.run(8000);
    expect(dc2.statuses('dc1')).toEqual({ a1: 'disputed', copy: 'disputed' });
    expect([dc1.isClosed, copy.isClosed]).toEqual([true, false]);
    stop(copy);
    network.run(40_000);
    expect(dc2.statuses('dc1')).toEqual({ a1: 'admitted', copy: 'duplicate' });
    expect(dc1.isClosed).toBe(false);

    // Only the site waits, and a choice at any member reaches it.
    expect(dc3.admits(dc1)).toBe(false);
    admit(dc2, dc1);
    expect(dc3.statuses('dc1')).toEqual({ a1: 'admitted', copy: 'rejected' });
  });

  test('that the site keeps closes the original only once no other member admits it', () => {
    const { network, dc1, dc2, dc3 } = drillAtCutOffSite();
    dc1.ledSinceMs = network.nowMs;
    dc3.zones = ['site', 'main'];
    network.run(40_000);
    expect([dc3.admits(dc1), dc1.wasClosed]).toEqual([false, false]);
    stop(dc2);
    network.run(45_000);
    expect(dc1.isClosed).toBe(true);
  });

  test('is listed by the original and by members that never met it', () => {
    const { network, dc1, dc2, dc3, copy } = drillAtCutOffSite();
    stop(copy);
    dc1.ledSinceMs = network.nowMs;
    dc3.zones = ['main'];
    network.run(16_000);
    for (const site of [dc1, dc2])
      expect(site.statuses('dc1')).toEqual({ a1: 'admitted', copy: 'duplicate' });
  });
});

describe('a replaced cluster', () => {
  function recovered(fate: (original: Site) => void) {
    const all = production();
    fate(all.dc1);
    const rebuilt = all.network.add('dc1', 'rebuilt');
    all.network.run(6000);
    return { ...all, rebuilt };
  }

  test('that has stopped never returns, and is closed only while its replacement runs', () => {
    const { network, dc1, dc2, rebuilt } = recovered(stop);
    start(dc1);
    network.run(5000);
    expect([dc1.isClosed, rebuilt.isClosed]).toEqual([true, false]);
    stop(rebuilt);
    network.run(20_000);
    expect(dc2.statuses('dc1')).toEqual({ a1: 'replaced', rebuilt: 'admitted' });
    expect(dc1.isClosed).toBe(false);
  });

  test('that has stopped does not take the place of a silent replacement', () => {
    const { network, dc1, dc2, rebuilt } = recovered(stop);
    stop(rebuilt);
    start(dc1);
    network.run(20_000);
    expect(dc2.admits(rebuilt)).toBe(true);
  });

  test('that was seen beside its replacement stays out when that one fails', () => {
    const { network, dc1, dc2, rebuilt } = recovered((site) => Object.assign(site, { zones: [] }));
    dc1.zones = ['main'];
    network.run(5000);
    stop(rebuilt);
    dc2.restart();
    network.run(20_000);
    expect(dc2.admits(rebuilt)).toBe(true);
  });

  test('stays closed through a restart, until a member has answered', () => {
    const { network, dc1 } = recovered(stop);
    start(dc1);
    network.run(5000);
    dc1.zones = [];
    dc1.restart();
    network.run(20_000);
    expect(dc1.isClosed).toBe(true);
  });

  test.each([
    ['runs', { a1: 'disputed', rebuilt: 'disputed' }],
    ['is gone', { a1: 'admitted', rebuilt: 'duplicate' }],
  ])('with a dispute in a file of release 0.7, whose replacement %s', (fate, statuses) => {
    const { network, dc1, dc2, rebuilt } = recovered(stop);
    const { record } = dc2.core.names.get('dc1');
    const clusters = record.clusters
      .slice(0, 1)
      .map((a1) => ({ ...a1, returnedMs: network.nowMs }));
    dc2.step({ type: 'learned', record: { ...record, clusters } });
    if (fate !== 'runs') stop(rebuilt);
    start(dc1);
    network.run(8000);
    expect(dc2.statuses('dc1')).toEqual(statuses);
  });
});

describe('a test network that reaches production', () => {
  function lab() {
    const all = production();
    const [hub, spoke] = ['dc1', 'dc2'].map((name) =>
      all.network.add(name, `lab-${name}`, { zones: ['lab'] }),
    ) as [Site, Site];
    all.network.run(2000);
    return { ...all, hub, spoke };
  }

  test('changes nothing by a choice of its own, or by copies that vouch for each other', () => {
    const { network, dc1, dc2, dc3, hub, spoke } = lab();
    admit(hub, spoke);
    // Had the copies a say, they would be the elder ones.
    for (const site of [dc1, dc2]) site.ledSinceMs = network.nowMs;
    for (const site of [hub, spoke]) site.zones = ['main'];
    network.run(20_000);
    expect(dc3.statuses('dc2')).toEqual({ a2: 'admitted', 'lab-dc2': 'duplicate' });
    expect([dc1.wasClosed, dc2.wasClosed]).toEqual([false, false]);
  });

  test.each([false, true])(
    'leaves no record if it is unrelated (refused join: %s)',
    (isRefused) => {
      const { network, dc1, dc2, dc3, hub, spoke } = lab();
      stop(dc2);
      const records = (): string =>
        JSON.stringify([dc1, dc3, hub].map((at) => at.core.names.records));
      if (!isRefused) hub.isUp = false;
      const before = records();
      network.isRefused = (one, other) => isRefused && one.federationId !== other.federationId;
      for (const site of [hub, spoke])
        Object.assign(site, { zones: ['main'], federationId: 'other' });
      network.run(20_000);
      expect(records()).toBe(before);
      expect(dc1.statuses('dc2')['lab-dc2']).toBe(isRefused ? undefined : 'checking');
    },
  );

  test('is admitted once a restore has made it a member', () => {
    const { network, dc1, dc2, hub, spoke } = lab();
    for (const site of [dc2, hub]) stop(site);
    Object.assign(spoke, { zones: ['main'], federationId: 'other' });
    network.run(8000);
    spoke.federationId = dc1.federationId;
    network.run(8000);
    expect(dc1.admits(spoke)).toBe(true);
  });
});

describe('an operator', () => {
  test.each(['copy', 'member'])('gives the name to a duplicate, at the %s', (place) => {
    const { network, dc1, dc2, dc3 } = production();
    const copy = network.add('dc1', 'copy');
    network.run(3000);
    admit(place === 'copy' ? copy : dc2, copy);
    expect(dc3.statuses('dc1')).toEqual({ a1: 'rejected', copy: 'admitted' });
    expect([dc1.isClosed, copy.isClosed]).toEqual([true, false]);

    stop(copy);
    dc1.restart();
    network.run(40_000);
    expect(dc1.isClosed).toBe(true);
    const rebuilt = network.add('dc1', 'rebuilt');
    network.run(6000);
    expect(dc3.admits(rebuilt)).toBe(true);
  });

  test('frees a name by a removal, which only an admitted cluster can pass on', () => {
    const { network, dc1, dc2, dc3 } = production();
    const copy = network.add('dc1', 'copy');
    network.run(3000);
    stop(dc3);
    network.members = ['dc1', 'dc2'];
    copy.step({ type: 'free', datacenter: 'dc3' });
    network.run(1000);
    expect(dc2.statuses('dc3')).toEqual({ a3: 'admitted' });
    dc1.step({ type: 'free', datacenter: 'dc3' });
    network.run(1000);
    expect(dc2.statuses('dc3')).toEqual({});
  });
});

test('a removal that has not happened in this federation forgets no duplicate', () => {
  const { network, dc1, dc3 } = production();
  network.add('dc2', 'copy');
  network.run(3000);
  const record = { datacenter: 'dc2', clusters: [], freedMs: network.nowMs };
  dc1.step({ type: 'heard', record, isAdmitted: dc1.admits(dc3) });
  expect(dc1.statuses('dc2')).toEqual({ a2: 'admitted', copy: 'duplicate' });
});

test('a new member takes the recovery that followed a choice', () => {
  const { network, dc1, dc2 } = production();
  admit(dc2, dc1);
  stop(dc1);
  network.add('dc1', 'rebuilt');
  network.run(6000);
  const dc4 = network.add('dc4', 'a4');
  dc4.step({ type: 'heard', record: dc2.core.names.get('dc1').record, isAdmitted: true });
  expect(dc4.statuses('dc1')).toEqual({ a1: 'replaced', rebuilt: 'admitted' });
});

test('a site whose slow clock is corrected does not take its drill for older than it is', () => {
  const { network, dc1, dc3 } = production();
  Object.assign(dc3, { zones: ['site'], clockOffsetMs: -120_000 });
  dc1.ledSinceMs = network.nowMs - 30_000;
  const copy = network.add('dc1', 'copy', { zones: ['site'] });
  network.run(6000);
  dc3.clockOffsetMs = 0;
  for (const site of [dc3, copy]) site.zones = ['main'];
  network.run(8000);
  expect([dc3.admits(dc1), dc1.wasClosed]).toEqual([true, false]);
});

test('a copy that restarts before its first answer does not count as admitted', () => {
  const { network, dc1, dc2 } = production();
  const copy = network.add('dc1', 'copy');
  copy.sees(dc2);
  copy.restart();
  network.run(3000);
  stop(dc1);
  network.run(45_000);
  expect(copy.isClosed).toBe(true);
});

test('a report of a running rival closes a cluster that no other member admits', () => {
  const { network, dc1, dc2, dc3, copy } = drillAtCutOffSite();
  const { view } = dc3.reportFor(dc1);
  for (const site of [dc2, dc3, copy]) stop(site);
  network.run(31_000);
  const report = { clusterId: 'a3', federationId: '', hasLeader: true };
  const refusal = view && { ...view, isHolderRunning: true };
  expect(dc1.isClosed).toBe(false);
  dc1.step({ type: 'reported', datacenter: 'dc3', report: { ...report, view: refusal } });
  network.run(2000);
  expect(dc1.isClosed).toBe(true);
});

test('a datacenter outside of the federation cannot close a member', () => {
  const { network, dc1, dc2, dc3, copy } = drillAtCutOffSite();
  network.members = ['dc1', 'dc2'];
  stop(dc2);
  dc1.ledSinceMs = network.nowMs;
  for (const site of [dc3, copy]) site.zones = ['main'];
  network.run(40_000);
  expect([dc3.admits(dc1), dc1.isClosed]).toEqual([false, false]);
});

test("a spoke takes its hub's word only for a name that it has not met", () => {
  const { dc2, dc3 } = drillAtCutOffSite();
  const record: NameRecord = dc3.core.names.get('dc1').record;
  dc2.step({ type: 'heard', record, isAdmitted: true });
  expect(dc2.statuses('dc1')).toEqual({ a1: 'admitted' });
  const spoke = dc2.network.add('dc4', 'a4');
  dc2.network.isLinked = () => false;
  for (const told of [dc2.core.names.get('dc1').record, record])
    spoke.step({ type: 'heard', record: told, isAdmitted: true });
  expect(spoke.statuses('dc1')).toEqual({ a1: 'replaced', copy: 'admitted' });
});

/** dc2 has seen a new cluster of dc1, and has not asked yet. */
function claimed(nodeId: string) {
  const { network, dc2 } = production();
  const server = { id: nodeId, name: 's', address: 'new', gateways: [], isDialOnly: false };
  dc2.step({ type: 'seen', datacenter: 'dc1', clusterId: 'new', server });
  const { probe } = dc2.probes.at(-1) ?? expect.fail('no probe');
  return { network, dc2, probe };
}

test('one missed probe replaces nobody, however long it took', () => {
  const { network, dc2, probe } = claimed('new');
  const startedMs = network.nowMs;
  network.nowMs += 60_000;
  const report = { clusterId: 'new', federationId: '', hasLeader: true, receivedMs: network.nowMs };
  const outcomes = new Map(Object.entries({ a1: 'silent' as const, new: report }));
  dc2.step({ type: 'probed', probe, startedMs, outcomes });
  expect(dc2.statuses('dc1')).toEqual({ a1: 'admitted', new: 'checking' });
});

test('an emptied server that keeps its node id does not answer for its former cluster', () => {
  const { dc2, probe } = claimed('a1');
  expect(dc2.core.targetsOf(probe)).toMatchObject([
    { cluster: { id: 'a1', servers: [] } },
    { cluster: { id: 'new', servers: [{ id: 'a1' }] } },
  ]);
});

test('a report without a view, as of a tenant, changes nothing', () => {
  const { dc1 } = production();
  const report = { clusterId: 'a2', federationId: '', hasLeader: true };
  dc1.step({ type: 'reported', datacenter: 'dc2', report });
  expect([dc1.statuses('dc2'), dc1.wasClosed]).toEqual([{ a2: 'admitted' }, false]);
});

test('a cluster that is not admitted tells nothing of third names', () => {
  const { network, dc2, dc3 } = drillAtCutOffSite();
  const record = { ...dc3.core.names.get('dc1').record, datacenter: 'dc4' };
  network.members = [...network.members, 'dc4'];
  dc2.step({ type: 'heard', record, isAdmitted: false });
  expect(dc2.statuses('dc4')).toEqual({});
});

test("another server's outdated record closes no cluster that members admit", () => {
  const { dc1, dc3 } = drillAtCutOffSite();
  dc1.step({ type: 'learned', record: dc3.core.names.get('dc1').record });
  expect(dc1.wasClosed).toBe(false);
});

test('a cluster that a file of release 0.7 lists as replaced was admitted, and is no copy', () => {
  const { network, dc3 } = drillAtCutOffSite();
  const upgraded = network.add('dc1', 'a1', { zones: [] });
  upgraded.step({ type: 'learned', record: dc3.core.names.get('dc1').record });
  expect([upgraded.isClosed, upgraded.core.own.isCopy]).toEqual([true, false]);
});

test('a closed cluster names the member that refuses it, and a choice opens it at once', () => {
  const { network, dc2 } = production();
  const copy = network.add('dc1', 'copy');
  network.run(3000);
  expect(copy.core.own.refusalOf(dc2.datacenter, network.nowMs)?.status).toBe('duplicate');
  copy.step({ type: 'admit', datacenter: 'dc1', clusterId: 'copy' });
  expect(copy.isClosed).toBe(false);
});
