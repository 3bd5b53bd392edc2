import { describe, expect, test } from 'vitest';
import { explainDatacenter } from './explain-datacenter.js';
import type { ServerFinding } from './findings.js';

const condition = {
  node: 's1',
  datacenter: 'dc2',
  version: '0.1.0',
  wallMs: 0,
  leader: '10.2.0.1:8300',
  voterCount: 3,
  isDiskFull: false,
  backCause: '',
  backDetail: '',
};
const well = { name: 's1.dc2', address: '10.2.0.1:8300', condition, aheadMs: 100 };

function causesOf(...servers: readonly ServerFinding[]): readonly (string | boolean)[] {
  const { isWorking, causes } = explainDatacenter({ datacenter: 'dc2', servers, joins: [] });
  return [isWorking, ...causes.map(({ cause, subject }) => `${cause} ${subject}`)];
}

describe('the causes of findings about a datacenter', () => {
  test('are none if its servers answer and know a leader', () => {
    expect(causesOf(well)).toEqual([true]);
  });

  test('contain a server that cannot be reached, though the others work', () => {
    const gone = {
      name: 's2.dc2',
      address: '',
      failure: { cause: 'refused', detail: 'no' },
    } as const;
    expect(causesOf(well, gone)).toEqual([true, 'refused s2.dc2']);
  });

  test('contain servers that refuse their leader, and it works only if they are a minority', () => {
    const refusing = { ...well, condition: { ...condition, isDiverged: true } };
    expect(causesOf(well, well, refusing)).toEqual([true, 'leader-lacks-writes dc2']);
    expect(causesOf(well, refusing, refusing)).toEqual([false, 'leader-lacks-writes dc2']);
  });

  test('name the deepest one first: a full disk before a missing leader', () => {
    const full = { ...well, condition: { ...condition, leader: '', isDiskFull: true } };
    expect(causesOf(full)).toEqual([false, 'disk-full s1.dc2', 'no-leader dc2']);
  });

  test('call a way that only works from here one-way, unless the certificate of this side is refused', () => {
    const back = (backCause: string): ServerFinding => ({
      ...well,
      condition: { ...condition, backCause },
    });
    expect(causesOf(back('no-answer'))).toEqual([true, 'one-way s1.dc2']);
    expect(causesOf(back('from a newer release'))).toEqual([true, 'one-way s1.dc2']);
    expect(causesOf(back('interrupted'))).toEqual([true, 'unexplained s1.dc2']);
    expect(causesOf(back('certificate-foreign'))).toEqual([true, 'certificate-refused s1.dc2']);
  });

  test('contain a clock that differs by more than an answer takes', () => {
    expect(causesOf({ ...well, aheadMs: -3000 })).toEqual([true, 'clock s1.dc2']);
    expect(causesOf({ ...well, aheadMs: 2999 })).toEqual([true]);
  });

  test('are those of failed joins if no server is known', () => {
    const join = { address: '10.2.0.1', cause: 'gossip-key', detail: 'decrypt-failed' } as const;
    const { causes } = explainDatacenter({ datacenter: 'dc2', servers: [], joins: [join, join] });
    expect(causes).toEqual([
      { cause: 'gossip-key', subject: '10.2.0.1', evidence: ['decrypt-failed'] },
    ]);
  });
});
