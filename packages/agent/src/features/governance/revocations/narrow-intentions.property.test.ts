import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { EntryDefinition, JsonObject } from '../../mesh/config-entries/table.js';
import { narrowIntentions } from './narrow-intentions.js';

const NAMES = ['web', 'api', '*'];
const PATHS = ['/a', '/b', '/c'];
const rule = (Action: string, PathExact: string): JsonObject => ({ Action, HTTP: { PathExact } });
const definitions = fc.constantFrom<JsonObject>(
  { Action: 'allow' },
  { Action: 'deny' },
  { Permissions: [rule('allow', '/a')] },
  { Permissions: [rule('deny', '/a'), rule('allow', '/b')] },
);

type Sources = Readonly<Record<string, JsonObject>>;
const sources = fc.dictionary(fc.constantFrom(...NAMES), definitions);

function entryOf(name: string, byName: Sources): EntryDefinition {
  const Sources = Object.entries(byName).map(([Name, rest]) => ({ Name, ...rest }));
  return { kind: 'service-intentions', name, content: { Sources } };
}

function narrowed(present: Sources, reported: Sources, fallback: Sources, seen = NAMES): Sources {
  const list = narrowIntentions({
    present: entryOf('db', present),
    reported: entryOf('db', reported),
    fallback: entryOf('*', fallback),
    isSeen: (name) => seen.includes(name),
    isAdded: (name) => seen.includes(name),
  }) as readonly JsonObject[] | undefined;
  if (list === undefined) return present;
  return Object.fromEntries(list.map(({ Name, ...rest }) => [Name, rest]));
}

/** The requests that pass, as `source path`. The first source by precedence decides. */
function allowed(own: Sources, fallback: Sources, byDefault: boolean): readonly string[] {
  return ['web', 'api', 'other'].flatMap((name) => {
    const source = own[name] ?? own['*'] ?? fallback[name] ?? fallback['*'];
    const rules = (source?.['Permissions'] ?? []) as { Action: string; HTTP: JsonObject }[];
    return PATHS.filter((path) => {
      const action =
        source?.['Action'] ?? rules.find(({ HTTP }) => HTTP['PathExact'] === path)?.Action;
      return action === undefined ? byDefault : action === 'allow';
    }).map((path) => `${name} ${path}`);
  });
}

test('no request passes afterwards that was refused before', async () => {
  const seen = fc.subarray(NAMES);
  await fc.assert(
    fc.property(sources, sources, sources, seen, fc.boolean(), (ours, theirs, all, known, open) => {
      const after = allowed(narrowed(ours, theirs, all, known), all, open);
      expect(allowed(ours, all, open)).toEqual(expect.arrayContaining([...after]));
    }),
    { numRuns: 3000 },
  );
});

test('a source that the primary has changed stays, and of the others no plain allow survives its removal', async () => {
  await fc.assert(
    fc.property(sources, sources, sources, fc.subarray(NAMES), (ours, theirs, all, seen) => {
      const after = narrowed(ours, theirs, all, seen);
      for (const name of NAMES) {
        if (!seen.includes(name)) expect(after[name]).toEqual(ours[name]);
        else if (theirs[name]?.['Action'] === 'deny') expect(after[name]).toEqual(theirs[name]);
        else if (ours[name]?.['Action'] === 'allow') expect(after[name]).toEqual(theirs[name]);
      }
    }),
    { numRuns: 1000 },
  );
});
