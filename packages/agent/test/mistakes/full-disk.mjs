const test = 'src/config/client-writes.test.ts';
const file = 'config/client-writes.ts';

export const mistakes = [
  {
    name: 'a client agent removes a file without the lock',
    file,
    text: 'remove: (path) => this.#change(() => disk.remove(path)),',
    replacement: 'remove: (path) => disk.remove(path),',
    test,
  },
  {
    name: 'a client agent stores its identity without the lock',
    file,
    text: 'this.#lock !== undefined && this.#foundations.size === 0',
    replacement: 'this.#foundations.size === 0',
    test,
  },
  {
    name: 'a late lock counts although another agent has written meanwhile',
    file,
    text: '(await this.#options.digest()) === this.#digest',
    replacement: 'true',
    test,
  },
  {
    name: 'a server starts without its lock',
    file: 'config/data-directory.ts',
    text: 'isServer || waiting === undefined',
    replacement: 'waiting === undefined',
    test,
  },
];
