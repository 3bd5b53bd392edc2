import { describe, expect, test } from 'vitest';
import { AddressProof } from './address-proof.js';

const at = (host, port = 7950) => ({ host, port });
const OWN = at('172.17.0.2');
const peer = { place: at('10.0.0.2'), announced: at('10.0.0.2') };
const mapped = { place: at('10.0.0.4'), announced: at('10.0.0.4', 8000) };
const worker = { place: at(OWN.host, 7951), announced: at(OWN.host, 7951) };
const double = { place: at('10.0.0.3'), announced: OWN };
const missed = (witness, found = 'nobody') => ({ ...witness, found });

const UNREACHED = {
  message:
    'members answer at 10.0.0.2:7950, but none reaches this one at 172.17.0.2:7950. Set advertise to the address at which they reach it; if this address is right, open its port to them',
  isFault: false,
};
const DUPLICATE = {
  message:
    "this member's address 172.17.0.2:7950 is also announced at 10.0.0.3:7950. Set advertise on each member to an address of its own that the others reach, such as its host and published port",
  isFault: false,
};
const MOVED = {
  message:
    'the address of this machine has changed, and no member reaches this one at 172.17.0.2:7950. Restart the process; if host or advertise is set, give it the new address',
  isFault: true,
};
const BAD_CHOICE = {
  message:
    'no member reaches this one at 172.17.0.2:7950, which it chose before it knew its peers. Restart the process, or set advertise to fdaa::2',
  isFault: true,
};
const FINE = [undefined, undefined, undefined];

function reachedBy(witness, atMs = 0) {
  const proof = new AddressProof(OWN);
  if (witness) proof.onReached(witness.announced, atMs);
  return proof;
}

function check(proof, reports, machine = {}, atMs = 10_000) {
  proof.begin(reports, atMs);
  proof.end(atMs, reports, () => ({ hasMoved: false, ...machine }));
  return proof.problem;
}
const thrice = (...given) => [check(...given), check(...given), check(...given)];

describe('the witnesses', () => {
  test('are on other machines, if there are any', () => {
    expect(reachedBy().begin([worker, peer, mapped, double], 0)).toEqual([peer, mapped, double]);
    expect(reachedBy().begin([worker], 0)).toEqual([worker]);
  });

  test('are asked after 3 s of silence, and those with the same address always', () => {
    expect(reachedBy(peer).begin([worker, peer, double], 3_000)).toEqual([double]);
    expect(reachedBy(peer).begin([peer], 3_001)).toEqual([peer]);
  });

  test('of the own machine suffice without other machines, or once one has come through', () => {
    const proof = reachedBy(worker);
    expect(proof.isReachedSince(0)).toBe(true);
    expect(proof.begin([worker], 0)).toEqual([]);
    expect(proof.begin([worker, peer], 0)).toEqual([peer]);
    proof.onReached(peer.announced, 0);
    proof.onReached(worker.announced, 9_000);
    expect(proof.begin([worker, peer], 9_000)).toEqual([]);
  });
});

describe('an address that was never reached', () => {
  test('is fine while no peer answers', () => {
    expect(thrice(reachedBy(), [], { hasMoved: true, nextHost: 'fdaa::2' })).toEqual(FINE);
  });

  test.each(['nobody', 'other-run'])('is wrong at the first report of %s', (found) => {
    expect(thrice(reachedBy(), [missed(peer, found)])).toEqual(Array(3).fill(UNREACHED));
  });

  test('is proven by another machine, and not by a worker', () => {
    const proof = reachedBy();
    check(proof, [missed(mapped), missed(peer)]);
    proof.onReached(worker.announced, 11_000);
    expect(proof.problem.message).toContain('at 10.0.0.2:7950, 10.0.0.4:7950, but');
    proof.onReached(peer.announced, 11_000);
    expect(proof.problem).toBeUndefined();
  });

  test('is a fault only if a restart would choose another one', () => {
    const after = (nextHost) => thrice(reachedBy(), [missed(peer)], { nextHost });
    expect(after('fdaa::2')).toEqual([UNREACHED, UNREACHED, BAD_CHOICE]);
    expect(after(OWN.host)[2]).toEqual(UNREACHED);
  });
});

describe('an address that was reached', () => {
  test('stays fine in a partition, and while one member comes through', () => {
    expect(thrice(reachedBy(peer), [])).toEqual(FINE);
    expect(thrice(reachedBy(mapped, 7_000), [missed(peer)], { hasMoved: true })).toEqual(FINE);
  });

  test('is wrong after three failed checks, but was no bad choice', () => {
    const problems = thrice(reachedBy(peer), [missed(peer)], { nextHost: 'fdaa::2' });
    expect(problems).toEqual([undefined, undefined, UNREACHED]);
  });

  test.each([
    ['a packet', (proof) => proof.onReached(peer.announced, 1)],
    ['a minute without answers', (proof) => check(proof, [], {}, 70_000)],
  ])('gets three new checks after %s', (_, interrupt) => {
    const proof = reachedBy(peer);
    thrice(proof, [missed(peer)]);
    interrupt(proof);
    expect(thrice(proof, [missed(peer)])).toEqual([undefined, undefined, UNREACHED]);
  });

  test('stays wrong while its only witness restarts', () => {
    const proof = reachedBy(peer);
    thrice(proof, [missed(peer)]);
    expect([check(proof, [], {}, 69_999), check(proof, [missed(peer)])]).toEqual([
      UNREACHED,
      UNREACHED,
    ]);
  });

  test('is a fault once the machine has lost it', () => {
    expect(thrice(reachedBy(peer), [], { hasMoved: true })).toEqual([undefined, undefined, MOVED]);
  });
});

describe('an address that another process announces', () => {
  const reports = [missed(double, 'other-run'), missed(peer, 'other-run')];

  test('is wrong although a neighbour reaches it, until that process is gone', () => {
    const proof = reachedBy(peer, 10_000);
    expect(check(proof, reports)).toEqual(DUPLICATE);
    expect(check(proof, [])).toBeUndefined();
  });

  test.each(['this-run', 'nobody'])('is fine if that process finds %s', (found) => {
    expect(check(reachedBy(peer, 10_000), [missed(double, found)])).toBeUndefined();
  });

  test('is a fault if a restart would choose another one', () => {
    const problems = thrice(reachedBy(), reports, { nextHost: 'fdaa::2' });
    expect(problems).toEqual([DUPLICATE, DUPLICATE, BAD_CHOICE]);
  });
});
