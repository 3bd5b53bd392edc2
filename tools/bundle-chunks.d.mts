export const CHUNK_BYTES_MAX: number;
