import { agentlessMistakes } from './agentless/mistakes.mjs';
import { electionMistakes } from './elections/mistakes.mjs';
import { mirrorMistakes } from './mirrors/mistakes.mjs';
import { remoteMistakes } from './remote/mistakes.mjs';
import { rolloutMistakes } from './rollouts/mistakes.mjs';
import { safeguardMistakes } from './safeguards/mistakes.mjs';
import { tokenMistakes } from './tokens/mistakes.mjs';

/**
 * Bugs that are planted in the real code, to prove that the campaign would find them. Each replaces
 * `text`, which must occur exactly once in `file` below `src/`, while the sources are bundled; `also`
 * lists such edits of further files. Seeds with its `shape` and `workloads` must then break a promise that
 * begins with `breaks`. `needs` is a regular expression for the step of a script without which the
 * mistake cannot show. A mistake that seeds rarely or never show names the `script` or the `scene`
 * that must find it.
 */
export const mistakes = [
  {
    name: 'a leader whose quorum is late answers from memory',
    file: 'cluster/consensus.ts',
    text: 'this.#contact.isQuorumLate() && this.isReadyLeader',
    replacement: 'false',
    shape: 'slow',
    breaks: 'a replaced leader answers default reads',
  },
  {
    name: 'the tolerance counts healthy servers, whatever their links',
    file: 'features/operations/autopilot/server/autopilot.ts',
    text: 'failureTolerance(servers, health, brokenLinks)',
    replacement: 'failureTolerance(servers, health)',
    shape: 'large',
    needs: 'cut-and-kill',
    breaks: 'a datacenter survives the losses that it states',
  },
  {
    name: 'a cached key is served without a look at the rights of its reader',
    file: 'surfaces/http/cached-response.ts',
    text: ' && this.audience.includes(token)',
    replacement: '',
    workloads: ['revocations'],
    breaks: 'a revoked right stays revoked',
  },
  {
    name: 'a blocking query sleeps through the very next index',
    file: 'request/local-read.ts',
    text: 'return index > minIndex ||',
    replacement: 'return index > minIndex + 1 ||',
    workloads: ['watches'],
    breaks: 'no blocking query misses a change',
  },
  {
    name: 'the primary executes a repeated request again',
    file: 'features/global/federation/requests/stored-results.ts',
    text: 'treeOf(state, knownWriteTable).get(id)?.result;',
    replacement: 'undefined;',
    also: [
      {
        file: 'features/global/federation/reduce.ts',
        text: 'transaction.table(knownWriteTable).get(id) !== undefined',
        replacement: 'false',
      },
    ],
    workloads: ['ledger'],
    breaks: 'a refused write changes nothing',
  },
  {
    name: 'an answer gets the index that the key has by then',
    file: 'features/global/federation/requests/indexes.ts',
    text: 'found === undefined || !isSameVersion(found.version, version)',
    replacement: 'found === undefined',
    workloads: ['global-cas'],
    breaks: 'a check-and-set wins at most once',
  },
  {
    name: 'the index of a prefix ignores deletions',
    file: 'features/data/kv/pairs.ts',
    text: 'Math.max(newestPair, treeOf(state, tombstoneTable).newestIndex(prefix))',
    replacement: 'newestPair',
    workloads: ['watches'],
    breaks: 'no blocking query misses a change',
  },
  {
    name: 'any session can release a lock',
    file: 'features/data/kv/locks.ts',
    text: 'if (tableKey(existing.session) !== tableKey(session)) return false;',
    replacement: '',
    workloads: ['local-keys'],
    breaks: 'local keys, sessions and locks are linearizable',
  },
  {
    name: 'a secondary commits each answer by itself',
    file: 'features/global/federation/server/federation-store.ts',
    text: '= defaultWholeMax;',
    replacement: '= { itemCount: 0, bytes: 0 };',
    workloads: ['transactions'],
    breaks: 'every datacenter shows a global write whole',
  },
  {
    name: 'a merge ignores the deletion of an item that a primary has kept from pieces',
    file: '../../replicator/src/core/transfer.ts',
    text: 'withKeptItems(this.#parts, gathered)',
    replacement: 'gathered',
    scene: 'a key from the pieces of a copy is deleted',
    breaks: 'no durable write is lost',
  },
  {
    name: 'a default read gets a followed answer without a confirmation',
    file: 'request/far/far-validator.ts',
    text: 'await followed.source.confirm(followed)',
    replacement: 'true',
    shape: 'remote',
    breaks: 'a default read sees every acknowledged write',
  },
  {
    name: 'the age of a followed answer leaves out its time in the cache',
    file: 'request/far/freshness-rules.ts',
    text: 'Math.ceil(atSourceMs + ageMs)',
    replacement: 'atSourceMs',
    shape: 'remote',
    breaks: 'a stale answer states its age',
  },
  {
    name: 'callers with different tokens share an answer of another datacenter',
    file: 'request/far/read-keys.ts',
    text: 'const { datacenter, consistency, token } = options;',
    replacement: "const { datacenter, consistency } = options; const token = '';",
    shape: 'remote',
    breaks: 'tokens share no answer',
  },
  ...agentlessMistakes,
  ...mirrorMistakes,
  ...remoteMistakes,
  ...rolloutMistakes,
  ...safeguardMistakes,
  ...tokenMistakes,
  ...electionMistakes,
];
