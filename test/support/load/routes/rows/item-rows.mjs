/**
 * The rows that create, read, replace and delete one kind of item, and list all of them.
 * `create` and `list` are routes, and `item` is the path of one item.
 */
export function itemRows({ kind, create, item, list, body, idOf = (made) => made.ID, likes = {} }) {
  const state = [kind];
  const make = (c) => [create, body(c)];
  const remove = (made) => [`DELETE ${item.replace(/\{\w+\}/, idOf(made))}`];
  const made = { state, before: make, path: (c) => idOf(c.made) };
  return {
    [create]: { state, body, after: (c) => remove(c.answer), like: likes['create'] },
    [`GET ${item}`]: { state, path: (c) => idOf(c.pick(kind)), like: likes['read'] },
    [`PUT ${item}`]: { ...made, body, after: (c) => remove(c.made), like: likes['replace'] },
    [`DELETE ${item}`]: { ...made, like: likes['delete'] },
    [list]: { state, like: likes['list'] },
  };
}

/** The `likes` of a kind that Consul lacks. Prepared queries are small items with an id, too. */
export const LIKE_QUERIES = {
  create: 'POST /v1/query',
  read: 'GET /v1/query/{id}',
  replace: 'PUT /v1/query/{id}',
  delete: 'DELETE /v1/query/{id}',
  list: 'GET /v1/query',
};

/** A row whose path names an item of the state. */
export const named = (kind, more = {}) => ({
  state: [kind],
  path: (c) => c.pick(kind).name,
  ...more,
});
