const SOURCE = /^packages\/[^/]+\/src\/.*(?<!\.test|\.d)\.ts$/;

/** The added and changed lines of the packages' sources, by path, from the output of `git diff -U0`. */
export function changedLinesOf(diff) {
  const changed = new Map();
  for (const section of diff.split(/^diff --git /m)) {
    const path = /^\+\+\+ b\/(.*)$/m.exec(section)?.[1];
    if (path === undefined || !isSource(path)) continue;
    const hunks = [...section.matchAll(/^@@ \S+ \+(\d+)(?:,(\d+))? @@/gm)];
    const lines = hunks.flatMap(([, first, count = '1']) =>
      Array.from({ length: Number(count) }, (_, offset) => Number(first) + offset),
    );
    if (lines.length > 0) changed.set(path, new Set(lines));
  }
  return changed;
}

export function isSource(path) {
  return SOURCE.test(path);
}
