import { createNetwork, noiseOf, set, startDatacenter } from './datacenters.mjs';

const BATCH = 1_000;
const TIMEOUT_MS = 600_000;
/**
 * Short timeouts: the replicator must notice a cut link before it is restored, or there is nothing
 * to measure.
 */
const config = { beatIntervalMs: 200, waitMs: 200, callTimeoutMs: 400 };

/** Measures a secondary that joins, one that missed a single key, and one that missed many. */
export async function measureGap({ keys, bytes, writes }) {
  const network = createNetwork();
  const home = startDatacenter(network, 'dc1', { config });
  const copy = startDatacenter(network, 'dc2', { config });
  await home.replicator.found();
  let version;
  for (let from = 0; from < keys; from += BATCH) {
    const count = Math.min(BATCH, keys - from);
    const batch = Array.from({ length: count }, (_, at) =>
      set(`global/${from + at}`, noiseOf(from + at, bytes)),
    );
    version = await home.replicator.write(batch);
  }

  const isInSync = async () => {
    const startedAtMs = performance.now();
    if (!(await copy.replicator.whenHeld(version, TIMEOUT_MS))) throw new Error('never level');
    return performance.now() - startedAtMs;
  };
  await copy.replicator.join('dc1');
  const figures = { 'joining: all keys, s': ((await isInSync()) / 1_000).toFixed(1) };
  figures['joining: bytes for each byte of data'] = (copy.meter.bytes / (keys * bytes)).toFixed(2);

  const gap = async (operations, { isReaped }) => {
    network.isolate('dc2', true);
    await new Promise((resolve) => setTimeout(resolve, 2_000));
    for (const operation of operations) version = await home.replicator.write([operation]);
    if (isReaped) {
      // Delete a key and remove its tombstone. The primary then cannot list the changes since the
      // link was cut, so both datacenters must compare their keys.
      await home.replicator.write([{ type: 'delete', key: 'global/0' }]);
      await home.replicator.propose({ type: 'reap', keys: ['global/0'] });
    }
    version = await home.replicator.write([set('global/0', noiseOf(0, bytes))]);
    copy.meter.reset();
    network.isolate('dc2', false);
    const ms = await isInSync();
    return { ms, bytes: copy.meter.bytes, pulls: copy.meter.pulls };
  };
  const one = await gap([], { isReaped: true });
  figures['one key differs: round trips'] = one.pulls;
  figures['one key differs: bytes, both ways'] = one.bytes;
  for (const [how, isReaped] of /** @type {const} */ ([
    ['told', false],
    ['compared', true],
  ])) {
    const changes = Array.from({ length: writes }, (_, at) =>
      set(`global/${at * 7}`, noiseOf(-at - writes * Number(isReaped), bytes)),
    );
    const many = await gap(changes, { isReaped });
    const ratio = many.bytes / (writes * bytes);
    figures[`${writes} keys differ, ${how}: bytes for each byte`] = ratio.toFixed(2);
    figures[`${writes} keys differ, ${how}: ms until level`] = Math.round(many.ms);
  }
  for (const key of ['global/1', 'global/7']) {
    if (String(home.store.get(key)?.value) !== String(copy.store.get(key)?.value)) {
      throw new Error(`${key} differs`);
    }
  }
  home.replicator.stop();
  copy.replicator.stop();
  return figures;
}
