export const mistakes = [
  {
    name: 'a watch misses the changes of a snapshot',
    file: 'store/maps/watches.ts',
    text: 'this.#openGap(before);',
    replacement: 'this.#openGap(this.#state);',
    test: 'test/store/watch-gaps.test.ts',
  },
  {
    name: 'a watch misses the changes that were pending at a gap',
    file: 'store/maps/watches.ts',
    text: 'keys: this.#pending }',
    replacement: 'keys: new Set() }',
    test: 'test/store/watch-gaps.test.ts',
  },
  {
    name: 'an emptied copy reports all keys as deleted',
    file: 'store/maps/watches.ts',
    text: 'this.#mustCompare && !this.#isRefilling',
    replacement: 'this.#mustCompare',
    test: 'test/store/watch-gaps.test.ts',
  },
  {
    name: 'a gap during a comparison reports keys as deleted',
    file: 'store/maps/watches.ts',
    text: 'gap?.before ?? this.#state',
    replacement: 'this.#state',
    test: 'test/store/watch-gaps.test.ts',
  },
  {
    name: 'a second gap hides the first',
    file: 'store/maps/watches.ts',
    text: 'watch.gap ??= gap',
    replacement: 'watch.gap = gap',
    test: 'test/store/watch-gaps.test.ts',
  },
];
