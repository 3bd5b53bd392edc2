import { describe, expect, it, vi } from 'vitest';
import { RaftError, retryOnLeaderChange } from '../../src/index.js';
import { VirtualTime } from '../virtual-time.js';
import { command } from './key-value-machine.js';
import { VirtualCluster } from './virtual-cluster.js';

const failing = (error: Error) => vi.fn(() => Promise.reject(error));

describe('retryOnLeaderChange', () => {
  it('carries a proposal and a read through an election', async () => {
    const cluster = new VirtualCluster();
    const old = await cluster.found(['a', 'b', 'c']);
    await cluster.until(old.raft.stop());
    const rest = [...cluster.servers.values()].filter((server) => server !== old);
    const leader = () => rest.find(({ raft }) => raft.status().role === 'leader') ?? rest[0];
    const propose = vi.fn(async () => leader()?.raft.propose(command('k', 'v')));
    const { clock } = cluster;
    await cluster.until(retryOnLeaderChange(propose, { clock }));
    expect(propose.mock.calls.length).toBeGreaterThan(1);
    for (const { raft, machine } of rest) {
      const read = () => raft.read(() => machine.values.get('k'));
      expect(await cluster.until(retryOnLeaderChange(read, { clock }))).toBe('v');
    }
    await cluster.stop();
  });

  it.each(['NOT_LEADER', 'DROPPED'] as const)('repeats %s until the timeout', async (code) => {
    const time = new VirtualTime();
    const error = new RaftError(code, 'no');
    const call = failing(error);
    const result = retryOnLeaderChange(call, { clock: time.clock, timeoutMs: 120 });
    await expect(time.until(result)).rejects.toBe(error);
    expect(call).toHaveBeenCalledTimes(3);
  });

  it.each([
    new RaftError('OUTCOME_UNKNOWN', 'no'),
    new RaftError('ABORTED', 'no'),
    new RaftError('STOPPED', 'no'),
    new Error('no'),
  ])('does not repeat a call that may have had an effect: $message', async (error) => {
    const call = failing(error);
    await expect(retryOnLeaderChange(call)).rejects.toBe(error);
    expect(call).toHaveBeenCalledOnce();
  });

  it('ends when its signal fires', async () => {
    const call = failing(new RaftError('NOT_LEADER', 'no'));
    const abort = new AbortController();
    const result = retryOnLeaderChange(call, { signal: abort.signal });
    abort.abort();
    await expect(result).rejects.toMatchObject({ code: 'ABORTED' });
    expect(call).toHaveBeenCalledOnce();
  });

  it('keeps the process alive between attempts, so that its caller learns of a stop', async () => {
    const timers = () => process.getActiveResourcesInfo().filter((one) => one === 'Timeout');
    const stopped = new RaftError('STOPPED', 'no');
    const abort = new AbortController();
    const before = timers().length;
    const call = vi.fn(() => Promise.reject(new RaftError('NOT_LEADER', 'no')));
    const result = retryOnLeaderChange(call, { signal: abort.signal });
    await Promise.resolve();
    expect(timers()).toHaveLength(before + 1);
    abort.abort();
    await expect(result).rejects.toMatchObject({ code: 'ABORTED' });
    expect(timers()).toHaveLength(before);

    call.mockRejectedValueOnce(new RaftError('NOT_LEADER', 'no')).mockRejectedValueOnce(stopped);
    await expect(retryOnLeaderChange(call)).rejects.toBe(stopped);
  });

  it('names a wrong argument', async () => {
    await expect(retryOnLeaderChange(Promise.resolve() as never)).rejects.toThrow(/call must be/);
    await expect(retryOnLeaderChange(async () => 1, { timeoutMs: -1 })).rejects.toThrow(
      /timeoutMs.*-1/,
    );
  });
});
