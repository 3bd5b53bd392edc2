/** The Raft log indexes at which an object was created and last changed. */
export interface Indexed {
  readonly createIndex: number;
  readonly modifyIndex: number;
}
